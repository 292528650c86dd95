/**
 * The limits of scripts. They affect how logged commands apply, so they may change only with the cluster
 * version.
 */

const MIB = 1024 * 1024;

/**
 * The maximum size of a script or library, which is compiled without a pause, in up to a few seconds. A larger
 * one gets `ERR`.
 */
export const SCRIPT_BYTES_MAX = 2 * MIB;

/**
 * The total size of all libraries, and that of the distinct scripts in a transaction. `FUNCTION RESTORE` or
 * `EXEC` may have to compile all of them without a pause. Exceeding the limit returns `ERR`.
 */
export const COMPILED_AT_ONCE_BYTES_MAX = 4 * MIB;

/** A library is stored with the JSON of its descriptions, in a definition of at most this size. */
export const STORED_LIBRARY_BYTES_MAX = 8 * MIB;

/** A slow processor takes this many steps in a millisecond. It is also the rate of `os.clock`. */
export const STEPS_PER_MS = 100_000;

/**
 * A script gets a further work budget for deleting this many keys, which by default is ten simple calls for each.
 * A library can thus remove a whole backlog at once, and the number of keys still bounds a runaway script.
 */
export const DELETIONS_PER_WORK_BUDGET = 200_000;

/** Compiling this many bytes counts as one unit of work. */
export const COMPILED_BYTES = 2;

/**
 * The number of scripts that `EVAL` keeps. Above it, the oldest is evicted. Each snapshot starts by copying
 * the list. For `SCRIPT LOAD`, see `loadedScriptsLimits`.
 */
export const STORED_SCRIPTS_MAX = 10_000;

/** The corresponding limit on the size of their texts, which are stored in the JavaScript heap. */
export const STORED_SCRIPTS_BYTES_MAX = 16 * MIB;

/**
 * The number of functions in all libraries. Each change reindexes them, in a few milliseconds. Exceeding the
 * limit returns `ERR`.
 */
export const FUNCTIONS_MAX = 4096;

/**
 * The steps of loading libraries, whose bodies run again for each call. Redis allows 0.5 s. Exceeding the
 * limit returns `ERR`.
 */
export const LOAD_STEPS_MAX = 40_000_000;

/**
 * The nesting depth of a script's result, which may be cyclic and is converted and encoded recursively. Deeper
 * tables are replaced with `ERR`.
 */
export const RESULT_DEPTH_MAX = 128;
