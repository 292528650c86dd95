/** Errors that several commands give, in Redis 7.0's words. */
import { CREATED_KEY_BYTES_MAX, LONG_STRING_BYTES_MAX, STRING_BYTES_MAX } from './limits.ts';
import { ErrorReply, limitError } from '../redis/reply.ts';

export const SYNTAX_ERROR = new ErrorReply('ERR syntax error');
export const NOT_AN_INTEGER = new ErrorReply('ERR value is not an integer or out of range');
export const NOT_A_FLOAT = new ErrorReply('ERR value is not a valid float');
export const OUT_OF_RANGE_SUM = new ErrorReply('ERR increment or decrement would overflow');
export const WRONG_TYPE = new ErrorReply('WRONGTYPE Operation against a key holding the wrong kind of value');
export const NO_SUCH_KEY = new ErrorReply('ERR no such key');
export const KEY_TOO_LONG = limitError(
  `ERR the key is too long: the limit is ${CREATED_KEY_BYTES_MAX} bytes`,
);
export const VALUE_RULE = `a value has at most ${STRING_BYTES_MAX} bytes`;
export const STRING_TOO_LONG = limitError(
  'ERR string exceeds maximum allowed size (proto-max-bulk-len)',
  VALUE_RULE,
);
export const LONG_VALUE_RULE = `a value has at most ${LONG_STRING_BYTES_MAX} bytes`;
/** `STRING_TOO_LONG` from version 4 on. */
export const LONG_STRING_TOO_LONG = limitError(STRING_TOO_LONG.message, LONG_VALUE_RULE);
/** In Redis's words. Nothing was done; what makes the data smaller goes on. */
export const OUT_OF_MEMORY = limitError("OOM command not allowed when used memory > 'maxmemory'.");
/**
 * The disk of the leader is full: what makes the data larger waits until there is room. It speaks of the
 * present request alone: a client that got no answer sends a request again by itself, and the first attempt
 * may have been executed.
 */
export const DISK_FULL = limitError(
  'MISCONF the disk is full: this request was not executed, only reads and commands that free memory are allowed',
);
/** The same below version 3: replies are a part of what replicas agree on. */
export const OLDER_DISK_FULL = limitError(
  'MISCONF the disk is full: nothing was done, only reads and commands that free memory are allowed',
);

/** Whether a command was refused because of the quota or a full disk. A session may then reuse its number. */
export function isGrowthRefusal(reply: unknown): boolean {
  return reply === OUT_OF_MEMORY || reply === DISK_FULL || reply === OLDER_DISK_FULL;
}

/** `name` in lower case. */
export function invalidExpireTime(name: string): ErrorReply {
  return new ErrorReply(`ERR invalid expire time in '${name}' command`);
}

/** A client's text inside an error: an error is one line on the wire. */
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
