/** The bounds of scripts. They decide what a command of the log does, so they may change only with the agreed version. */

const MIB = 1024 * 1024;

/** Steps of one script, its commands included: 0.1 to 0.4 s, and a leader is missed after 0.6 s. Over it: `ERR`, and all is undone. */
export const SCRIPT_STEPS_MAX = 40_000_000;

/** All that one script allocates, adds to the data, and keeps for undoing it. Over it: `ERR`, and all is undone. */
export const SCRIPT_MEMORY_BYTES_MAX = 256 * MIB;

/** The memory budget until the log has set one. It is what a replica with 256 MiB of memory can afford. */
export const SCRIPT_BUDGET_BYTES_DEFAULT = 32 * MIB;

/** The highest memory budget: enough for `SCRIPT_MEMORY_BYTES_MAX` with its overhead, and to compile the longest script. */
export const SCRIPT_BUDGET_BYTES_MAX = 1024 * MIB;

/** A unit of `WorkMeter` takes as long as so many steps. */
export const STEPS_PER_WORK = 500;

/** The text of a script or library, which is compiled in one piece. Over it: `ERR`. */
export const SCRIPT_BYTES_MAX = MIB / 4;

/** The different scripts of a transaction: a replica may have to compile all of them in one piece. Over it: `ERR`. */
export const TRANSACTION_SCRIPTS_BYTES_MAX = MIB / 2;

/** Compiling so many bytes counts as one unit of work. */
export const COMPILED_BYTES = 2;

/** Scripts of `SCRIPT LOAD`; over it: `ERR`. As many of `EVAL`; over it the oldest is dropped. Each snapshot begins with a copy of the list. */
export const STORED_SCRIPTS_MAX = 10_000;

/** The same for their texts, which lie in the JavaScript heap. */
export const STORED_SCRIPTS_BYTES_MAX = 16 * MIB;

/** Functions of all libraries, which are indexed anew after each change: some milliseconds. Over it: `ERR`. */
export const FUNCTIONS_MAX = 4096;

/** All libraries together: `FUNCTION RESTORE` compiles them in one piece. Over it: `ERR`. */
export const LIBRARIES_BYTES_MAX = MIB / 2;

/** Tables within tables in the result of a script, which may hold itself. In the place of deeper ones: `ERR`. */
export const RESULT_DEPTH_MAX = 128;
