/**
 * The global variables of scripts and functions. A script can list them, so each cluster version has exactly
 * the names that its release had.
 */
import { budget } from '../../lua/budget.ts';
import { type Library, type LuaTable, type Results, tableOf } from '../../lua/values.ts';
import { SINCE } from '../../paxos/cluster-version.ts';
import { STEPS_PER_MS } from './limits.ts';

/** `VALKEY_VERSION` and `VALKEY_VERSION_NUM` are absent, because PaxosKV is not a release of Valkey. */
const VALKEY_FIELDS = { SERVER_NAME: 'paxoskv' };

/** Returns the value for a cluster version. */
export type ByVersion<Value> = (version: number) => Value;

/** The global variables through which a script accesses the server. */
export interface ServerVariables {
  /** Those that the body of a library can use as well. */
  readonly api: Readonly<Record<string, LuaTable>>;
  readonly libraries: Library;
}

/** Calls `create` at once for all versions, because the budget of a run must not pay for it. */
export function withServerVariables<Value>(
  fields: Library,
  create: (variables: ServerVariables) => Value,
): ByVersion<Value> {
  const older = create({ api: { redis: tableOf(fields) }, libraries: {} });
  const redis = tableOf({ ...fields, ...VALKEY_FIELDS });
  const current = create({ api: { redis, server: redis }, libraries: { os: tableOf({ clock }) } });
  return (version) => (version < SINCE.newerScriptGlobals ? older : current);
}

/**
 * The seconds that the run has taken on a nominal processor. A real clock would differ between replicas, and
 * the time of the log stands still, so a loop that waits for it would never end.
 */
function clock(): Results {
  return (budget.stepsMax - budget.steps) / (1000 * STEPS_PER_MS);
}
