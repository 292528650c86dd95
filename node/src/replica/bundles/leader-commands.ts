/** The commands that a leader issues itself. `Proposer` puts them at the front of a batch. */
import { BundleWriter } from '../../codec/command-batch.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import type { Slot } from '../../paxos/ballot.ts';

/** The batch that is about to be proposed. */
export interface NextBatch {
  readonly slot: Slot;
  /** The bundles that will follow the commands of all sources. */
  readonly bundles: readonly Uint8Array[];
  /** See `workExpected`. */
  readonly work: number;
  readonly stampMs: number;
}

/** A source is asked only after the first batch of the leadership has been applied. */
export interface LeaderCommandSource {
  /** Resets the state for a new leadership. */
  begin(): void;
  /** Whether it needs a batch although no client writes. `isApplied` is true if all batches are applied. */
  isDue(isApplied: boolean): boolean;
  /** Called once for each batch. The commands that it returns are proposed. */
  commandsFor(batch: NextBatch): readonly QueuedCommand[];
}

/** The process number of the leader's own bundles. No client waits for their replies. */
const NO_PROCESS = 0;

export function leaderBundle(commands: readonly QueuedCommand[]): Uint8Array {
  const writer = new BundleWriter(NO_PROCESS);
  for (const { code, args } of commands) writer.add(code, args);
  return writer.seal(0);
}
