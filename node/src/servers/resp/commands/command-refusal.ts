/** Why a request is refused before it is executed or queued. */
import { wrongArity, fitsArity, keysCounted } from '../../../kv/declaration/command.ts';
import type { Command } from '../../../kv/declaration/command.ts';
import { asKeyword } from '../../../kv/declaration/keyword.ts';
import { refuseLongKey } from '../../../kv/declaration/command-keys.ts';
import { quotable, unknownSubcommand } from '../../../kv/error-replies.ts';
import { RETRY_MARK } from '../../../../lib/gateway-protocol/refused-retry.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { Observer } from '../../../events/replica-events.ts';
import type { ReplicaApi } from '../../../replica/replica-api.ts';
import type { Client } from '../client/client.ts';
import type { CommandEntry } from './command-entry.ts';
import { MISSING_COMMANDS } from './missing-commands.ts';
import {
  BASIC_BULK_BYTES_MAX,
  BASIC_REQUEST_BYTES_MAX,
  BASIC_COUNT_MAX,
  refuseKeyCount,
} from '../../../replica/request-limits.ts';

const NO_PASSWORD = new ErrorReply('NOAUTH Authentication required.');

/** A gateway asks for this error. It must not be one after which clients retry by themselves. */
export const RETRY_REFUSED = new ErrorReply(
  'UNKNOWNOUTCOME this request was not run again: the same write from this host has been executed, or may have been, ' +
    'but its client stopped waiting for the reply. Repeat the request only if it is not a retry',
);

/** The error if the request must be refused. `args` are without the command's name. */
export function refusalOf(
  entry: CommandEntry,
  args: readonly string[],
  authenticated: boolean,
  replica: ReplicaApi,
): ErrorReply | undefined {
  if (!fitsArity(entry.arity, args.length))
    return args[0] === RETRY_MARK ? RETRY_REFUSED : wrongArity(entry.name);
  if (!authenticated && !entry.open) return NO_PASSWORD;
  return entry.data === undefined ? undefined : refuseData(entry.data, args, replica);
}

/** The error if the command consists of subcommands, and the request names none of them. */
export function refuseUnknownSubcommand(
  { facts }: CommandEntry,
  [given]: readonly string[],
): ErrorReply | undefined {
  if (given === undefined || facts.subcommands.length === 0) return undefined;
  const wanted = asKeyword(given);
  return facts.subcommands.some(({ name }) => name === wanted)
    ? undefined
    : unknownSubcommand(facts.name, given);
}

/**
 * The commands other than data commands that accept large values. They either do not retain their arguments,
 * or pass them to a data command.
 */
const TAKES_LARGE_VALUES: ReadonlySet<string> = new Set(['echo', 'ping', 'pxkv.once', 'watch']);

/**
 * Only data is stored and sent in pieces. The arguments of a blocked client, a pub/sub command or a
 * definition must fit into one message between replicas. `bytes` is the size of the request on the wire.
 */
export function refuseLargeRequest(
  { name, data, isPubSub }: CommandEntry,
  args: readonly string[],
  bytes: number,
): ErrorReply | undefined {
  if (bytes <= BASIC_BULK_BYTES_MAX || TAKES_LARGE_VALUES.has(name)) return undefined;
  if (data !== undefined && !isPubSub && data.blockingWrite === undefined && data.blockingRead === undefined)
    return undefined;
  if (bytes <= BASIC_REQUEST_BYTES_MAX && args.every((arg) => arg.length <= BASIC_BULK_BYTES_MAX))
    return undefined;
  return new ErrorReply(
    `ERR '${name}' is too large: the limit of this command is ${BASIC_BULK_BYTES_MAX} bytes for an argument ` +
      `and ${BASIC_REQUEST_BYTES_MAX} in all; this request was not executed`,
  );
}

/** Logs and returns the error for a request that the parser skipped because it exceeds a limit. */
export function refusalOfTooLarge(
  entry: CommandEntry | undefined,
  excess: string,
  { authenticated, remoteAddress }: Client,
  observer: Observer | undefined,
): ErrorReply {
  if (!authenticated && entry?.open !== true) return NO_PASSWORD;
  const error = new ErrorReply(
    `ERR ${entry === undefined ? 'the request' : `'${entry.name}'`} is too large: ${excess}; this request was not executed`,
  );
  const text = `refused a request from ${remoteAddress}: ${error.message.slice('ERR '.length)}`;
  observer?.({ kind: 'notice', name: 'request-refused', text });
  return error;
}

/** Checks the keys of a data command, including one that is wrapped in `PXKV.ONCE`. */
export function refuseData(
  command: Command,
  args: readonly string[],
  replica: ReplicaApi,
): ErrorReply | undefined {
  const refusal = args.length <= BASIC_COUNT_MAX ? undefined : refuseManyKeys(command, args, replica);
  return refusal ?? refuseLongKey(command, args, replica.appliedRules.createdKeyBytesMax);
}

function refuseManyKeys(
  command: Command,
  args: readonly string[],
  replica: ReplicaApi,
): ErrorReply | undefined {
  return refuseKeyCount(`'${command.name.toLowerCase()}' names`, keysCounted(command, args), replica);
}

/** The number of argument bytes that the unknown-command error quotes, as in Redis. */
const QUOTED_BYTES = 128;

/** Returns the error text of Redis 7.0, including its trailing space. */
export function unknownCommand(name: string, args: readonly string[]): ErrorReply {
  const advice = MISSING_COMMANDS.get(name.toLowerCase());
  if (advice !== undefined) return new ErrorReply(`ERR unknown command '${name}': ${advice}`);
  let quoted = '';
  for (const arg of args) {
    if (quoted.length >= QUOTED_BYTES) break;
    quoted += `'${arg.slice(0, QUOTED_BYTES - quoted.length)}' `;
  }
  return new ErrorReply(`ERR unknown command '${quotable(name)}', with args beginning with: ${quoted}`);
}

/**
 * Whether a line belongs to an HTTP request. A web page can make a browser send one to this port, with a body
 * that looks like commands: as in Redis, they must not be executed.
 */
export function isHttp(name: string): boolean {
  const lower = name.toLowerCase();
  return lower === 'post' || lower === 'host:';
}
