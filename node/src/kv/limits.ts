/** The bounds of the state machine. Commands answer with an error that names the limit when one is passed. */

/**
 * Longest string value. Redis allows 512 MB; here a value travels inside one log entry and one frame, and
 * stops everything behind it for as long as that takes: 8 MiB is about 0.1 s of disk and wire.
 */
export const STRING_BYTES_MAX = 8 * 1024 * 1024;

/**
 * A key that a command creates; the HTTP API has the same limit. Keys are compared, matched with patterns and copied into listings far more
 * often than values. An older release took longer keys: they can be read, renamed and deleted.
 */
export const CREATED_KEY_BYTES_MAX = 64 * 1024;

/**
 * What a record takes beside its key and value: its numbers, its places in the indexes, its share of the gaps. From 100,000 keys on it is within a
 * tenth of what the process takes.
 */
export const RECORD_BYTES = 112;

/** The same below version 3, in which records lay in the JavaScript heap. */
export const OLDER_RECORD_BYTES = 240;

/** Longest pattern of `KEYS` and `SCAN`: a match costs at most pattern times key, and keys are many. */
export const PATTERN_BYTES_MAX = 4096;

/**
 * Characters looked at to match one key with the pattern of `KEYS` or `SCAN`, and all keys of a `KEYS` in a transaction: about
 * 10 ms. A long key takes so many only with a pattern that repeats what it does. Over it: `ERR`.
 */
export const MATCH_STEPS_MAX = 4 * 1024 * 1024;

/** So many of them count as one unit of work. */
export const MATCH_STEPS = 512;

/** After so many of them a `SCAN` ends with a cursor, and `KEYS` lets others run: two milliseconds, or one long key more. */
export const MATCH_SLICE_STEPS = 512 * 1024;

/** To read a class of a pattern costs as much as to match some characters: each byte of a pattern counts as so many steps. */
export const PATTERN_BYTE_STEPS = 16;

/** Most keys on one page of a listing: a page is one reply, made in one turn of the event loop. */
export const LIST_KEYS_MAX = 10_000;

/** A page of a listing ends when its keys and values pass this, so that a reply stays within memory. */
export const LIST_BYTES_MAX = 4 * 1024 * 1024;

/** Values that one transaction of `/v1/txn` reads: its reply is made in one turn. Two of the longest. */
export const TXN_REPLY_BYTES_MAX = 16 * 1024 * 1024;

/**
 * Views open at once. Each may keep a copy of every record that changes under it, so this is a guard
 * against views that nobody closes; a snapshot and a few lagging peers need far fewer.
 */
export const VIEWS_OPEN_MAX = 16;

/**
 * Keys that a client's command may name, and all commands of a transaction together: `xargs` puts up to 30,000 short ones into one command. A
 * command of the log is applied in one piece, because everybody must see all of it or nothing. To delete a key of a million took 8 to 12 µs
 * of a busy processor, so this many take up to 0.4 s: less than the 0.6 s after which a leader is missed. Over it: `ERR`, nothing is done.
 */
export const COMMAND_KEYS_MAX = 32_768;

/** The same until the cluster has agreed on version 3. */
export const OLDER_COMMAND_KEYS_MAX = 3_000;

/**
 * The same bound for what is in the log already, since all replicas must apply alike whichever of them let it in. It has room for a later
 * release that works faster.
 */
export const LOGGED_KEYS_MAX = 262_144;

/** The same below version 3, and for the commands of a transaction. */
export const OLDER_LOGGED_KEYS_MAX = 10_000;

/** The number of records kept for closed views that are freed in one turn, in a fraction of a millisecond. */
export const RECLAIMED_PER_TURN = 500;

/** A command with more keys takes them in key order, which the ordered index serves three times as fast. */
export const KEYS_UNSORTED_MAX = 256;

/** Commands of a transaction, which is applied in one piece, too. Over it: `ERR`, and `EXEC` fails. */
export const TRANSACTION_COMMANDS_MAX = COMMAND_KEYS_MAX;

/** The work (`WorkMeter`) that any transaction may do, whatever its size: 0.1 to 0.4 s. One that needs more than it may do is rolled back. */
export const TRANSACTION_WORK_MIN = 64_000;

