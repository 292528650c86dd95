/** Commands that run scripts and functions, and the subcommands of `SCRIPT`. */
import type { Command } from '../../declaration/command.ts';
import type { Run } from '../../declaration/declaration.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { NOT_AN_INTEGER } from '../../error-replies.ts';
import { parseInteger } from '../../../../lib/redis/integer.ts';
import { ErrorReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import { findFunction } from '../../scripts/libraries.ts';
import { runScript, type Script } from '../../scripts/run-script.ts';
import { addScript, findScript, removeScripts, scriptText } from '../../scripts/stored-scripts.ts';
import { SCRIPT_CODES } from '../../wrappers/internal-codes.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { countedKeys } from '../../declaration/key-specs.ts';

/** Finds the script from the first argument of the command. */
type Find = (store: StoreScope, argument: string) => Script | ErrorReply;

const byText: Find = (store, text) => addScript(store, 'evaluated', text);
const byName: Find = (store, name) => findFunction(store, name.toLowerCase());

const BAD_KEY_COUNT = new ErrorReply('ERR Bad number of keys provided');
const TOO_MANY_KEYS = new ErrorReply("ERR Number of keys can't be greater than number of args");
const NEGATIVE_KEYS = new ErrorReply("ERR Number of keys can't be negative");

/** A typical script calls several commands. */
const SCRIPT_WORK = 10;

export const SCRIPT_COMMANDS: readonly Command[] = [
  storeCommand({
    syntax: 'EVAL script numkeys [key ...] [arg ...]',
    summary: 'Run a Lua script',
    difference: 'A script that exceeds its budget is aborted and rolled back',
    group: 'scripting',
    code: SCRIPT_CODES.eval,
    flags: ['noscript', 'stale', 'skip_monitor', 'no_mandatory_keys'],
    isLogged: true,
    keys: [countedKeys(2, 'RW access update')],
    returnsValues: true,
    expectedWork: SCRIPT_WORK,
    run: running(byText, 'read-write'),
  }),
  storeCommand({
    syntax: 'EVALSHA sha1 numkeys [key ...] [arg ...]',
    summary: 'Run a loaded script',
    group: 'scripting',
    code: SCRIPT_CODES.evalSha,
    flags: ['noscript', 'stale', 'skip_monitor', 'no_mandatory_keys'],
    isLogged: true,
    keys: [countedKeys(2, 'RW access update')],
    returnsValues: true,
    expectedWork: SCRIPT_WORK,
    run: running(findScript, 'read-write'),
  }),
  // This command goes through the log, because all replicas must store its script.
  storeCommand({
    syntax: 'EVAL_RO script numkeys [key ...] [arg ...]',
    summary: 'Run a script that only reads',
    group: 'scripting',
    code: SCRIPT_CODES.evalReadOnly,
    flags: ['readonly', 'noscript', 'stale', 'skip_monitor', 'no_mandatory_keys'],
    isLogged: true,
    keys: [countedKeys(2, 'RO access')],
    expectedWork: SCRIPT_WORK,
    run: running(byText, 'read-only'),
  }),
  storeCommand({
    syntax: 'EVALSHA_RO sha1 numkeys [key ...] [arg ...]',
    summary: 'Run a loaded script that only reads',
    group: 'scripting',
    code: SCRIPT_CODES.evalShaReadOnly,
    flags: ['readonly', 'noscript', 'stale', 'skip_monitor', 'no_mandatory_keys'],
    keys: [countedKeys(2, 'RO access')],
    expectedWork: SCRIPT_WORK,
    run: running(findScript, 'read-only'),
  }),
  storeCommand({
    syntax: 'FCALL function numkeys [key ...] [arg ...]',
    summary: 'Call a function',
    group: 'scripting',
    code: SCRIPT_CODES.call,
    flags: ['noscript', 'stale', 'skip_monitor', 'no_mandatory_keys'],
    isLogged: true,
    keys: [countedKeys(2, 'RW access update')],
    returnsValues: true,
    expectedWork: SCRIPT_WORK,
    run: running(byName, 'read-write'),
  }),
  storeCommand({
    syntax: 'FCALL_RO function numkeys [key ...] [arg ...]',
    summary: 'Call a function that only reads',
    group: 'scripting',
    code: SCRIPT_CODES.callReadOnly,
    flags: ['readonly', 'noscript', 'stale', 'skip_monitor', 'no_mandatory_keys'],
    keys: [countedKeys(2, 'RO access')],
    expectedWork: SCRIPT_WORK,
    run: running(byName, 'read-only'),
  }),
];

/** Their arguments begin with the name of the subcommand. */
export const SCRIPT_SUBCOMMANDS = {
  load: storeCommand({
    syntax: 'kv.script.load LOAD script',
    summary: 'Load a script and return its SHA-1',
    difference: 'The script is stored on all replicas and survives restarts',
    group: 'internal',
    code: 582,
    flags: ['write'],
    merge: 'last',
    tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
    run: load,
  }),
  exists: storeCommand({
    syntax: 'kv.script.exists EXISTS sha1 ...',
    summary: 'Check which scripts are loaded',
    group: 'internal',
    code: 583,
    flags: ['readonly'],
    merge: 'conjunction',
    tips: ['request_policy:all_shards', 'response_policy:agg_logical_and'],
    run: exists,
  }),
  flush: storeCommand({
    syntax: 'kv.script.flush FLUSH [ASYNC|SYNC]',
    summary: 'Remove all scripts',
    group: 'internal',
    code: 584,
    flags: ['write'],
    merge: 'last',
    tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
    run: flush,
  }),
} as const;

function running(find: Find, mode: 'read-write' | 'read-only'): Run<Arguments<2>, StoreScope> {
  const isReadOnly = mode === 'read-only';
  return (store, args, context) => {
    const keyCount = parseInteger(args[1]);
    if (keyCount === undefined) return find === byName ? BAD_KEY_COUNT : NOT_AN_INTEGER;
    if (keyCount > args.length - 2) return TOO_MANY_KEYS;
    if (keyCount < 0) return NEGATIVE_KEYS;
    const script = find(store, args[0]);
    if (script instanceof ErrorReply) return script;
    const keysEnd = 2 + Number(keyCount);
    return runScript(store, context, script, {
      keys: args.slice(2, keysEnd),
      args: args.slice(keysEnd),
      isReadOnly,
    });
  };
}

function load(store: StoreScope, [, text]: Arguments<2>): Reply {
  const script = addScript(store, 'script', text);
  return script instanceof ErrorReply ? script : script.name;
}

function exists(store: StoreScope, args: readonly string[]): Reply {
  return args.slice(1).map((sha) => Number(scriptText(store, sha.toLowerCase()) !== undefined));
}

function flush(store: StoreScope, args: readonly string[]): Reply {
  if (args.length > 2 || !isFlushMode(args[1]))
    return new ErrorReply('ERR SCRIPT FLUSH only support SYNC|ASYNC option');
  removeScripts(store);
  return OK;
}

export function isFlushMode(word: string | undefined): boolean {
  return word === undefined || /^a?sync$/i.test(word);
}
