/** Runs commands on a store without a replica, and measures their CPU time. */
import { ErrorReply } from '../../node/lib/redis/reply.ts';
import { isBuilding } from '../../node/src/kv/search/storage/search-index.ts';
import { Store } from '../../node/src/kv/store.ts';
import { INTERNAL } from '../../node/src/kv/wrappers/internal-codes.ts';
import { codeOf, CONTEXT } from '../collections/execute.ts';
import { threadMs } from '../collections/thread-time.ts';

export type Requests = (number: number) => readonly string[];

/** Requests are generated in batches, outside of the measured time. */
const BATCH_REQUESTS = 100;

export class TimedStore {
  readonly #store = new Store();

  /** The memory that holds the keys, the values and the indexes. */
  get allocatedBytes(): number {
    const { heap, indexBytes } = this.#store.storage.records;
    return heap.capacityBytes + indexBytes;
  }

  get quotaBytes(): number {
    return this.#store.databases.usedBytes;
  }

  /** Returns the mean milliseconds of the requests with the numbers from `first` on. */
  run(requests: Requests, count: number, first = 0): number {
    let totalMs = 0;
    for (let done = 0; done < count; done += BATCH_REQUESTS) {
      const batch = Array.from({ length: Math.min(BATCH_REQUESTS, count - done) }, (_, at) =>
        // Arguments from the network are flat strings.
        requests(first + done + at).map((word) => Buffer.from(word, 'latin1').toString('latin1')),
      );
      const beganMs = threadMs();
      for (const [name = '', ...args] of batch) this.#execute(codeOf(name), args);
      totalMs += threadMs() - beganMs;
    }
    return totalMs / count;
  }

  /** Doubles the number of requests until they take `minMs`. The earlier runs warm the code up. */
  repeat(requests: Requests, minMs: number): number {
    for (let count = 1; ; count *= 2) {
      const meanMs = this.run(requests, count, count);
      if (count > 1 && meanMs * count >= minMs) return meanMs;
    }
  }

  /** Creates the index `idx`, and returns the milliseconds of its build. */
  build(definition: string): number {
    const beganMs = threadMs();
    this.#execute(codeOf('FT.CREATE'), ['idx', ...definition.split(' ')]);
    while (this.#store.keyspace.indexes.all.some(isBuilding)) this.#execute(INTERNAL.buildIndex, []);
    return threadMs() - beganMs;
  }

  #execute(code: number, args: readonly string[]): void {
    const reply = this.#store.executor.execute(code, args, CONTEXT);
    if (reply instanceof ErrorReply) throw new Error(`a command of the benchmark failed: ${reply.message}`);
  }
}
