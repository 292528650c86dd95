/**
 * Commands that a connection answers, as scripts see them. A script runs on every replica, so it can call
 * only those whose reply is the same on all of them.
 */
import { SINCE } from '../../paxos/cluster-version.ts';
import { type Command, wrongArity } from '../declaration/command.ts';
import { NOT_AN_INTEGER } from '../error-replies.ts';
import { parseInteger } from '../../redis/integer.ts';
import { ErrorReply, OK, type Reply, Status } from '../../redis/reply.ts';
import { command } from '../declaration/declaration.ts';
import { type CommandFlag } from '../declaration/categories.ts';

/** The Redis version that scripts see. They can read it, so it may change only with the cluster version. */
export const SCRIPTING_VERSION = { text: '7.2.0', number: 0x07_02_00 } as const;

export const NOT_ALLOWED = new ErrorReply('ERR This Redis command is not allowed from script');

/** Connection commands have no code, because they are never logged. */
export const NO_CODE = 0;

const PONG = new Status('PONG');
const INFO = `# Server\r\nredis_version:${SCRIPTING_VERSION.text}\r\n\r\n# Replication\r\nrole:master\r\n`;

const REFUSED =
  'ACL ASKING AUTH CLIENT CLUSTER COMMAND CONFIG DEBUG DISCARD EXEC HELLO LATENCY MEMORY MONITOR MULTI PSUBSCRIBE PUBSUB ' +
  'PUNSUBSCRIBE PXKV.ONCE PXKV.SESSION QUIT READONLY READWRITE RESET ROLE SLOWLOG SSUBSCRIBE SUBSCRIBE SUNSUBSCRIBE ' +
  'FUNCTION SCRIPT UNSUBSCRIBE UNWATCH WAIT WAITAOF WATCH';

export const CONNECTION_COMMANDS: ReadonlyMap<string, Command> = new Map([
  entry('PING [message]', ['fast']),
  entry('ECHO message', ['fast']),
  entry('SELECT index', ['fast']),
  entry('INFO [section ...]', []),
  ...REFUSED.split(' ').map((name) => entry(`${name} [arg ...]`, ['noscript'])),
]);

function entry(syntax: string, flags: readonly CommandFlag[]): [string, Command] {
  const answered: Command = command({
    syntax,
    summary: 'Stand in for a command of the connection',
    group: 'internal',
    code: NO_CODE,
    since: SINCE.scripts,
    flags,
    run: (_keyspace, args) => connectionReply(answered.name, args),
  });
  return [answered.name, answered];
}

export function connectionReply(name: string, args: readonly string[]): Reply {
  if (name === 'PING') return args.length > 1 ? wrongArity('ping') : (args[0] ?? PONG);
  if (name === 'ECHO') return args[0] as string;
  if (name === 'SELECT') return select(args[0] as string);
  return name === 'INFO' ? INFO : NOT_ALLOWED;
}

function select(text: string): Reply {
  const index = parseInteger(text);
  if (index === undefined) return NOT_AN_INTEGER;
  return index === 0 ? OK : new ErrorReply('ERR DB index is out of range');
}
