/**
 * Checks that this release can read a data directory, without writing to it. The normal startup cannot do
 * that: it removes leftover files before it reads the log, and it repairs the end of the log and records the
 * start before it reads the snapshot.
 */
import { closeSync, fstatSync, openSync, readdirSync, readSync } from 'node:fs';
import path from 'node:path';
import { Corruption } from '../../lib/errors.ts';
import { isWrittenName, receivedSlot, snapshotName, snapshotSlot } from '../storage/snapshot/file-name.ts';
import { SnapshotVerifier } from '../storage/snapshot/format/snapshot.ts';
import { isUnfinishedSegment, segmentName, segmentNumber } from '../storage/segments/segment.ts';
import { scanSegment } from '../storage/segments/segment-scan.ts';
import { TRAIL_NAME } from './apply-trail.ts';

/** The header of a snapshot usually takes less than a kilobyte. */
const HEADER_READ_BYTES = 16 * 1024;

/**
 * Throws `NewerData`. The entry that raised the cluster version precedes everything of that version, so
 * either the log still has it, or the header of the newest snapshot has its configuration.
 */
export function requireKnownVersion(directory: string): void {
  const names = readdirSync(directory);
  checkSnapshot(directory, names);
  checkLog(directory, names);
}

/**
 * Like `requireKnownVersion`, but avoids reading the log twice. A start that has no leftover files to remove
 * writes nothing until it has read the whole log, and so throws `NewerData` in time.
 */
export function requireKnownVersionAtStart(directory: string): void {
  const names = readdirSync(directory);
  checkSnapshot(directory, names);
  if (hasLeftovers(names)) checkLog(directory, names);
}

function hasLeftovers(names: readonly string[]): boolean {
  if (names.filter((name) => snapshotSlot(name) !== undefined).length > 1) return true;
  return names.some(
    (name) =>
      name === TRAIL_NAME ||
      isWrittenName(name) ||
      isUnfinishedSegment(name) ||
      receivedSlot(name) !== undefined,
  );
}

function checkSnapshot(directory: string, names: readonly string[]): void {
  const slot = Math.max(0, ...names.map((name) => snapshotSlot(name) ?? 0));
  if (slot > 0) readIntactPart(path.join(directory, snapshotName(slot)), readSnapshotHeader);
}

function checkLog(directory: string, names: readonly string[]): void {
  let image = Buffer.alloc(0);
  for (const number of names.flatMap((name) => segmentNumber(name) ?? []).toSorted((a, b) => a - b)) {
    readIntactPart(path.join(directory, segmentName(number)), (descriptor) => {
      const { size } = fstatSync(descriptor);
      if (size > image.length) image = Buffer.allocUnsafeSlow(size);
      scanSegment(image.subarray(0, readSync(descriptor, image, 0, size, 0)), number, undefined, () => {});
    });
  }
}

function readSnapshotHeader(descriptor: number): void {
  const verifier = new SnapshotVerifier(true);
  const piece = Buffer.allocUnsafeSlow(HEADER_READ_BYTES);
  while (!verifier.step()) {
    const bytes = readSync(descriptor, piece);
    if (bytes === 0) return;
    verifier.push(piece.subarray(0, bytes));
  }
}

/** Damage is left to the code that opens the directory next, which finds it too and knows the remedy. */
function readIntactPart(file: string, read: (descriptor: number) => void): void {
  const descriptor = openSync(file, 'r');
  try {
    read(descriptor);
  } catch (error) {
    if (!(error instanceof Corruption)) throw error;
  } finally {
    closeSync(descriptor);
  }
}
