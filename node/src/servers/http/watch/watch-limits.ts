/** The limits of the watch server, each with its reason. */

/**
 * The unsent bytes of one connection, beyond which changes wait in the hub. A fast link sends this much in a
 * millisecond.
 */
export const UNSENT_BYTES_MAX = 256 * 1024;

/**
 * The unsent bytes of all connections together. One large value for many watchers must not exhaust the
 * memory.
 */
export const UNSENT_BYTES_ALL_MAX = 128 * 1024 * 1024;

/**
 * How many writes all connections together may make immediately within `BATCH_MS`. That is a thousand per
 * second, or about 1% of a processor. Beyond this, output is batched for `BATCH_MS`, so that many changes of
 * a watch share one write.
 */
export const IMMEDIATE_WRITES_MAX = 200;
export const BATCH_MS = 200;

/** The writes in one turn of the event loop, which take about a millisecond. */
export const WRITES_PER_TURN = 100;

/** How long a connection may be silent: shorter than the 30 s after which some proxies drop one. */
export const HEARTBEAT_MS = 10_000;

/** A connection is closed if it makes no progress for this many heartbeats. */
export const STALLED_HEARTBEATS_MAX = 3;

/** How long a closing connection has to read its remaining output before it is destroyed. */
export const CLOSE_TIMEOUT_MS = 2_000;

/** How long a browser waits before it reconnects. This is well within what the history retains. */
export const RETRY_MS = 500;

/** The reconnection delay after this replica has refused the watch. An election takes about this long. */
export const NOT_READY_RETRY_MS = 1_000;

/** The messages read from one client in one turn of the event loop. They take a millisecond or two. */
export const MESSAGES_PER_TURN_MAX = 100;

/** Each watch keeps its key or prefix in memory. A longer key can be watched through a prefix. */
export const WATCHED_KEY_BYTES_MAX = 64 * 1024;

/** The longest message of a client: a key with each byte escaped as `\u00XX`, and the rest. */
export const CLIENT_MESSAGE_BYTES_MAX = 6 * WATCHED_KEY_BYTES_MAX + 4 * 1024;
