/** The memory that a command of a script or a transaction holds until their end, beside keys and values. */
import { type Command, keysNamed } from '../declaration/command.ts';

/** The memory that records a read's keys, which client-side caching needs. */
const READ_BYTES = 96;
/** The memory for an entry of the undo journal, and for a change that awaits watchers and subscribers. */
const CHANGE_BYTES = 192;

export function commandOverheadBytes(command: Command, argumentCount: number): number {
  if (command.access === 'read') return READ_BYTES;
  return CHANGE_BYTES * keysNamed(command, argumentCount) + command.scriptOverheadBytes;
}
