/** The limits of the state machine. A command that exceeds one gets an error that names the limit. */

/**
 * The maximum length of a string value. Redis allows 512 MB, but here a value travels in one log entry and
 * one frame, and delays everything after it: 8 MiB takes about 0.1 s of disk and network time.
 */
export const STRING_BYTES_MAX = 8 * 1024 * 1024;

/**
 * The maximum length of a new key, also in the HTTP API. Keys are compared, matched against patterns and
 * copied into listings far more often than values. Longer keys that an older release accepted can still be
 * read, renamed and deleted.
 */
export const CREATED_KEY_BYTES_MAX = 64 * 1024;

/**
 * The overhead of a record beyond its key and value: its header, its index entries and its share of the
 * fragmentation. From 100,000 keys on, the estimate is within 10% of the memory that the process uses.
 */
export const RECORD_BYTES = 112;

/** `RECORD_BYTES` before version 3, when records were stored in the JavaScript heap. */
export const OLDER_RECORD_BYTES = 240;

/** The maximum pattern length of `KEYS` and `SCAN`. Each key can cost pattern length times key length. */
export const PATTERN_BYTES_MAX = 4096;

/**
 * The maximum number of characters examined to match one key against a `KEYS` or `SCAN` pattern, or all keys
 * for `KEYS` in a transaction (about 10 ms). Only a long key with a repetitive pattern needs this many.
 * Exceeding the limit returns `ERR`.
 */
export const MATCH_STEPS_MAX = 4 * 1024 * 1024;

/** This many matching steps count as one unit of work. */
export const MATCH_STEPS = 512;

/**
 * After this many matching steps, `SCAN` returns a cursor and `KEYS` yields. They take 2 ms, plus the time to
 * finish one long key.
 */
export const MATCH_SLICE_STEPS = 512 * 1024;

/**
 * Each byte of a pattern counts as this many steps, because parsing a class costs as much as matching several
 * characters.
 */
export const PATTERN_BYTE_STEPS = 16;

/** Most keys on one page of a listing: a page is one reply, made in one turn of the event loop. */
export const LIST_KEYS_MAX = 10_000;

/** A page of a listing ends once its keys and values exceed this size, which bounds the reply's memory. */
export const LIST_BYTES_MAX = 4 * 1024 * 1024;

/**
 * The value bytes that one `/v1/txn` transaction may read: two of the longest values. Its reply is built in
 * one turn.
 */
export const TXN_REPLY_BYTES_MAX = 16 * 1024 * 1024;

/**
 * The maximum number of open views. Each may keep a copy of every record that changes while it is open, so
 * this limit guards against leaked views. A snapshot and a few lagging peers need far fewer.
 */
export const VIEWS_OPEN_MAX = 16;

/**
 * The maximum number of keys in a command, or in a whole transaction: two for each of its commands. A command
 * with more keys returns `ERR` and has no effect.
 */
export const COMMAND_KEYS_MAX = 2_097_152;

/** `COMMAND_KEYS_MAX` and `TRANSACTION_COMMANDS_MAX` for clients until the cluster has version 4. */
export const VERSION_3_COMMAND_KEYS_MAX = 32_768;

/** `COMMAND_KEYS_MAX` until the cluster has agreed on version 3. */
export const OLDER_COMMAND_KEYS_MAX = 3_000;

/** The key limit of version 3 for commands that are already in the log, whichever replica accepted them. */
export const LOGGED_KEYS_MAX = 262_144;

/** `LOGGED_KEYS_MAX` before version 3, and the limit for the commands of a transaction. */
export const OLDER_LOGGED_KEYS_MAX = 10_000;

/** A larger write passes through the log in pieces. A value of 1 MiB with its key still travels whole. */
export const WHOLE_REQUEST_BYTES_MAX = 1280 * 1024;

/** The memory of a decoded argument beyond its bytes: the header of its string, and its array slots. */
export const DECODED_ARGUMENT_BYTES = 40;

/** The pieces of a large request are dropped when the log has advanced this long without a further one. */
export const UPLOAD_IDLE_MS_MAX = 15_000;

/** The number of records kept for closed views that are freed in one turn, in a fraction of a millisecond. */
export const RECLAIMED_PER_TURN = 500;

/** A command with more keys processes them in key order, which is three times as fast in the index. */
export const KEYS_UNSORTED_MAX = 256;

/** The maximum number of commands in a transaction. A further command gets `ERR`, and `EXEC` fails. */
export const TRANSACTION_COMMANDS_MAX = 1_048_576;

/**
 * The work (`WorkMeter`) that every transaction is allowed regardless of its size: 0.1 to 0.4 s. A
 * transaction that exceeds its allowance is rolled back.
 */
export const TRANSACTION_WORK_MIN = 64_000;

/** Scripts add this to the allowance, so a transaction can continue after a script used its whole budget. */
export const WORK_OF_SCRIPTS = 32_000;

