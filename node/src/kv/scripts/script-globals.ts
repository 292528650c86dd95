/** The global variables of scripts and functions. A script can list them, so their names are a rule. */
import { budget } from '../lua/budget.ts';
import { createGlobals, protectGlobals } from '../lua/sandbox.ts';
import { type Library, type LuaTable, type Results, tableOf } from '../lua/values.ts';
import type { ScriptGlobals } from '../scope/execution-rules.ts';
import { inheriting, LOADING_FIELDS } from './library-body.ts';
import { STEPS_PER_MS } from './limits.ts';
import { FUNCTION_FIELDS, SCRIPT_FIELDS } from './redis-library.ts';

/** `VALKEY_VERSION` and `VALKEY_VERSION_NUM` are absent, because PaxosKV is not a release of Valkey. */
const VALKEY_FIELDS = { SERVER_NAME: 'paxoskv' };

/** The global variables through which a script accesses the server. */
interface ServerVariables {
  /** Those that the body of a library can use as well. */
  readonly api: Readonly<Record<string, LuaTable>>;
  readonly libraries: Library;
}

/** `fields` are those of the `redis` table. */
export function serverVariables(fields: Library): ServerVariables {
  const redis = tableOf({ ...fields, ...VALKEY_FIELDS });
  return { api: { redis, server: redis }, libraries: { os: tableOf({ clock }) } };
}

/** Must be called before any script runs, because the budget of a run must not pay for it. */
export function createScriptGlobals(variablesOf: (fields: Library) => ServerVariables): ScriptGlobals {
  const ofScripts = variablesOf(SCRIPT_FIELDS);
  const ofFunctions = variablesOf(FUNCTION_FIELDS);
  const functions = createGlobals({ ...ofFunctions.api, ...ofFunctions.libraries });
  const { api } = variablesOf(LOADING_FIELDS);
  for (const fields of Object.values(api)) protectGlobals(fields);
  return {
    scripts: createGlobals({ ...ofScripts.api, ...ofScripts.libraries, KEYS: false, ARGV: false }),
    functions,
    whileLoading: inheriting(protectGlobals(tableOf(api))),
    afterLoading: inheriting(functions),
  };
}

/**
 * The seconds that the run has taken on a nominal processor. A real clock would differ between replicas, and
 * the time of the log stands still, so a loop that waits for it would never end.
 */
function clock(): Results {
  return (budget.stepsMax - budget.steps) / (1000 * STEPS_PER_MS);
}
