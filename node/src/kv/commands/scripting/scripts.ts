/** Commands that run scripts and functions, and the subcommands of `SCRIPT`. */
import { command, type Command, type Execute } from '../../declaration/command.ts';
import { NOT_AN_INTEGER } from '../../error-replies.ts';
import { parseInteger } from '../../../redis/integer.ts';
import { ErrorReply, OK, type Reply } from '../../../redis/reply.ts';
import { findFunction } from '../../scripts/libraries.ts';
import { runScript, type Script } from '../../scripts/run-script.ts';
import { addScript, findScript, removeScripts, scriptText } from '../../scripts/stored-scripts.ts';
import type { Store } from '../../store.ts';

/** By the first argument of the command. */
type Find = (store: Store, argument: string) => Script | ErrorReply;

const byText: Find = (store, text) => addScript(store, 'evaluated', text);
const byName: Find = (store, name) => findFunction(store, name.toLowerCase());

const BAD_KEY_COUNT = new ErrorReply('ERR Bad number of keys provided');
const TOO_MANY_KEYS = new ErrorReply("ERR Number of keys can't be greater than number of args");
const NEGATIVE_KEYS = new ErrorReply("ERR Number of keys can't be negative");

export const SCRIPT_COMMANDS: readonly Command[] = [
  runningCommand(576, 'EVAL', 'write', byText),
  runningCommand(577, 'EVALSHA', 'write', findScript),
  // It goes through the log, since all replicas must know its script afterwards.
  runningCommand(578, 'EVAL_RO', 'write', byText),
  runningCommand(579, 'EVALSHA_RO', 'read', findScript),
  runningCommand(580, 'FCALL', 'write', byName),
  runningCommand(581, 'FCALL_RO', 'read', byName),
];

/** Their arguments begin with the name of the subcommand. */
export const SCRIPT_SUBCOMMANDS = {
  load: command(582, 'kv.script.load', 3, 'write', '', load),
  exists: command(583, 'kv.script.exists', -3, 'readonly', '', exists),
  flush: command(584, 'kv.script.flush', -2, 'write', '', flush),
} as const;

function runningCommand(code: number, name: string, access: Command['access'], find: Find): Command {
  const isReadOnly = name.endsWith('_RO');
  const execute: Execute = (store, args, context) => {
    const keyCount = parseInteger(args[1] as string);
    if (keyCount === undefined) return find === byName ? BAD_KEY_COUNT : NOT_AN_INTEGER;
    if (keyCount > args.length - 2) return TOO_MANY_KEYS;
    if (keyCount < 0) return NEGATIVE_KEYS;
    const script = find(store, args[0] as string);
    if (script instanceof ErrorReply) return script;
    const keysEnd = 2 + Number(keyCount);
    return runScript(store, context, script, {
      keys: args.slice(2, keysEnd),
      args: args.slice(keysEnd),
      isReadOnly,
    });
  };
  const flags = `${isReadOnly ? 'readonly ' : ''}noscript stale skip_monitor no_mandatory_keys movablekeys`;
  return { ...command(code, name, -3, flags, '', execute), access };
}

function load(store: Store, args: readonly string[]): Reply {
  const script = addScript(store, 'script', args[1] as string);
  return script instanceof ErrorReply ? script : script.name;
}

function exists(store: Store, args: readonly string[]): Reply {
  return args.slice(1).map((sha) => Number(scriptText(store, sha.toLowerCase()) !== undefined));
}

function flush(store: Store, args: readonly string[]): Reply {
  if (args.length > 2 || !isFlushMode(args[1]))
    return new ErrorReply('ERR SCRIPT FLUSH only support SYNC|ASYNC option');
  removeScripts(store);
  return OK;
}

export function isFlushMode(word: string | undefined): boolean {
  return word === undefined || /^a?sync$/i.test(word);
}
