/**
 * How fast a client must read a backup. The replica keeps copies of what changes until the backup ends, so it
 * closes the connection of a client that reads less in any window. At this rate, 1 GiB takes two hours.
 */
export const BACKUP_BYTES_PER_SECOND_MIN = 128 * 1024;
export const BACKUP_WINDOW_MS = 30_000;
