/**
 * The size limits of a request on this replica. A replica with little memory has lower limits, so that it can
 * refuse a request before receiving all of it. When the request is applied, it is checked against what the
 * smallest member can afford.
 */
import { COMMAND_KEYS_MAX, TRANSACTION_COMMANDS_MAX } from '../kv/limits.ts';
import { REQUEST_BUDGETS_MAX } from '../kv/state/memory-account.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import type { ReplicaApi } from './replica-api.ts';

const MIB = 1024 * 1024;

/** The size of one value or other argument, on a replica with enough memory. Redis allows 512 MiB. */
export const BULK_BYTES_MAX = 256 * MIB;

/** The size of one request or transaction: 256 MiB of values, and a million keys with their framing. */
export const REQUEST_BYTES_MAX = 384 * MIB;

/**
 * The basic limits hold on every replica, however little memory it has. These two also bound the commands
 * whose arguments are not data, and must fit into one log entry or peer message.
 */
export const BASIC_BULK_BYTES_MAX = 8 * MIB;
export const BASIC_REQUEST_BYTES_MAX = 16 * MIB;
export const BASIC_ARGUMENTS_MAX = 1_048_576;
/** The basic limit on the keys of a request, and on the commands of a transaction. */
export const BASIC_COUNT_MAX = 32_768;

/** The arguments of one request: half of the entries that a map of V8 can hold. Redis allows 2^31 - 1. */
export const ARGUMENTS_MAX = 8 * 1024 * 1024;

export interface Limit {
  readonly max: number;
  /** The limit as it appears in an error message, with a hint on how to raise it. */
  readonly text: string;
}

export interface RequestLimits {
  readonly argumentBytes: Limit;
  readonly argumentCount: Limit;
  /** The size of a request or a transaction. */
  readonly requestBytes: Limit;
  /** The size of a JSON body in the HTTP API. */
  readonly jsonBytes: Limit;
  /** The number of keys in a command, in a transaction, or watched by one connection. */
  readonly keys: Limit;
  readonly transactionCommands: Limit;
}

/** The memory that a command may need for each of its keys. */
const KEY_BYTES = 256;
/** The memory of a short argument: its string, and its slots in the arrays that pass it on. */
const ARGUMENT_BYTES = 64;

/**
 * A value needs twice its size in memory at once. JSON needs up to four times as much as a value, because it
 * is held as bytes, as text, as parsed strings with up to two bytes per character, and as the bytes into
 * which those strings are converted.
 */
const JSON_COST = 4;

/**
 * The limits on a replica that can afford a memory budget of `memoryBytes`. The counts follow `requestBytes`,
 * because a library forms its batches from whatever the store holds.
 */
export function requestLimits(memoryBytes: number, requestBytes = memoryBytes): RequestLimits {
  return {
    argumentBytes: limit(BASIC_BULK_BYTES_MAX, BULK_BYTES_MAX, memoryBytes),
    argumentCount: limit(BASIC_ARGUMENTS_MAX, ARGUMENTS_MAX, requestBytes / ARGUMENT_BYTES),
    requestBytes: limit(BASIC_REQUEST_BYTES_MAX, REQUEST_BYTES_MAX, memoryBytes),
    jsonBytes: limit(BASIC_BULK_BYTES_MAX, BULK_BYTES_MAX, memoryBytes / JSON_COST),
    keys: limit(BASIC_COUNT_MAX, COMMAND_KEYS_MAX, requestBytes / KEY_BYTES),
    transactionCommands: limit(BASIC_COUNT_MAX, TRANSACTION_COMMANDS_MAX, requestBytes / KEY_BYTES),
  };
}

function limit(basic: number, highest: number, affordable: number): Limit {
  const max = Math.max(basic, Math.min(highest, Math.floor(affordable)));
  return { max, text: max < highest ? `${max} (${highest} with more memory)` : `${max}` };
}

/** Computing the limits costs more than queueing a command. */
let last = { affordableBytes: 0, requestBytes: 0, limits: requestLimits(0) };

/** Callers skip this for requests that are within the basic limits. */
export function requestLimitsOf(replica: ReplicaApi): RequestLimits {
  const { affordableBytes, requestBytes: agreedBytes } = replica.limitInputs();
  const ownBytes = Math.min(Math.floor(agreedBytes / MIB) * MIB, REQUEST_BUDGETS_MAX * affordableBytes);
  const requestBytes = Math.max(affordableBytes, ownBytes);
  if (last.affordableBytes !== affordableBytes || last.requestBytes !== requestBytes)
    last = { affordableBytes, requestBytes, limits: requestLimits(affordableBytes, requestBytes) };
  return last.limits;
}

/** The error if there are too many keys; `what` is the text before their number, such as `'del' names`. */
export function refuseKeyCount(what: string, keys: number, replica: ReplicaApi): ErrorReply | undefined {
  if (keys <= BASIC_COUNT_MAX) return undefined;
  const { max, text } = requestLimitsOf(replica).keys;
  if (keys <= max) return undefined;
  return new ErrorReply(`ERR too many keys: ${what} ${keys}, the limit is ${text}: use several requests`);
}
