/** Every bound of snapshots, with its reason. Times in milliseconds, sizes in bytes. */

/**
 * The log grows by so much between two snapshots, and by no less than there is data. Below it a start replays the log in a
 * second, and a small store would be written again and again for nothing.
 */
export const SNAPSHOT_EVERY_BYTES_MIN = 64 * 1024 * 1024;

/** So much of the log stays behind a snapshot: a replica that was away for some seconds catches up from the log. */
export const LOG_RETAINED_BYTES = 64 * 1024 * 1024;

/** What a snapshot may be longer than the data are counted: deletions take up to 1 MiB, and the rest is small. */
export const SNAPSHOT_MARGIN_BYTES = 2 * 1024 * 1024;

/** What is written to a snapshot at a time: about a millisecond of work. */
export const SNAPSHOT_WRITE_BYTES = 256 * 1024;
/** A snapshot that the log outruns writes up to so much at a time: more than long values bring in two passes of a busy event loop. */
export const SNAPSHOT_LATE_WRITE_BYTES_MAX = 16 * 1024 * 1024;
/** The same in time, for short records: as long as a turn of reads. */
export const SNAPSHOT_LATE_WRITE_MS_MAX = 10;

/** What a start reads from its snapshot at a time. It serves no clients yet, and each read is a trip through the thread pool. */
export const RESTORE_BYTES = 1024 * 1024;

/** One piece of a snapshot on its way to a peer: 5 ms of a disk's and a link's time, and 3 ms until it is part of the new state. */
export const SNAPSHOT_PIECE_BYTES = 512 * 1024;
/** So much of a piece is restored in one turn: a new process takes 30 ms for a whole one, until V8 has compiled the code. */
export const RESTORE_STEP_BYTES = 128 * 1024;
/**
 * Pieces that are asked for at once, and that wait for their place: the link is busy while one is written and another one
 * restored, and 8 MiB are all that a snapshot of any size takes up on its way.
 */
export const SNAPSHOT_PIECES_IN_FLIGHT_MAX = 16;
/** Pieces on their way from the file to a peer at once: one is read while another one leaves. */
export const SNAPSHOT_FRAMES_PER_READER = 2;
/** A piece that has not come after this time is asked for again. */
export const SNAPSHOT_REPEAT_MS = 1_000;
/** A sender that has sent nothing for this time is given up: any other member may have the same snapshot. */
export const SNAPSHOT_GIVE_UP_MS = 5_000;
/** A snapshot, and the log behind it, stay for a peer that has asked for a piece of it within this time. */
export const SNAPSHOT_HOLD_MS = 10_000;
/** After a snapshot found no space the next one waits: it would fill the disk again, which the log needs. */
export const SNAPSHOT_SPACE_RETRY_MS = 10_000;
