/** Proposes the steps of a background task only when the previous ones are applied, to leave clients room. */
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import type { Slot } from '../../paxos/ballot.ts';
import type { LeaderCommandSource, NextBatch } from './leader-commands.ts';

export abstract class StepwiseProposer<
  Applier extends { readonly applied: Slot },
> implements LeaderCommandSource {
  protected readonly applier: Applier;
  /** The slot in which this leadership last proposed a step. */
  #slot: Slot = 0;

  constructor(applier: Applier) {
    this.applier = applier;
  }

  protected abstract hasWork(): boolean;

  /** Called only while there is work. */
  protected abstract nextSteps(): QueuedCommand[];

  begin(): void {
    this.#slot = 0;
  }

  isDue(): boolean {
    return this.applier.applied >= this.#slot && this.hasWork();
  }

  commandsFor({ slot }: NextBatch): QueuedCommand[] {
    if (!this.isDue()) return [];
    this.#slot = slot;
    return this.nextSteps();
  }
}
