/** The limits of the Redis server, each with its reason. */

const KIB = 1024;
const MIB = 1024 * KIB;

/**
 * The sizes that a request may announce. If a request exceeds `RequestLimits` but not these, the parser
 * skips it and the client gets an error that names the limit. Beyond these limits the stream cannot be
 * trusted, which is a protocol error, as in Redis (`proto-max-bulk-len`, and its largest count).
 */
export const ANNOUNCED_BULK_BYTES_MAX = 512 * MIB;
export const ANNOUNCED_ARGUMENTS_MAX = 2_147_483_647;

/** Bytes of one request that the parser skips; Redis's own limit (`client-query-buffer-limit`). */
export const SKIPPED_BYTES_MAX = 1024 * MIB;

/** A line: an inline command, or the count before an array or a bulk string. Redis's own limit. */
export const LINE_BYTES_MAX = 64 * KIB;

/**
 * The outstanding requests of one connection. A pipeline of this depth hides the latency of a disk sync and
 * two network hops.
 */
export const OUTSTANDING_REQUESTS_MAX = 1024;

/** The bytes of one connection's requests in flight. The replica's queue holds several times this amount. */
export const OUTSTANDING_BYTES_MAX = 4 * MIB;

/** The limit for concurrent reads of a new connection, until the server knows how long its replies are. */
export const FIRST_READS_MAX = 8;

/** A request above this size reserves its memory before it is read. */
export const LARGE_REQUEST_BYTES = MIB;

/** The memory overhead of a queued command: the headers of its arguments, their array, and its queue slot. */
export const QUEUED_COMMAND_BYTES = 256;

/** A longer reply is encoded in pieces, as the socket takes them. */
export const WHOLE_REPLY_BYTES_MAX = 64 * KIB;

/** The most text of a long reply that is encoded at a time. With short elements it takes about 3 ms. */
export const STREAMED_BYTES_MAX = 256 * KIB;

/** Connections of one port; Redis's own default. */
export const CLIENTS_MAX = 10_000;

/**
 * Redis's error for a client beyond the limit. A TLS port closes such a connection without it, as Redis does,
 * before the handshake.
 */
export const TOO_MANY_CLIENTS = '-ERR max number of clients reached\r\n';

/**
 * A replica sends its part of CLIENT LIST in pages of about this size, because heartbeats share the
 * connection. Formatting a page takes a few milliseconds.
 */
export const CLIENT_PAGE_BYTES = 256 * KIB;

/** After this time, CLIENT LIST asks a slow replica for no further page. */
export const CLIENT_PAGES_MS_MAX = 3_000;

/** A query to another replica names at most this many clients. For more, its whole list is fetched. */
export const QUERIED_IDS_MAX = 100;

/** No address or user name of a client is longer, so a longer filter is not sent to other replicas. */
export const QUERIED_FILTER_BYTES_MAX = 64 * KIB;

/** Arguments of a request before the client has given a password; Redis's own limit. */
export const UNAUTHENTICATED_ARGUMENTS_MAX = 10;

/** One argument before the client has given a password; Redis's own limit. */
export const UNAUTHENTICATED_BULK_BYTES_MAX = 16 * KIB;

/**
 * The time that a client has to authenticate. It is long enough for a slow network, and too short for tying
 * up connections.
 */
export const UNAUTHENTICATED_MS_MAX = 10_000;

/** The unauthenticated connections of one port, four times its backlog. Beyond this, the oldest is closed. */
export const UNAUTHENTICATED_MAX = 2_048;

/** The name of a client or of its library: enough to recognise it in a list. */
export const CLIENT_NAME_BYTES_MAX = 256;

/** How often a server that is closing reviews its connections. */
export const CLOSE_SWEEP_MS = 25;

/** At a shutdown, a client that has been idle for this long is probably not in a series of requests. */
export const QUIET_MS = 100;

/** At a shutdown, a client that has not been idle within this time is not expected to become idle. */
export const AWAIT_QUIET_MS = 500;

/** At a shutdown, this is the time that a client has to complete a pipeline or a transaction. */
export const CLOSING_SERVICE_MS_MAX = 1_000;

/** Within this time, the clients of a replica that shuts down can see that their connections have ended. */
export const JOB_DELAY_MS = CLOSING_SERVICE_MS_MAX + 250;

/** The limit for overlapping delays. A Celery worker that reconnects waits 5 s for its pending job. */
export const JOB_DELAY_MS_MAX = 3_000;

/** A silent peer must leave idle clients the time to be disconnected before `AWAIT_QUIET_MS`. */
export const AWAIT_JOB_DELAY_MS = 300;

/** How long a silent client has to close its side after the last reply. A proxy forwards it meanwhile. */
export const HALF_CLOSED_MS = 500;

/**
 * How long a client may keep sending after a protocol error. It reads the error only when it has finished.
 */
export const DISCARDED_INPUT_MS_MAX = 5_000;

/** How long the server waits for the last replies when it closes: longer than an election. */
export const CLOSE_TIMEOUT_MS = 5_000;

/**
 * How old the cached replica status may be when deciding on `MOVED`. Building a new status costs more than a
 * small command.
 */
export const STATUS_AGE_MS_MAX = 10;

/**
 * A request that is taken within this time after a wait for admission is assumed to have waited too.
 */
export const RESUMED_MS_MAX = 20;
