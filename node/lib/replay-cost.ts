/**
 * Weighs the replay of a log against a snapshot or a backup that would save it. A short entry, such as the call
 * of a script, can take long, so a replay is measured in units of work (see `WorkMeter`). This file is pure.
 */

/** A replay does about this much work in a millisecond. */
const WORK_PER_MS = 300;
/** A snapshot is written at about this rate, and loaded at the same. */
const SNAPSHOT_BYTES_PER_MS = 80_000;

export function replayMs(work: number): number {
  return work / WORK_PER_MS;
}

export function snapshotMs(bytes: number): number {
  return bytes / SNAPSHOT_BYTES_PER_MS;
}
