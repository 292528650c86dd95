/**
 * The scripts that the cluster knows, by SHA-1. Those of `SCRIPT LOAD` stay until `SCRIPT FLUSH`. Those of
 * `EVAL` are evicted oldest first, because some programs embed values in the text and never send a script
 * twice.
 */
import { LuaError } from '../lua/call-stack.ts';
import { call } from '../lua/calls.ts';
import { toText } from '../lua/numbers.ts';
import { runSettings } from '../lua/run.ts';
import { OVER_CEILING } from '../error-replies.ts';
import type { StoredScriptsLimits } from '../scope/execution-rules.ts';
import { ErrorReply, limitError } from '../../../lib/redis/reply.ts';
import type { StoreRules, StoreScope } from '../scope/store-scope.ts';
import { CompiledChunks, refuseLength, sha1, TooComplex } from './compiled-chunks.ts';
import { COMPILED_BYTES, STORED_SCRIPTS_BYTES_MAX, STORED_SCRIPTS_MAX } from './limits.ts';
import { compilingBytesMax } from './memory-budget.ts';
import type { Script } from './run-script.ts';
import { parseScriptFlags, withoutShebang } from './shebang.ts';

type ScriptKind = 'script' | 'evaluated';

const NO_SCRIPT = new ErrorReply('NOSCRIPT No matching script. Please use EVAL.');

const EVALUATED_LIMITS: StoredScriptsLimits = {
  countMax: STORED_SCRIPTS_MAX,
  bytesMax: STORED_SCRIPTS_BYTES_MAX,
};

/** The first line is parsed at each call. */
const SHEBANG_BYTES_PER_WORK = 32;

const chunks = new CompiledChunks('@user_script');
/** The script that ran last is likely to run next. */
let last:
  | {
      readonly text: string;
      readonly script: Script;
      readonly compilingBytes: number;
      readonly rules: StoreRules;
    }
  | undefined;

export function clearCompiledScripts(): void {
  chunks.clear();
  last = undefined;
}

/** `sha` must be in lower case. */
export function scriptText(store: StoreScope, sha: string): string | undefined {
  const { definitions } = store.state;
  return definitions.get('script', sha) ?? definitions.get('evaluated', sha);
}

export function findScript(store: StoreScope, sha: string): Script | ErrorReply {
  // The cached string is equal, but V8 has already computed its hash.
  const name = sha === last?.script.name ? last.script.name : sha;
  const text = scriptText(store, name);
  if (text !== undefined) return scriptOf(store, name, text);
  return sha === sha.toLowerCase() ? NO_SCRIPT : findScript(store, sha.toLowerCase());
}

export function addScript(store: StoreScope, kind: ScriptKind, text: string): Script | ErrorReply {
  const refusal = refuseLength(store, text);
  if (refusal !== undefined) return refusal;
  const { definitions } = store.state;
  const sha = sha1(text);
  const known = definitions.get('script', sha) ?? definitions.get(kind, sha);
  if (known !== undefined) return scriptOf(store, sha, known);
  const noRoom = kind === 'script' ? refuseScript(store, kind, text) : undefined;
  if (noRoom !== undefined) return noRoom;
  store.work.charge(text.length / COMPILED_BYTES);
  // Copy the text, because an argument may be a slice that keeps its whole batch in memory.
  const copy = Buffer.from(text, 'latin1').toString('latin1');
  const script = scriptOf(store, sha, copy);
  if (script instanceof ErrorReply) return script;
  for (const oldest of definitions.all(kind).keys()) {
    if (refuseScript(store, kind, text) === undefined) break;
    definitions.delete(kind, oldest);
    store.scripts.evictedScripts += 1;
  }
  definitions.delete('evaluated', sha);
  definitions.set(kind, sha, copy);
  return script;
}

export function removeScripts(store: StoreScope): void {
  const { definitions } = store.state;
  definitions.clear('script');
  definitions.clear('evaluated');
}

/** Loaded scripts may take half of the memory budget, and there may be one for each KiB of that. */
export function loadedScriptsLimits(memoryBudgetBytes: number): StoredScriptsLimits {
  const bytesMax = Math.max(STORED_SCRIPTS_BYTES_MAX, Math.floor(memoryBudgetBytes / 2));
  return { countMax: Math.floor(bytesMax / 1024), bytesMax };
}

/** Returns an error unless there is room for another script of that kind. */
function refuseScript(
  { state, rules, units, quota }: StoreScope,
  kind: ScriptKind,
  text: string,
): ErrorReply | undefined {
  const { definitions } = state;
  const { countMax, bytesMax } =
    kind === 'script' ? rules.loadedScriptsLimits(units.memoryBudgetBytes) : EVALUATED_LIMITS;
  if (definitions.all(kind).size >= countMax || definitions.bytesOf(kind) + text.length > bytesMax) {
    return limitError(
      `ERR too many scripts are loaded: the limit is ${countMax} with ${bytesMax} bytes in all, remove them with SCRIPT FLUSH`,
    );
  }
  return quota.hasRoomForDefinition(kind, text.length) ? undefined : OVER_CEILING;
}

function scriptOf(store: StoreScope, sha: string, text: string): Script | ErrorReply {
  store.work.charge((text.length - withoutShebang(text).length) / SHEBANG_BYTES_PER_WORK);
  if (text === last?.text && last.rules === store.rules && last.compilingBytes <= compilingBytesMax(store))
    return last.script;
  const flags = parseScriptFlags(text);
  if (flags instanceof ErrorReply) return flags;
  try {
    const { chunk, compilingBytes } = chunks.get(store, text);
    const run: Script['run'] = (keys, args) => {
      const { globals } = runSettings();
      globals.set('KEYS', keys);
      globals.set('ARGV', args);
      return call(chunk(globals), []);
    };
    last = {
      text,
      compilingBytes,
      rules: store.rules,
      script: { name: sha, flags, globals: 'scripts', run },
    };
    return last.script;
  } catch (error) {
    if (error instanceof TooComplex) return limitError(`ERR the script is too large: ${error.message}`);
    if (!(error instanceof LuaError)) throw error;
    return new ErrorReply(`ERR Error compiling script (new function): ${toText(error.value)}`);
  }
}
