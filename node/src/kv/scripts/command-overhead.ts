/**
 * The memory that a command of a script or a transaction holds until their end, apart from its changes, which
 * `AtomicUnits.changesBytes` counts.
 */
import type { Command } from '../declaration/command.ts';

/** The memory of a message that awaits its subscribers, without its channel and payload. */
const MESSAGE_BYTES = 192;

export function commandOverheadBytes(command: Command, args: readonly string[]): number {
  if (command.access === 'read' || !command.mayReplicate) return command.scriptOverheadBytes;
  return args.reduce((sum, arg) => sum + arg.length, MESSAGE_BYTES);
}
