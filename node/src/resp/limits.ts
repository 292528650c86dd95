/** The limits of the Redis server, each with its reason. */

const KIB = 1024;
const MIB = 1024 * KIB;

/** One key, value or argument. Redis allows 512 MiB; here each passes through the log of every replica, and is held several times. */
export const BULK_BYTES_MAX = 8 * MIB;

/** One request with its framing, and one transaction: what fits in an entry of the log. */
export const REQUEST_BYTES_MAX = 16 * MIB;

/** Arguments of one request; Redis's own limit. */
export const ARGUMENTS_MAX = 1024 * KIB;

/**
 * What a request may announce. Between the limits above and these the parser skips the request, and the client gets an error that names
 * the limit. Beyond them the stream can't be trusted: a protocol error, as in Redis (`proto-max-bulk-len`, and its largest count).
 */
export const ANNOUNCED_BULK_BYTES_MAX = 512 * MIB;
export const ANNOUNCED_ARGUMENTS_MAX = 2_147_483_647;

/** Bytes of one request that the parser skips; Redis's own limit (`client-query-buffer-limit`). */
export const SKIPPED_BYTES_MAX = 1024 * MIB;

/** A line: an inline command, or the count before an array or a bulk string. Redis's own limit. */
export const LINE_BYTES_MAX = 64 * KIB;

/** Requests of one connection that wait for replies: a pipeline that is long enough to hide a disk and two network hops. */
export const OUTSTANDING_REQUESTS_MAX = 1024;

/** Bytes of those requests that are at the replica: several connections at this limit fit in its queue. */
export const OUTSTANDING_BYTES_MAX = 4 * MIB;

/** Each argument counts as so many bytes more: 4 MiB of short members would take longer to apply than a write may wait. */
export const OUTSTANDING_ARGUMENT_BYTES = 128;

/** Replies that the socket has not sent yet. Beyond this, no more are encoded, and no requests are read from a client that reads as it writes. */
export const UNSENT_BYTES_MAX = MIB;

/** Replies of one connection that are known or expected: eight of the longest values. Later requests of its pipeline wait. */
export const REPLIES_AHEAD_BYTES_MAX = 64 * MIB;

/** Reads of a new connection that run at the same time, before the server knows how long their replies are. */
export const FIRST_READS_MAX = 8;

/**
 * A client that reads nothing for so long may be writing its whole pipeline first: its requests are served, and the replies kept. In this
 * time a network of 100 Mbit/s transfers `UNSENT_BYTES_MAX`.
 */
export const READING_PAUSE_MS = 100;

/**
 * Replies that are kept for such a client. Beyond this, its further requests wait. Redis has no limit (`client-output-buffer-limit normal`)
 * and may run out of memory.
 */
export const UNREAD_BYTES_MAX = 256 * MIB;

/** At `UNREAD_BYTES_MAX` a client that reads nothing for so long is disconnected: one that reads 0.3 MiB/s gets the longest value in time. */
export const UNREAD_MS_MAX = 30_000;

/**
 * Memory of the clients of all Redis ports: unfinished requests, queued transactions, unread replies. Beyond this, the client that uses
 * most is disconnected, as with Redis's `maxmemory-clients`.
 */
export const CLIENTS_BYTES_MAX = 512 * MIB;

/** A request with more bytes is large: only `LARGE_REQUESTS_MAX` of these arrive or execute at a time. */
export const LARGE_REQUEST_BYTES = MIB;

/** Large requests at a time. The others wait unread, so that these get their replies in time. */
export const LARGE_REQUESTS_MAX = 4;

/** While others wait, a client whose large request takes longer to arrive is disconnected: 16 MiB in this time are 0.5 MiB/s. */
export const LARGE_REQUEST_MS_MAX = 30_000;

/** Bytes that are read from one connection before the others have their turn: the system would deliver 2 MiB at a time. */
export const TURN_BYTES_MAX = 256 * KIB;

/** Time in one turn for requests of one connection that the server answers itself; then other connections have their turn. */
export const LOCAL_REPLIES_MS_MAX = 5;

/** Time in one turn for queueing commands of transactions, of all connections together; then other requests have their turn. */
export const QUEUEING_MS_MAX = 5;

/** What a queued command holds beside its own bytes: the headers of its arguments, their array, its place in the queue. */
export const QUEUED_COMMAND_BYTES = 256;

/** Time in one turn for sending replies; then the replica has its turn. */
export const SENDING_MS_MAX = 10;

/** A longer array is encoded in parts, as the socket takes them. */
export const WHOLE_REPLY_BYTES_MAX = 256 * KIB;

/** Replies of reads in steps that are made at a time, each of up to `REPLY_BYTES_MAX`. */
export const LONG_REPLIES_MADE_MAX = 4;

/** One reply: it is held in memory until it is sent. */
export const REPLY_BYTES_MAX = 64 * MIB;

/** Connections of one port; Redis's own default. */
export const CLIENTS_MAX = 10_000;

/** Arguments of a request before the client has given a password; Redis's own limit. */
export const UNAUTHENTICATED_ARGUMENTS_MAX = 10;

/** One argument before the client has given a password; Redis's own limit. */
export const UNAUTHENTICATED_BULK_BYTES_MAX = 16 * KIB;

/** The time that a client has to give its password: enough for a slow network, and too short to occupy connections with. */
export const UNAUTHENTICATED_MS_MAX = 10_000;

/** Connections of one port without a password: four times the backlog of the port. For one more the oldest is closed. */
export const UNAUTHENTICATED_MAX = 2_048;

/** The name of a client or of its library: enough to recognise it in a list. */
export const CLIENT_NAME_BYTES_MAX = 256;

/** How long an idle connection stays open when the replica shuts down: a request that is on its way arrives in this time. */
export const LINGER_MS = 100;

/** The same for a connection with a request within this time: its client will probably send another. */
export const ACTIVE_LINGER_MS = 1_000;

/** How long the last replies wait for requests that were sent together with the first refused one: a busy machine delivers them apart. */
export const LAST_REPLIES_DELAY_MS = 20;

/** How long a client may go on sending after a protocol error: it reads the error only after that. */
export const DISCARDED_INPUT_MS_MAX = 5_000;

/** How long the server waits for the last replies when it closes: longer than an election. */
export const CLOSE_TIMEOUT_MS = 5_000;

/** The age of the replica's status when it decides about `MOVED`: to make a new one costs more than a small command. */
export const STATUS_AGE_MS_MAX = 10;

/** Requests that a connection takes so soon after a full replica has room again have waited for that. */
export const RESUMED_MS_MAX = 20;
