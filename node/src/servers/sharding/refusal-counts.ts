/** Counts the requests that sharding affects, in the metric and in the table of findings. */
import type { Observer, ShardingRefusal } from '../../events/replica-events.ts';
import type { EventLoop } from '../../flow/event-loop.ts';
import { CAUSES } from './finding-causes.ts';
import { FindingTable, type FoundRequest, senderOf } from './finding-table.ts';

/** This is short compared to the interval at which metrics are scraped. */
const REPORT_DELAY_MS = 500;

const HTTP_TRANSACTION: FoundRequest = { cause: 'slots', command: 'POST /v1/txn', script: '', call: '' };

/** Reports to the metric in batches, because every request of a port may be counted. */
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

export class RefusalCounts {
  readonly table: FindingTable;
  readonly byReason: Readonly<Record<ShardingRefusal, RefusalCount>>;
  readonly #clock: () => number;

  /** `clock` is the wall clock. */
  constructor(loop: EventLoop, observer: Observer | undefined, clock: () => number) {
    const count = (reason: ShardingRefusal): RefusalCount => new RefusalCount(reason, loop, observer);
    this.byReason = {
      'redis-port': count('redis-port'),
      'cross-slot': count('cross-slot'),
      'cross-database': count('cross-database'),
      divided: count('divided'),
      pipeline: count('pipeline'),
    };
    this.table = new FindingTable(clock());
    this.#clock = clock;
  }

  /** Counts an HTTP transaction with keys in several hash slots. Redis connections use `ClientFindings`. */
  addHttpTransaction(user: string, host: string): void {
    const nowMs = this.#clock();
    const sender = senderOf({ via: 'http', user, clientName: '', library: '', host });
    const row = this.table.rowOf(HTTP_TRANSACTION, sender, nowMs);
    row.count += 1;
    row.lastAtMs = nowMs;
    this.byReason[CAUSES[HTTP_TRANSACTION.cause].reason].add();
  }
}