/**
 * Each argument adds this to the allowance, so that the limit stops expensive commands long before it stops a
 * large number of ordinary ones.
 */
export const WORK_OF_ARGUMENT = 4;

/**
 * The upper bound of the allowance. A transaction is applied without a pause, and a leader is replaced when
 * it has been silent for about as long as this work takes.
 */
export const TRANSACTION_WORK_MAX = 200_000;

/** The limit of versions 2 and 3, which skip the remaining commands when it is reached. */
export const OLDER_TRANSACTION_WORK_MAX = 16_000;

/** Version 3 adds this to the allowance for each key. */
export const OLDER_WORK_OF_KEY = 2;

/** Copying this many bytes of a value counts as one unit of work. */
export const COPIED_BYTES = 8192;

/** Hashing or parsing this many bytes, one at a time, counts as one unit of work. */
export const SCANNED_BYTES = 1024;

/**
 * The most elements that a command such as `SRANDMEMBER` picks at random, which takes a few tenths of a
 * second. Exceeding the limit returns `ERR`.
 */
export const RANDOM_ELEMENTS_MAX = 1_000_000;

/**
 * The maximum total size of the sources of `BITOP`: four of the longest values, about 20 ms. Exceeding the
 * limit returns `ERR`.
 */
export const COMBINED_BYTES_MAX = 4 * STRING_BYTES_MAX;

/** The most keys that `PFCOUNT` or `PFMERGE` reads (about 20 ms). Exceeding the limit returns `ERR`. */
export const MERGED_COUNTERS_MAX = 512;

/** The most list elements that a command finds or pops (up to 20 ms). Exceeding the limit returns `ERR`. */
export const LIST_ELEMENTS_MAX = 262_144;

/** The most elements that `SORT` sorts, in the JavaScript heap. Exceeding the limit returns `ERR`. */
export const SORT_ELEMENTS_MAX = 65_536;

/**
 * The most results of a geo search, which sorts them in the JavaScript heap. Exceeding the limit returns
 * `ERR`.
 */
export const PLACES_FOUND_MAX = 131_072;

/**
 * The maximum size of the elements in a reply, plus one element of any length. Exceeding the limit returns
 * `ERR`.
 */
export const REPLY_BYTES_MAX = 64 * 1024 * 1024;

/** The cost of one step of a long command (see `COST` in `long-work.ts`): 1 to 2 ms. */
export const STEP_COST = 4096;

/**
 * The maximum cost of a command that runs without yielding, as in a transaction (about 0.1 s). Exceeding the
 * limit returns `ERR`.
 */
export const COST_AT_ONCE_MAX = 524_288;

/**
 * The maximum cost of a write in steps (0.5 to 1.5 s). It blocks the log, which must resume before clients
 * time out.
 */
export const WRITE_COST_MAX = 2_097_152;

/** The maximum cost of a read in steps (a few seconds). Only its own client waits for it. */
export const READ_COST_MAX = 16_777_216;

/**
 * The most elements in a `DUMP` payload, chosen so that `RESTORE` stays within its cost limit. Exceeding the
 * limit returns `ERR`.
 */
export const DUMP_ROWS_MAX = 120_000;

/**
 * The most byte pairs that `LCS` compares, as in Redis. They take about a second, and one bit of memory each.
 * Exceeding the limit returns `ERR`.
 */
export const COMPARED_PAIRS_MAX = 2 ** 27;

/**
 * The memory for copies of pages that changed during reads in steps. Above it, the oldest read gets `ERR`.
 */
export const KEPT_PAGE_BYTES_MAX = 256 * 1024 * 1024;

/** The most stream entries that a command reads (about 20 ms). Exceeding the limit returns `ERR`. */
export const STREAM_ENTRIES_READ_MAX = 32_768;

/**
 * The most entries that a command delivers to a consumer of a group. Reading them takes 40 ms, and claiming
 * them up to 0.1 s. The next command gets the rest.
 */
export const STREAM_ENTRIES_DELIVERED_MAX = 2_000;

/** The most keys that one `SCAN` visits, in a few milliseconds. `COUNT` is only a hint, as in Redis. */
export const SCAN_KEYS_MAX = 10_000;

/** `KEYS` yields after visiting this many keys, and then continues with the same point-in-time state. */
export const KEYS_SLICE = 4096;

/** `KEYS` cannot yield in a transaction. With more keys than this, it returns `ERR` and suggests `SCAN`. */
export const KEYS_IN_TRANSACTION_MAX = 50_000;

/** The maximum size of the names in a `KEYS` reply. Above it, `KEYS` returns `ERR` and suggests `SCAN`. */
export const KEYS_BYTES_MAX = 64 * 1024 * 1024;

/** The work of copying the longest possible string. */
export const COPY_WORK_MAX = STRING_BYTES_MAX / COPIED_BYTES;
