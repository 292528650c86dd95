/**
 * The minimum rate at which a client must read a backup. The replica keeps copies of modified data until the
 * backup ends, so it disconnects a client that is slower than this in any window of `BACKUP_WINDOW_MS`. At
 * this rate, 1 GiB takes two hours.
 */
export const BACKUP_BYTES_PER_SECOND_MIN = 128 * 1024;
export const BACKUP_WINDOW_MS = 30_000;
