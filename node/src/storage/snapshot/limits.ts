/** The limits for snapshots, each with its reason. Times are in milliseconds, and sizes in bytes. */

/**
 * The minimum growth of the log between two snapshots. With more data than this, the interval grows with the
 * data. A start replays this much in seconds, so rewriting a small store more often would gain little.
 */
export const SNAPSHOT_EVERY_BYTES_MIN = 64 * 1024 * 1024;

/**
 * A snapshot is also due when a start would replay for this long, or when the replica has been quiet for as long.
 * More frequent ones would slow down a busy replica.
 */
export const SNAPSHOT_REST_MS_MIN = 10_000;
/** With more data, the rest is this many times as long as the snapshot, which thus takes at most 5% of the time. */
export const SNAPSHOT_REST_FACTOR = 20;
/** The snapshot of a quiet replica must save a replay of this length, which is about that of any start. */
export const SNAPSHOT_REPLAY_MS_MIN = 750;
/** With more data, that replay must take this many times as long as writing the snapshot. */
export const SNAPSHOT_REPLAY_FACTOR = 2;
/** A replica counts as quiet until it has applied this share of that minimum. */
export const SNAPSHOT_QUIET_SHARE = 1 / 8;

/** A replica that shuts down takes a last snapshot if that saves at least this much of a replay. */
export const LAST_SNAPSHOT_REPLAY_MS_MIN = 150;
/** It does not begin one that is expected to take longer than this, because a supervisor would not wait. */
export const LAST_SNAPSHOT_MS_MAX = 3_000;

/**
 * Clients that overwrite the same keys quickly would cause a snapshot every second or two. Such a snapshot is
 * postponed until the log since the previous one reaches this size.
 */
export const SNAPSHOT_POSTPONED_BYTES_MAX = 512 * 1024 * 1024;
/** One snapshot per minute costs little, and a longer log would only slow down the next start. */
export const SNAPSHOT_POSTPONED_MS_MAX = 60_000;

/**
 * This much of the log is retained although a snapshot covers it, so that a replica that was away for a few
 * seconds can catch up from the log.
 */
export const LOG_RETAINED_BYTES = 64 * 1024 * 1024;

/**
 * How much larger than the counted data size a snapshot can be. Deletions take up to 1 MiB, and the rest is
 * small.
 */
export const SNAPSHOT_MARGIN_BYTES = 2 * 1024 * 1024;

/** The size of one write to a snapshot file: about a millisecond of work. */
export const SNAPSHOT_WRITE_BYTES = 256 * 1024;
/**
 * The size limit of one write for a snapshot that has fallen behind the growth of the log. It exceeds what
 * large values can add to the log in two passes of a busy event loop.
 */
export const SNAPSHOT_LATE_WRITE_BYTES_MAX = 16 * 1024 * 1024;
/** The time limit for such a write, which matters for small records. It equals one turn of reads. */
export const SNAPSHOT_LATE_WRITE_MS_MAX = 10;

/**
 * The size of one read from a snapshot at startup. It is large because no clients are served yet, and each
 * read goes through the thread pool.
 */
export const RESTORE_BYTES = 1024 * 1024;

/**
 * The size of one piece of a snapshot transfer. It takes about 5 ms of disk and link time, and 3 ms to
 * restore.
 */
export const SNAPSHOT_PIECE_BYTES = 512 * 1024;
/**
 * How much of a piece is restored in one turn. Until V8 has compiled the code, a new process needs 30 ms for
 * a whole piece.
 */
export const RESTORE_STEP_BYTES = 128 * 1024;
/**
 * The number of pieces that may be requested or buffered at once. This keeps the link busy while one piece is
 * written and another is restored, and limits a transfer of any size to 8 MiB of memory.
 */
export const SNAPSHOT_PIECES_IN_FLIGHT_MAX = 16;
/** The number of send buffers per peer: one is filled from the file while the other is being sent. */
export const SNAPSHOT_FRAMES_PER_READER = 2;
/** A piece that has not arrived after this time is requested again. */
export const SNAPSHOT_REPEAT_MS = 1_000;
/**
 * A sender that is silent for this long is abandoned. Any other member may have the same snapshot. Like the
 * times around it, it is measured by the `PausableClock`.
 */
export const SNAPSHOT_GIVE_UP_MS = 5_000;
/**
 * After a transfer has failed, other peers are asked instead of its sender for this long, which is enough for
 * several requests.
 */
export const SNAPSHOT_AVOID_MS = 3_000;
/** A snapshot and the log after it are retained for this long after a peer has requested a piece of it. */
export const SNAPSHOT_HOLD_MS = 10_000;
/**
 * The delay after a snapshot ran out of space. An immediate retry would again fill the disk, which the log
 * needs.
 */
export const SNAPSHOT_SPACE_RETRY_MS = 10_000;

/** The rest between two verifications of the files, in a replica that has run for a while. */
export const SCRUB_IDLE_REST_MS = 3_600_000;

/** The log is kept for a standby for this long after its last request, which covers a seed or an outage. */
export const STANDBY_HOLD_MS = 3_600_000;
/** The log that is kept for standbys takes at most this share of the disk space that would be spare. */
export const STANDBY_DISK_SHARE = 1 / 4;
/** The number of standbys for which the log is kept. It only bounds the memory for their requests. */
export const STANDBY_HOLDS_MAX = 16;
