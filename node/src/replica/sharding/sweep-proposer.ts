/** Proposes the steps that delete the keys of other shards, one at a time, to leave room for clients. */
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import type { Slot } from '../../paxos/ballot.ts';
import { encodeStep } from '../../replication/step-command.ts';
import type { Applier } from '../apply/applier.ts';
import type { LeaderCommandSource, NextBatch } from '../bundles/leader-commands.ts';

export class SweepProposer implements LeaderCommandSource {
  readonly #applier: Applier;
  /** The slot in which this leadership last proposed a step. */
  #slot: Slot = 0;

  constructor(applier: Applier) {
    this.#applier = applier;
  }

  begin(): void {
    this.#slot = 0;
  }

  isDue(): boolean {
    const ownership = this.#applier.replication?.ownership;
    return ownership?.isSweeping === true && !ownership.needsJoin && this.#applier.applied >= this.#slot;
  }

  commandsFor({ slot }: NextBatch): QueuedCommand[] {
    const { replication } = this.#applier;
    if (replication === undefined || !this.isDue()) return [];
    this.#slot = slot;
    // This step cannot reach the wrong cluster, and does not use the ID, so the lineage stands in for it.
    return [{ code: INTERNAL.replicate, args: encodeStep(replication.lineage, { step: 'sweep' }) }];
  }
}
