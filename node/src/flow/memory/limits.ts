/** The limits of client memory and the timeouts of slow clients, each with its reason. */

const KIB = 1024;
const MIB = 1024 * KIB;

/** The memory of all clients if a server is given no other figure. */
export const CLIENTS_BYTES_DEFAULT = 512 * MIB;

/**
 * The limit for all small HTTP bodies that are arriving, and the same again for all large ones that are
 * arriving or being executed. A replica with little memory has a lower one.
 */
export const BODIES_BYTES_MAX = 256 * MIB;

/** An unfinished Redis request or transaction with more bytes may have to wait for memory. */
export const GROWING_BYTES_MIN = 64 * KIB;

/** How often slow clients are judged. It is half of the shortest timeout. */
export const TICK_MS = 50;

/** A longer time between two ticks counts only this much, because the process could not serve its clients. */
export const TICK_MS_MAX = 2 * TICK_MS;

/** A slow sender may keep its reservation for this long although other requests wait for it. */
export const SLOW_SENDER_MS_MAX = 30_000;

export interface TimeoutRule {
  readonly limitMs: number;
  /** The time begins again whenever the client has transferred this much. */
  readonly progressBytes?: number;
  /** Additional time at the start, in which TCP picks up speed. */
  readonly graceMs?: number;
}

export const TIMEOUTS = {
  /** A large Redis request is slow after this time. For the longest value this requires 8.5 MiB/s. */
  largeRequest: { limitMs: SLOW_SENDER_MS_MAX },
  /** A large HTTP body is slow below 1 MiB/s. */
  largeBody: { limitMs: 250, progressBytes: 256 * KIB, graceMs: 250 },
  /** The oldest growing request loses its turn if it is slower than this while others wait. */
  growth: { limitMs: 1_000, progressBytes: GROWING_BYTES_MIN },
  /** Every HTTP body must arrive at this rate, so that it cannot hold memory indefinitely. */
  bodyPart: { limitMs: 60_000, progressBytes: MIB },
  /**
   * A Redis client that reads nothing for this long may be writing its whole pipeline first, so its requests
   * are served and the replies are buffered. In this time a 100 Mbit/s network transfers 1 MiB.
   */
  readingPause: { limitMs: 100 },
  /** A Redis client that reads nothing for this long is disconnected if its replies are at a limit. */
  unreadReplies: { limitMs: 30_000 },
  /** The time to read one HTTP response, or one piece of a streamed one: a 4 MiB page at 70 KiB/s. */
  unreadResponse: { limitMs: 60_000 },
  /** While a request waits for its memory, a client that reads nothing for this long is disconnected. */
  stoppedReader: { limitMs: 1_000 },
  /**
   * The same for a client that has been seen reading. TCP reports a slow reader's progress only in bursts.
   */
  pausedReader: { limitMs: 10_000 },
  /** When unread replies have held up the log for this long, the client with the most is disconnected. */
  heldLog: { limitMs: 10_000 },
} as const satisfies Record<string, TimeoutRule>;

/** How a protocol shares its memory for large requests. See `Reservations`. */
export interface ReservationPolicy {
  readonly countMax: number;
  /** The share of the memory that forms the spare part. */
  readonly spareShare: number;
  /** A sender that misses this timeout is slow. */
  readonly pace: TimeoutRule;
}

/** Only a few large Redis requests are received or executed at a time, so that they are answered in time. */
export const LARGE_REQUESTS: ReservationPolicy = { countMax: 4, spareShare: 0, pace: TIMEOUTS.largeRequest };

/** HTTP bodies count as large from a much smaller size, so many must be able to arrive together. */
export const LARGE_BODIES: ReservationPolicy = {
  countMax: Infinity,
  spareShare: 1 / 4,
  pace: TIMEOUTS.largeBody,
};

/** The bounds of one connection. They are shares of the memory of all clients. */
export interface ConnectionBounds {
  /**
   * The reply bytes that the socket may buffer. Beyond this, no more replies are encoded, and no requests are
   * read from a client that reads while it writes.
   */
  readonly unsentBytes: number;
  /** The known and expected reply bytes. Later requests of the pipeline wait. */
  readonly aheadBytes: number;
  /**
   * The replies that are kept for a client that writes its whole pipeline first. Beyond this, its further
   * requests wait. Redis has no limit (`client-output-buffer-limit normal`) and may run out of memory.
   */
  readonly unreadBytes: number;
}

export function connectionBounds(clientsBytes: number): ConnectionBounds {
  return {
    unsentBytes: Math.min(Math.max(Math.floor(clientsBytes / 256), UNSENT_BYTES_MIN), MIB),
    aheadBytes: Math.min(clientsBytes / 8, 64 * MIB),
    unreadBytes: clientsBytes / 2,
  };
}

/** The reply bytes that a socket may buffer while memory is scarce. It is also its high-water mark. */
export const UNSENT_BYTES_MIN = 16 * KIB;

/** The number of keys and scripts whose long replies are remembered. */
export const KNOWN_LONG_REPLIES_MAX = 256;

/** How often the clients with unread replies are checked while a request waits for their memory. */
export const READER_SAMPLE_MS = 250;

/** The kernel of a client that reads nothing may still accept more bytes in this many samples. */
export const BUFFERING_SAMPLES_MAX = 2;

/**
 * A client that sends this many bytes within `stoppedReader` is still writing its pipeline, and has not
 * stopped.
 */
export const SENDING_BYTES_MIN = 256 * 1024;

/** This many stepwise reads may run even while memory is scarce, so that no such read waits forever. */
export const STREAMS_MIN = 2;
