/** The headers with which a standby reads `/v1/log/entries`. */

/** In a request: how many milliseconds to wait for the first entry. */
export const WAIT_HEADER = 'paxoskv-wait-ms';
/** A waiting request occupies a connection of the admin port, and delays a shutdown. */
export const WAIT_MS_MAX = 1_000;

/** In a request: the first slot that the replica should keep in its log. */
export const RETAIN_HEADER = 'paxoskv-retain';
/** In a request: the cluster ID of the standby for which the log is kept, to tell several standbys apart. */
export const STANDBY_HEADER = 'paxoskv-standby';
/** In a request: the highest cluster version that the archiver, or all parts of the standby, can follow. */
export const SUPPORTS_HEADER = 'paxoskv-supports';

/** In a response: the rolling digest after the last entry, or before `from` if there are no entries. */
export const DIGEST_HEADER = 'paxoskv-digest';
/** In a response: how many milliseconds the request waited before `PaxosKV-Time` was read. */
export const WAITED_HEADER = 'paxoskv-waited-ms';
/** In a response: the work of all entries that the replica's process has applied. See `replayMs`. */
export const WORK_HEADER = 'paxoskv-work';
