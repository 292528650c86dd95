/** The memory that a command of a script holds until the script ends, in addition to its keys and values. */
import type { Command } from '../declaration/command.ts';

/** The memory that records a read's keys, which client-side caching needs. */
const READ_BYTES = 96;
/**
 * The memory for undo journal entries, and for the changes and messages that await watchers and subscribers.
 */
const BYTES_PER_WORK = 192;

export function commandOverheadBytes({ access, scriptOverheadBytes }: Command, work: number): number {
  if (access === 'read') return READ_BYTES;
  return Math.ceil(work * BYTES_PER_WORK) + scriptOverheadBytes;
}
