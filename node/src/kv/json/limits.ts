/** The limits of documents and paths. They may change only with the cluster version. */
import { limitError } from '../../../lib/redis/reply.ts';
import { RefusedCommand } from '../refused-command.ts';

/** A changed document is joined and stored in one step, which takes up to 0.1 s at this size. */
export const DOCUMENT_BYTES_MAX = 64 * 1024 * 1024;

/** The levels of arrays and objects that Redis can parse. It also bounds our recursion. */
export const NESTING_MAX = 127;

/** A number is converted in one step. The exact decimal form of a double has at most 1,077 characters. */
export const NUMBER_BYTES_MAX = 4096;

/** A path is parsed in one step, in a few milliseconds at this size. */
export const PATH_BYTES_MAX = 16 * 1024;

/** Bounds the recursion over filters, parentheses, and the groups of a regular expression. */
export const PATH_NESTING_MAX = 32;

/** Each state of a regular expression may be visited for each character of a string. */
export const REGEX_STATES_MAX = 4096;

export const DOCUMENT_TOO_LARGE = new RefusedCommand(
  limitError(`ERR the document is too large: the limit is ${DOCUMENT_BYTES_MAX} bytes; use several keys`),
);

export const DOCUMENT_TOO_DEEP = new RefusedCommand(
  limitError(`ERR recursion limit exceeded: a document has at most ${NESTING_MAX} levels of nesting`),
);
