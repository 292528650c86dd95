/** The limits of the replica's end of the links of gateways. */

const KIB = 1024;
const MIB = 1024 * KIB;

/** The most input credit of one stream. With a round trip of 1 ms, it allows 1 GiB/s. */
export const WINDOW_BYTES_MAX = MIB;

/** A stream that has not needed its additional credit for this long is asked to release it. */
export const RECLAIM_INTERVAL_MS = 1_000;

/** A link takes no output from its streams while this much is unsent. */
export const LINK_UNSENT_BYTES_MAX = 256 * KIB;

/** However little memory clients have, the links may buffer a few of the longest frames. */
export const LINK_BUFFERS_BYTES_MIN = 8 * MIB;

/** No valid `PXKV.LINK` request is longer. */
export const LINK_REQUEST_BYTES_MAX = 512;

/**
 * At this share of its clients, a replica asks gateways to use the others, so that it can still be reached.
 */
export const NEARLY_FULL_SHARE = 0.95;

/** A replica that has not been up to date for this long has missed several heartbeats, or lags. */
export const FIT_AGE_MS_MAX = 500;

/** A slowed gateway reports every 5 s. It stays in the status for this long, which covers a lost report. */
export const SLOWED_REPORT_MS = 15_000;

/** The status names at most this many slowed gateways, so that it stays short. */
export const SLOWED_GATEWAYS_MAX = 32;

/**
 * The blocked clients of a gateway that is silent for longer take no elements, which could return only when the
 * gateway expires.
 */
export const WAITS_SILENCE_MS_MAX = 1_000;
