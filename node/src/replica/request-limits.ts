/**
 * The size limits of a request on this replica. During an upgrade, the lower limits of the older release
 * apply, since all replicas must execute the same commands. A replica with little memory also has lower
 * limits, so that it can refuse a request before receiving all of it. When the request is applied, it is
 * checked against what the smallest member can afford.
 */
import { type Command, keysNamed } from '../kv/declaration/command.ts';
import {
  COMMAND_KEYS_MAX,
  OLDER_ARGUMENTS_MAX,
  OLDER_COMMAND_KEYS_MAX,
  TRANSACTION_COMMANDS_MAX,
  VERSION_3_COMMAND_KEYS_MAX,
} from '../kv/limits.ts';
import { rulesOf } from '../kv/rules/selection.ts';
import type { StoreRules } from '../kv/scope/store-scope.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import { VERSION_OLDEST } from '../paxos/cluster-version.ts';
import type { LimitInputs, ReplicaApi } from './replica-api.ts';

const MIB = 1024 * 1024;

/** The size of one value or other argument, on a replica with enough memory. Redis allows 512 MiB. */
export const BULK_BYTES_MAX = 256 * MIB;

/** The size of one request or transaction: 256 MiB of values, and a million keys with their framing. */
export const REQUEST_BYTES_MAX = 384 * MIB;

/**
 * The two limits above for a request that must fit into one log entry or peer message: before cluster version
 * 4, and for commands whose arguments are not data.
 */
export const OLDER_BULK_BYTES_MAX = 8 * MIB;
export const OLDER_REQUEST_BYTES_MAX = 16 * MIB;

/** The arguments of one request: half of the entries that a map of V8 can hold. Redis allows 2^31 - 1. */
export const ARGUMENTS_MAX = 8 * 1024 * 1024;

export interface Limit {
  readonly max: number;
  /** The limit as it appears in an error message, with a hint on how to raise it. */
  readonly text: string;
}

export interface RequestLimits {
  readonly rules: StoreRules;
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

/** The limits at a cluster version, on a replica that can afford `memoryBytes` for one command. */
export function requestLimits(version: number, memoryBytes: number): RequestLimits {
  const rules = rulesOf(version);
  const limit = (older: number, newest: number, affordable: number): Limit => {
    const current = Math.max(older, Math.min(newest, Math.floor(affordable)));
    if (!rules.acceptsLargeRequests && older < current)
      return { max: older, text: `${older} (${current} when all replicas run this release)` };
    return {
      max: current,
      text: current < newest ? `${current} (${newest} with more memory)` : `${current}`,
    };
  };
  return {
    rules,
    argumentBytes: limit(OLDER_BULK_BYTES_MAX, BULK_BYTES_MAX, memoryBytes),
    argumentCount: limit(OLDER_ARGUMENTS_MAX, ARGUMENTS_MAX, memoryBytes / ARGUMENT_BYTES),
    requestBytes: limit(OLDER_REQUEST_BYTES_MAX, REQUEST_BYTES_MAX, memoryBytes),
    jsonBytes: limit(OLDER_BULK_BYTES_MAX, BULK_BYTES_MAX, memoryBytes / JSON_COST),
    keys: limit(rules.requestKeysMin, COMMAND_KEYS_MAX, memoryBytes / KEY_BYTES),
    transactionCommands: limit(VERSION_3_COMMAND_KEYS_MAX, TRANSACTION_COMMANDS_MAX, memoryBytes / KEY_BYTES),
  };
}

/** Computing the limits costs more than queueing a command. They change only in an upgrade or a resize. */
const lastLimits = new WeakMap<ReplicaApi, LimitInputs & { readonly limits: RequestLimits }>();

/** Callers skip this for requests that are within the limits of every version. */
export function requestLimitsOf(replica: ReplicaApi): RequestLimits {
  const { version = VERSION_OLDEST, affordableBytes } = replica.limitInputs();
  const last = lastLimits.get(replica);
  if (last?.version === version && last.affordableBytes === affordableBytes) return last.limits;
  const limits = requestLimits(version, affordableBytes);
  lastLimits.set(replica, { version, affordableBytes, limits });
  return limits;
}

/** Returns how many keys of a command count towards the limit, at the version of the replica's cluster. */
export function countedKeysOf(command: Command, args: readonly string[], replica: ReplicaApi): number {
  if (command.countKeys === undefined) return keysNamed(command, args.length);
  return requestLimitsOf(replica).rules.keysCounted(command, args);
}

/** The error if there are too many keys; `what` is the text before their number, such as `'del' names`. */
export function refuseKeyCount(what: string, keys: number, replica: ReplicaApi): ErrorReply | undefined {
  if (keys <= OLDER_COMMAND_KEYS_MAX) return undefined;
  const { max, text } = requestLimitsOf(replica).keys;
  if (keys <= max) return undefined;
  return new ErrorReply(`ERR too many keys: ${what} ${keys}, the limit is ${text}: use several requests`);
}
