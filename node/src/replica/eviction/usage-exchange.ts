/**
 * Tells all peers which keys this replica has read, so that the leader evicts by the reads of the whole
 * cluster, and so that any replica can take over as leader. Nothing is sent unless usage is tracked.
 */
import type { UsageHint } from '../../kv/eviction/usage-tracker.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { Applier } from '../apply/applier.ts';
import type { Outbox } from '../peers/outbox.ts';
import type { Clock } from '../clock.ts';
import type { TimeKeeper } from '../time/time-keeper.ts';

/** With the tracker's limit for each message, a replica sends up to 80,000 hints, or 1 MB, a second. */
const INTERVAL_MS = 50;

export interface UsageExchangeOptions {
  readonly applier: Pick<Applier, 'store'>;
  readonly outbox: Outbox;
  readonly connected: ReadonlySet<ReplicaId>;
  readonly clock: Clock;
  readonly timeKeeper: Pick<TimeKeeper, 'nowMs'>;
}

export class UsageExchange {
  readonly #options: UsageExchangeOptions;
  #sentAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: UsageExchangeOptions) {
    this.#options = options;
  }

  tick(): void {
    const { applier, outbox, connected, clock, timeKeeper } = this.#options;
    if (clock.nowMs() - this.#sentAtMs < INTERVAL_MS) return;
    this.#sentAtMs = clock.nowMs();
    const { usage } = applier.store;
    usage.review(timeKeeper.nowMs);
    const hints = usage.takeHints();
    if (hints.length === 0) return;
    const message = { kind: 'usage', hints } as const;
    for (const peer of connected) outbox.send(peer, message);
  }

  receive(hints: readonly UsageHint[]): void {
    const { applier, timeKeeper } = this.#options;
    applier.store.usage.merge(hints, timeKeeper.nowMs);
  }
}
