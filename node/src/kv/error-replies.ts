/** Errors that several commands share. Those that Redis 7.0 also has use its texts. */
import { LONG_STRING_BYTES_MAX } from './limits.ts';
import { ErrorReply, limitError } from '../../lib/redis/reply.ts';

export const SYNTAX_ERROR = new ErrorReply('ERR syntax error');
export const NOT_AN_INTEGER = new ErrorReply('ERR value is not an integer or out of range');
export const NOT_A_FLOAT = new ErrorReply('ERR value is not a valid float');
export const OUT_OF_RANGE_SUM = new ErrorReply('ERR increment or decrement would overflow');
export const WRONG_TYPE = new ErrorReply('WRONGTYPE Operation against a key holding the wrong kind of value');
export const NO_SUCH_KEY = new ErrorReply('ERR no such key');
export const LONG_VALUE_RULE = `a value has at most ${LONG_STRING_BYTES_MAX} bytes`;
export const LONG_STRING_TOO_LONG = limitError(
  'ERR string exceeds maximum allowed size (proto-max-bulk-len)',
  LONG_VALUE_RULE,
);
/** Redis refuses such a length too, so unlike `LONG_STRING_TOO_LONG` this is not a limit of PaxosKV. */
export const LONGER_THAN_IN_REDIS = new ErrorReply(LONG_STRING_TOO_LONG.message);
export const TOO_LONG_TO_READ_WHOLE = limitError(
  `ERR the string is too long for this request, which can read at most ${LONG_STRING_BYTES_MAX} bytes: read it in parts with GETRANGE`,
);
/** Before version 4, each command after the work limit gets this reply. paxosctl matches on this text. */
export const TRANSACTION_TOO_LONG = new ErrorReply(
  'ERR the transaction takes too long: this command was not executed',
);

const growthRefusals = new Set<ErrorReply>();

/** Declares a constant that `isGrowthRefusal` recognizes. An error with the same text is not recognized. */
export function declareGrowthRefusal(message: string): ErrorReply {
  const error = limitError(message);
  growthRefusals.add(error);
  return error;
}

/** Redis's text. The command was not executed. Commands that free memory are still allowed. */
export const OUT_OF_MEMORY = declareGrowthRefusal("OOM command not allowed when used memory > 'maxmemory'.");
/** The same, where the replicas keep values on disk. Clients match on the beginning. */
export const VOLUME_FULL = declareGrowthRefusal(
  `${OUT_OF_MEMORY.message} The data has reached the quota of the smallest volume: delete data, or enlarge the volumes`,
);
export const TOO_MANY_KEYS = declareGrowthRefusal(
  `${OUT_OF_MEMORY.message} The keys have filled the memory of the replicas: delete keys, or give the replicas more memory`,
);
export const CLIENTS_FILL_MEMORY = declareGrowthRefusal(
  `${OUT_OF_MEMORY.message} The data and the clients have filled the memory of the replicas: delete keys, close connections, or give the replicas more memory`,
);
/** See `state/data-ceilings.ts`. The text begins like that of Redis, because some clients match on it. */
export const OVER_CEILING = declareGrowthRefusal(
  `${OUT_OF_MEMORY.message} This request has changed nothing, because the replicas have no memory for the data that it adds: delete data, or give the replicas more memory`,
);
/**
 * The leader's disk is full, so commands that grow the data are refused until there is space. The text refers
 * only to the current request, because a client that got no reply may retry automatically, and its first
 * attempt may have been executed.
 */
export const DISK_FULL = declareGrowthRefusal(
  'MISCONF the disk is full: this request was not executed, only reads and commands that free memory are allowed',
);

/** Whether a command was refused because of the quota or a full disk. A session may then reuse its number. */
export function isGrowthRefusal(reply: unknown): boolean {
  return reply instanceof ErrorReply && growthRefusals.has(reply);
}

/** `name` must be in lower case. */
export function invalidExpireTime(name: string): ErrorReply {
  return new ErrorReply(`ERR invalid expire time in '${name}' command`);
}

/** Makes a client's text safe to quote in an error, which must be a single line on the wire. */
export function quotable(text: string): string {
  return text.slice(0, 128).replaceAll(/[\r\n]/g, ' ');
}

export const NO_SUCH_DATABASE = new ErrorReply('ERR DB index is out of range');

/** `name` is that of the command, in upper case. */
export function unknownSubcommand(name: string, given: string): ErrorReply {
  return new ErrorReply(`ERR unknown subcommand '${quotable(given)}'. Try ${name} HELP.`);
}

export function configSetFailed(name: string, rule: string): ErrorReply {
  return new ErrorReply(`ERR CONFIG SET failed (possibly related to argument '${quotable(name)}') - ${rule}`);
}

/** A limit that a write exceeds only when its result is indexed. It rolls back even a single command. */
export class IndexingRefusal extends ErrorReply {
  constructor(message: string) {
    super(message, message);
  }
}

/** A replica repeats a linearizable search with this outcome for a while, before the client sees it. */
export const INDEX_IS_BUILDING = new ErrorReply(
  'ERR the index is still being built, and a search never returns a partial result: try again when FT.INFO shows indexing 0',
);
