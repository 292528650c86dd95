/**
 * Checks that this release can read a data directory, without writing to it. A start cannot do that by
 * itself: it removes leftover files, repairs the end of the log and counts the start before it has read
 * everything.
 */
import { closeSync, fstatSync, openSync, readdirSync, readSync } from 'node:fs';
import path from 'node:path';
import { Corruption } from '../errors.ts';
import { snapshotName, snapshotSlot } from '../snapshot/file-name.ts';
import { SnapshotVerifier } from '../snapshot/format/snapshot.ts';
import { segmentName, segmentNumber } from '../storage/segments/segment.ts';
import { scanSegment } from '../storage/segments/segment-scan.ts';

/** The header of a snapshot usually takes less than a kilobyte. */
const HEADER_READ_BYTES = 16 * 1024;

/**
 * Throws `NewerData`. The entry that raised the cluster version precedes everything of that version, so
 * either the log still has it, or the header of the newest snapshot has its configuration.
 */
export function requireKnownVersion(directory: string): void {
  const names = readdirSync(directory);
  const slot = Math.max(0, ...names.map((name) => snapshotSlot(name) ?? 0));
  if (slot > 0) readIntactPart(path.join(directory, snapshotName(slot)), readSnapshotHeader);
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
  const verifier = new SnapshotVerifier();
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
