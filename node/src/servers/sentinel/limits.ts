/** The limits and intervals of the Sentinel port. */

/** Most clients keep one connection to each Sentinel. */
export const CONNECTIONS_MAX = 4_096;
/** The port may have no password, so it gets only this share of the connections of all client ports. */
export const CONNECTIONS_SHARE = 0.25;
/** The longest useful request is a `HELLO` with a password and a client name. */
export const REQUEST_BYTES_MAX = 8 * 1024;
/** A connection yields to other work after this many requests. */
export const REQUESTS_PER_TURN = 32;
/** A connection is not read while this many bytes of its replies are unsent. */
export const SOCKET_BUFFER_BYTES = 4 * 1024;
/** A subscriber with more unsent bytes is disconnected. */
export const UNSENT_BYTES_MAX = 64 * 1024;
/** The channels and patterns of one connection together. */
export const SUBSCRIPTIONS_MAX = 64;
export const CHANNEL_BYTES_MAX = 64;

/** A replica is down after it has been unhealthy this long, so a short interruption moves no client. */
export const DOWN_AFTER_MS = 1_000;
/**
 * An election can have two winners within milliseconds. For this long after naming a leader, a Sentinel
 * follows a change of leader, so that all Sentinels settle on the same replica.
 */
export const SETTLE_MS = 1_000;
export const REVIEW_INTERVAL_MS = 100;
/**
 * This is longer than the 2 s that ioredis 5 waits at most between two attempts to reconnect. The manual asks
 * for the same limit with ioredis 6.
 */
export const FAILOVER_DETECTOR_DELAY_MS = 3_000;
