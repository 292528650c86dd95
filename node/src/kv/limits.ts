/** The limits of the state machine. A command that exceeds one gets an error that names the limit. */

/**
 * The maximum length of a value before version 4, when it travels in one log entry and one frame and delays
 * everything after it: 8 MiB takes about 0.1 s of disk and network time.
 */
export const STRING_BYTES_MAX = 8 * 1024 * 1024;

/**
 * The maximum length of a string that is written or read as a whole. Twice as much would exceed the
 * longest string of V8.
 */
export const LONG_STRING_BYTES_MAX = 256 * 1024 * 1024;

/** The length to which a string in pieces can be extended, as in Redis. It holds 2^32 bits. */
export const EXTENDED_STRING_BYTES_MAX = 512 * 1024 * 1024;

/** The maximum size of a stream entry: that of a request. It is read as one string. */
export const STREAM_ENTRY_BYTES_MAX = 384 * 1024 * 1024;

/** Redis's default for `stream-node-max-bytes`. */
export const STREAM_BLOCK_BYTES_MAX = 4096;

/**
 * The maximum length of a new key. Unlike a value, a key is always handled as a whole: it is hashed and copied
 * without a pause, stays in memory, and is part of each watch event, notification and listing. Longer keys
 * that an older release accepted can still be read, renamed and deleted.
 */
export const CREATED_KEY_BYTES_MAX = 1024 * 1024;

/**
 * The overhead of a record beyond its key and value: its header, its index entries, an expiry time and its
 * share of the fragmentation. A key without an expiry time takes about 30 bytes less. It counts the same,
 * because `EXPIRE` is accepted over the quota, and so must find its memory reserved.
 */
export const RECORD_BYTES = 112;

/**
 * The maximum length of a glob pattern. It is compiled without a pause, which takes a few milliseconds and up
 * to 20 MiB at this length: see `globBytes`.
 */
export const PATTERN_BYTES_MAX = 64 * 1024;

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

/**
 * The maximum number of keys on one page of a listing. A page is one reply, built in one event loop
 * iteration.
 */
export const LIST_KEYS_MAX = 10_000;

/** A page of a listing ends once its keys and values exceed this size, which bounds the reply's memory. */
export const LIST_BYTES_MAX = 4 * 1024 * 1024;

/**
 * JSON carries a longer value as base64. Escaping can make a string six times as long, so the largest values
 * would exceed the maximum string length of V8.
 */
export const JSON_TEXT_BYTES_MAX = 8 * 1024 * 1024;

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

/** The arguments that a request may have on every replica, however little memory it has. */
export const OLDER_ARGUMENTS_MAX = 1_048_576;

/** A larger write passes through the log in pieces. A value of 1 MiB with its key still travels whole. */
export const WHOLE_REQUEST_BYTES_MAX = 1280 * 1024;

/** The memory of a decoded argument beyond its bytes: the header of its string, and its array slots. */
export const DECODED_ARGUMENT_BYTES = 40;

/**
 * The pieces of a large request are dropped if no further piece arrives for this long, measured in log time.
 */
export const UPLOAD_IDLE_MS_MAX = 15_000;

/** The number of records kept for closed views that are freed in one turn, in a fraction of a millisecond. */
export const RECLAIMED_PER_TURN = 500;

/** A command with more keys processes them in key order, which is three times as fast in the index. */
export const KEYS_UNSORTED_MAX = 256;

/** The maximum number of commands in a transaction. A further command gets `ERR`, and `EXEC` fails. */
export const TRANSACTION_COMMANDS_MAX = 1_048_576;

/** The cluster setting that limits the work of one script, transaction or command. Its unit is the step. */
export const WORK_BUDGET_SETTING = 'work-budget';

/** The default allows 2,000,000 simple calls in a script. A runaway script blocks the log for that long. */
export const WORK_BUDGET_DEFAULT = 4_000_000_000;

/** The lowest budget allows several hundred calls, and any command that needs only one `STEP_COST`. */
export const WORK_BUDGET_MIN = 1_000_000;

/** The highest budget takes hours. Sums of steps remain exact. */
export const WORK_BUDGET_MAX = 1_000_000_000_000;

/**
 * Each argument of a transaction adds this much work to its budget, so that the budget stops expensive
 * commands but never a large number of ordinary ones.
 */
export const WORK_OF_ARGUMENT = 4;

/** One unit of `WorkMeter` takes as long as this many steps of a script. */
export const STEPS_PER_WORK = 500;

/** Copying this many bytes of a value counts as one unit of work. */
export const COPIED_BYTES = 8192;

/** The typical size of a page of elements. */
export const COPIED_PAGE_BYTES = 2048;

/** Hashing or parsing this many bytes, one at a time, counts as one unit of work. */
export const SCANNED_BYTES = 1024;

/** The maximum size of the elements in a reply before version 4, and in a delivery to a consumer. */
export const REPLY_BYTES_MAX = 64 * 1024 * 1024;

/** The cost of one step of a long command (see `COST` in `long-work.ts`): 1 to 2 ms. */
export const STEP_COST = 4096;

/**
 * The most byte pairs that `LCS` compares, as in Redis. They take about a second, and one bit of memory each.
 * Exceeding the limit returns `ERR`.
 */
export const COMPARED_PAIRS_MAX = 2 ** 27;

/**
 * The memory for copies of pages that changed during reads in steps. Above it, the oldest read gets `ERR`.
 */
export const KEPT_PAGE_BYTES_MAX = 256 * 1024 * 1024;

/** The most streams that one `XREADGROUP` names. It may create a consumer in each, without a pause. */
export const GROUP_READ_STREAMS_MAX = 2_000;

/** The most keys that one `SCAN` visits, in a few milliseconds. `COUNT` is only a hint, as in Redis. */
export const SCAN_KEYS_MAX = 10_000;

/** `KEYS` yields after visiting this many keys, and then continues with the same point-in-time state. */
export const KEYS_SLICE = 4096;

/** The work of copying the longest possible string. */
export const COPY_WORK_MAX = STRING_BYTES_MAX / COPIED_BYTES;

/** A flush creates empty indexes, and the undo journal of a script keeps the previous ones. */
export const FLUSH_OVERHEAD_BYTES = 128 * 1024;

/** The number of databases is a setting. Each one with keys takes 90 KB that the data size does not count. */
export const DATABASES_SETTING = 'databases';
export const DATABASES_DEFAULT = 16;
export const DATABASES_MAX = 1024;

/** The dialect of a search query that has no `DIALECT` option. */
export const DIALECT_SETTING = 'search-default-dialect';

/**
 * The number of expired keys that one batch deletes on every replica, which equals the work limit for its
 * commands. The next batches follow immediately and delete the remaining keys, which commands already treat
 * as absent.
 */
export const EXPIRE_KEYS_MAX = 2_500;

/** Prefetching gains nothing with fewer keys, because their index stays in the processor's cache. */
export const PREFETCH_KEYS_MIN = 20_000;

/** Visiting this many deliveries of pops counts as one unit of work. */
export const DELIVERIES_PER_WORK = 8;

/** Pushing this many elements onto a list counts as one unit of work, besides copying them. */
export const PUSHES_PER_WORK = 4;
