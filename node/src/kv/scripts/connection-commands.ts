/**
 * Connection-level commands as scripts see them. A script runs on every replica, so it can call only commands
 * whose reply is the same on all replicas.
 */
import { type Command, wrongArity } from '../declaration/command.ts';
import { keySlot } from '../../../lib/redis/key-slot.ts';
import { ErrorReply, OK, type Reply, Status } from '../../../lib/redis/reply.ts';
import { command } from '../declaration/declaration.ts';
import { asKeyword } from '../declaration/keyword.ts';
import type { NamedAddition } from '../keyspace/data-rules.ts';
import type { ExecuteInScript } from '../scope/execution-rules.ts';
import type { StoreRules } from '../scope/store-scope.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { MEMORY_USAGE_CODE, refuseUsageOptions } from './memory-usage.ts';

export const NOT_ALLOWED = new ErrorReply('ERR This Redis command is not allowed from script');

/** Connection commands have no code, because they are never logged. */
const NO_CODE = 0;

const PONG = new Status('PONG');

const REFUSED =
  'ACL ASKING AUTH CLIENT CLUSTER COMMAND CONFIG DEBUG DISCARD EXEC HELLO LATENCY MEMORY MONITOR MULTI PSUBSCRIBE PUBSUB ' +
  'PUNSUBSCRIBE PXKV.ONCE PXKV.SESSION QUIT READONLY READWRITE RESET ROLE SLOWLOG SSUBSCRIBE SUBSCRIBE SUNSUBSCRIBE ' +
  'FUNCTION SCRIPT UNSUBSCRIBE UNWATCH WAIT WAITAOF WATCH';

type Answer = (args: readonly string[], execute: ExecuteInScript, rules: StoreRules) => Reply;

/** Its `name` has a bar before a subcommand. */
export interface StandIn extends NamedAddition {
  /** Provides the arity, and the name for ACL rules. It is never executed. */
  readonly command: Command;
  /** Undefined if scripts may not call the command. */
  readonly answer: Answer | undefined;
}

const COMMANDS: ReadonlyMap<string, StandIn> = new Map(
  [
    standIn('PING [message]', ping),
    standIn('ECHO message', ([message]) => message as string),
    standIn('SELECT index', (args, execute, rules) => rules.selectInScript(args, execute)),
    standIn('INFO [section ...]', (_args, _execute, rules) => info(rules)),
    ...REFUSED.split(' ').map((name) => standIn(`${name} [arg ...]`)),
  ].map((each) => [each.command.name, each]),
);

/** The exceptions among the subcommands of refused commands. Their arguments begin with the subcommand. */
const SUBCOMMANDS: ReadonlyMap<string, StandIn> = new Map([
  subcommand('MEMORY USAGE key [SAMPLES count]', memoryUsage),
  subcommand('MEMORY PURGE', () => OK),
  subcommand('CLUSTER KEYSLOT key', ([, key]) => keySlot(key as string)),
  subcommand('PUBSUB CHANNELS [pattern ...]', askPubsub),
  subcommand('PUBSUB SHARDCHANNELS [pattern ...]', askPubsub),
  subcommand('PUBSUB NUMSUB [channel ...]', askPubsub),
  subcommand('PUBSUB SHARDNUMSUB [channel ...]', askPubsub),
  subcommand('PUBSUB NUMPAT', askPubsub),
]);

/** `name` must be in upper case. */
export function findStandIn(name: string, args: readonly string[], rules: StoreRules): StandIn | undefined {
  const exception = SUBCOMMANDS.get(`${name}|${asKeyword(args[0])}`);
  return [exception, COMMANDS.get(name)].find((each) => each !== undefined && rules.supports(each));
}

function standIn(syntax: string, answer?: Answer): StandIn {
  const declared = command({
    syntax,
    summary: 'Stand in for a command of the connection',
    group: 'internal',
    code: NO_CODE,
    flags: answer === undefined ? ['noscript'] : [],
    run: () => NOT_ALLOWED,
  });
  return { kind: 'standIn', name: declared.name, command: declared, answer };
}

function subcommand(syntax: string, answer: Answer): [string, StandIn] {
  const name = syntax.split(' ', 2).join('|');
  return [name, { ...standIn(syntax, answer), name }];
}

function askPubsub(args: readonly string[], execute: ExecuteInScript): Reply {
  return execute(INTERNAL.pubsub, args);
}

function info({ scriptingVersion }: StoreRules): Reply {
  return `# Server\r\nredis_version:${scriptingVersion}\r\n\r\n# Replication\r\nrole:master\r\n`;
}

function ping(args: readonly string[]): Reply {
  return args.length > 1 ? wrongArity('ping') : (args[0] ?? PONG);
}

function memoryUsage(args: readonly string[], execute: ExecuteInScript): Reply {
  return refuseUsageOptions(args) ?? execute(MEMORY_USAGE_CODE, args.slice(1, 2));
}
