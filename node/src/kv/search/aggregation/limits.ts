/** The limits of aggregations. A request is parsed, and an expression is evaluated, without a pause. */

/** Rows pass through the steps recursively. */
export const STEPS_MAX = 256;

/** The steps may list thousands of alternatives, such as the routes of a semantic router. */
export const STEP_BYTES_MAX = 256 * 1024;
export const EXPRESSION_TOKENS_MAX = 32_768;

/** Expressions are parsed and evaluated recursively. */
export const EXPRESSION_DEPTH_MAX = 128;

/** The texts that one evaluation reads and builds. A few nested calls could otherwise fill any memory. */
export const EVALUATED_BYTES_MAX = 16 * 1024 * 1024;

/** Each comparison may read all keys, and a step of a sort makes a fixed number of comparisons. */
export const SORT_KEYS_MAX = 16;

/** As in Redis. */
export const SAMPLE_SIZE_MAX = 1000;
export const CURSORS_MAX = 128;
export const CURSOR_IDLE_MS_MAX = 300_000;

/** In a transaction, the rows of a cursor are stored without a pause. */
export const CURSOR_BYTES_MAX = 64 * 1024 * 1024;

/** Every replica builds a page as a whole, and keeps it for a gateway. The page ends once it is this long. */
export const PAGE_BYTES_MAX = 1024 * 1024;
