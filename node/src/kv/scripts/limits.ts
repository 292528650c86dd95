/**
 * The limits of scripts. They affect how logged commands apply, so they may change only with the cluster
 * version.
 */

const MIB = 1024 * 1024;

/** The maximum size of a script or library, which is compiled without a pause. A larger one gets `ERR`. */
export const SCRIPT_BYTES_MAX = MIB / 4;

/**
 * The total size of the distinct scripts in a transaction, all of which a replica may have to compile without
 * a pause. Exceeding the limit returns `ERR`.
 */
export const TRANSACTION_SCRIPTS_BYTES_MAX = MIB / 2;

/** A slow processor takes this many steps in a millisecond. It is also the rate of `os.clock`. */
export const STEPS_PER_MS = 100_000;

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
 * The total size of all libraries, which `FUNCTION RESTORE` compiles without a pause. Exceeding the limit
 * returns `ERR`.
 */
export const LIBRARIES_BYTES_MAX = MIB / 2;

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