/** Scripts add this much, so that a transaction can go on after one that has used its whole budget. */
export const WORK_OF_SCRIPTS = 32_000;

/** Each argument adds this much, so that the limit stops costly commands long before it stops a large number of ordinary ones. */
export const WORK_OF_ARGUMENT = 4;

/** A transaction is applied without a pause, and a leader is replaced when it has been silent for about as long as this work takes. */
export const TRANSACTION_WORK_MAX = 200_000;

/** The limit of versions 2 and 3, which skip the remaining commands when it is reached. */
export const OLDER_TRANSACTION_WORK_MAX = 16_000;

/** Version 3 adds this much for each key. */
export const OLDER_WORK_OF_KEY = 2;

/** Copying so many bytes of a value counts as one unit of work. */
export const COPIED_BYTES = 8192;

/** Elements that one command chooses by chance, such as `SRANDMEMBER` with a count: some tenths of a second. Over it: `ERR`. */
export const RANDOM_ELEMENTS_MAX = 1_000_000;

/** Bytes that `BITOP` joins, all sources together: four of the longest values, some 20 ms. Over it: `ERR`. */
export const COMBINED_BYTES_MAX = 4 * STRING_BYTES_MAX;

/** Keys that `PFCOUNT` and `PFMERGE` read at a time: about 20 ms. Over it: `ERR`. */
export const MERGED_COUNTERS_MAX = 512;

/** Elements of a list that one command finds or takes: up to 20 ms. Over it: `ERR`. */
export const LIST_ELEMENTS_MAX = 262_144;

/** Elements that `SORT` sorts, which it does in the JavaScript heap. Over it: `ERR`. */
export const SORT_ELEMENTS_MAX = 65_536;

/** Places that a search finds: they are sorted in the JavaScript heap. Over it: `ERR`. */
export const PLACES_FOUND_MAX = 131_072;

/** What the elements in one reply may take, beside an element of any length. Over it: `ERR`. */
export const REPLY_BYTES_MAX = 64 * 1024 * 1024;

/** What a step of a long command costs (`COST` of `long-work.ts`): one or two milliseconds. */
export const STEP_COST = 4096;

/** What a command may cost that is done at once, as in a transaction: about 0.1 s. Over it: `ERR`. */
export const COST_AT_ONCE_MAX = 524_288;

/** The same for a write in steps. The log waits behind it, and must go on before clients give up: 0.5 to 1.5 s. */
export const WRITE_COST_MAX = 2_097_152;

/** The same for a read in steps, which only its own client waits for: some seconds. */
export const READ_COST_MAX = 16_777_216;

/** Elements in a payload of `DUMP`: `RESTORE` builds so many within that cost. Over it: `ERR`. */
export const DUMP_ROWS_MAX = 120_000;

/** Pairs of bytes that `LCS` compares, as in Redis: about a second, and a bit of memory for each. Over it: `ERR`. */
export const COMPARED_PAIRS_MAX = 2 ** 27;

/** Copies of pages that have changed under reads in steps. Over it: `ERR` for the oldest of them. */
export const KEPT_PAGE_BYTES_MAX = 256 * 1024 * 1024;

/** Entries of streams that one command reads: about 20 ms. Over it: `ERR`. */
export const STREAM_ENTRIES_READ_MAX = 32_768;

/** Entries that one command hands to a consumer of a group: 40 ms to read them, up to 0.1 s to claim them. The next command gets the rest. */
export const STREAM_ENTRIES_DELIVERED_MAX = 2_000;

/** Keys that one `SCAN` visits, whatever its `COUNT` says: a hint, as in Redis. It takes some milliseconds. */
export const SCAN_KEYS_MAX = 10_000;

/** Keys that `KEYS` visits before it lets others run; behind it the rest follows, from the same moment's state. */
export const KEYS_SLICE = 4096;

/** `KEYS` inside of a transaction can't let others run. Over it: `ERR`, use `SCAN`. */
export const KEYS_IN_TRANSACTION_MAX = 50_000;

/** Names that `KEYS` answers with, in bytes. Over it: `ERR`, use `SCAN`. */
export const KEYS_BYTES_MAX = 64 * 1024 * 1024;

/** The work of copying the longest possible string. */
export const COPY_WORK_MAX = STRING_BYTES_MAX / COPIED_BYTES;
