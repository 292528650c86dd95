/**
 * The names of snapshot files. A name gives the snapshot's last slot, and shows whether the file is complete.
 */
import type { Slot } from '../../paxos/ballot.ts';

const COMPLETE = /^snapshot-(\d{12,})$/;
const WRITTEN = /^snapshot-\d{12,}\.part$/;
const RECEIVED = /^snapshot-(\d{12,})\.received$/;

/** The name of a complete snapshot up to `slot`. A file gets it only when all of its contents are durable. */
export function snapshotName(slot: Slot): string {
  return `snapshot-${String(slot).padStart(12, '0')}`;
}

/** The name of a snapshot that this replica is still writing. */
export function writtenName(slot: Slot): string {
  return `${snapshotName(slot)}.part`;
}

/** The name of a snapshot that is still being received from a peer. */
export function receivedName(slot: Slot): string {
  return `${snapshotName(slot)}.received`;
}

/** Returns the slot of a complete snapshot, or undefined for any other file name. */
export function snapshotSlot(name: string): Slot | undefined {
  return slotIn(COMPLETE, name);
}

export function receivedSlot(name: string): Slot | undefined {
  return slotIn(RECEIVED, name);
}

export function isWrittenName(name: string): boolean {
  return WRITTEN.test(name);
}

function slotIn(pattern: RegExp, name: string): Slot | undefined {
  const digits = pattern.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
