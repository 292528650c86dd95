/** Reports a port's counts of refusals in batches, because every request of a port may be counted. */
import type { Observer, ShardingRefusal } from '../../events/replica-events.ts';
import type { EventLoop } from '../../flow/event-loop.ts';

/** This is short compared to the interval at which metrics are scraped. */
const REPORT_DELAY_MS = 500;

export class RefusalCount {
  #count = 0;
  readonly #reportLater: () => void;

  constructor(reason: ShardingRefusal, loop: EventLoop, observer: Observer | undefined) {
    const report = (): void => {
      observer?.({ kind: 'shardingRefusals', reason, requests: this.#count });
      this.#count = 0;
    };
    this.#reportLater = () => void loop.after(REPORT_DELAY_MS, report);
  }

  add(): void {
    if (this.#count === 0) this.#reportLater();
    this.#count += 1;
  }
}

export type RefusalCounts = Readonly<Record<'redisPort' | 'crossSlot' | 'crossDatabase', RefusalCount>>;

export function refusalCounts(loop: EventLoop, observer: Observer | undefined): RefusalCounts {
  return {
    redisPort: new RefusalCount('redis-port', loop, observer),
    crossSlot: new RefusalCount('cross-slot', loop, observer),
    crossDatabase: new RefusalCount('cross-database', loop, observer),
  };
}
