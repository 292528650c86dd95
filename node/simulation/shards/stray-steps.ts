/** Steps that no replicator has planned: those of a person who cancels a split, and of confused senders. */
import type { ReplicationStep } from '../../lib/admin-api/replication.ts';
import { nextSplitStep } from '../../src/replication/plan/next-split-step.ts';
import type { AdminLink } from '../groups/admin-link.ts';
import type { Group } from '../groups/group.ts';
import type { Random } from '../random.ts';
import type { Shards } from './shards.ts';
import type { ShardWorld } from './world.ts';

export class StraySteps {
  readonly #random: Random;
  readonly #world: ShardWorld;
  readonly #shards: Shards;
  readonly #link: AdminLink;

  constructor(random: Random, world: ShardWorld, shards: Shards, link: AdminLink) {
    this.#random = random;
    this.#world = world;
    this.#shards = shards;
    this.#link = link;
  }

  /** Called after the replication state of `group` has changed. */
  follow(group: Group): void {
    const random = this.#random;
    const { time, options } = this.#world;
    const { cancelShare, strayStepShare, theme } = options;
    if (random.chance(cancelShare))
      time.schedule(random.exponential(random.pick([1, 20])), () =>
        this.#plan(random.shuffle(this.#shards.targets)[0], true),
      );
    if (random.chance(strayStepShare)) this.#link.repeat(group);
    if (random.chance(strayStepShare)) this.#confuse(group);
    if (random.chance(strayStepShare)) this.#confuse(random.pick(this.#shards.running));
    if (group === this.#shards.source) this.#declineAtRivals(group);
    if (theme === 'rehearsal' && random.chance(0.4)) this.#link.submit(group, { step: 'disable' });
  }

  /** The targets that were not chosen decline, and their replicators see that before the split closes. */
  #declineAtRivals({ status }: Group): void {
    if (status?.handover?.phase !== 'given' || this.#random.chance(0.5)) return;
    const { number, to } = status.handover;
    for (const rival of this.#shards.targets.filter(({ id }) => id !== to))
      this.#link.submit(rival, { step: 'decline', number }, () => this.#plan(rival, false));
  }

  #plan(group: Group | undefined, isCancelled: boolean): void {
    const { source } = this.#shards;
    const status = group?.status;
    const target = status && { status, hasAllVoters: true, uncertaintyMs: 0 };
    const move = nextSplitStep({ source: source?.status, target, isCancelled });
    if (move !== undefined) this.#link.submit(this.#shards.byId(move.cluster), move.step);
  }

  /** These steps check only the state of the group that logs them, so they must be safe at any time. */
  #confuse(group: Group): void {
    const random = this.#random;
    const { status } = random.chance(0.7) ? group : random.pick(this.#shards.running);
    if (status === undefined || status.handover === null) return;
    const { number, to, phase } = status.handover;
    const steps: ReplicationStep[] = [{ step: 'take', number }];
    if (random.chance(phase === 'open' ? 0.2 : 0.7))
      steps.push({ step: 'decline', number }, { step: 'abort', number, reason: 'stray' });
    if (random.chance(0.2)) steps.push({ step: 'promote', term: status.term });
    this.#link.submit(group, random.pick(steps), undefined, to !== '' && random.chance(0.2) ? to : group.id);
  }
}
