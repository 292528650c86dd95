/** Paused reads share one memory budget. A read that does not fit beside the others runs without a pause. */
import type { StoreScope } from '../scope/store-scope.ts';
import { withoutPauses } from '../work/effort.ts';
import { LongWork, type ReadSteps } from '../work/long-work.ts';

export class PausedMemory {
  readonly #store: Pick<StoreScope, 'keyspace' | 'rules'>;
  #bytes = 0;

  constructor(store: Pick<StoreScope, 'keyspace' | 'rules'>) {
    this.#store = store;
  }

  fits(bytes: number): boolean {
    const { keyspace, rules } = this.#store;
    return this.#bytes + bytes <= rules.pausedReadsBytesMax(keyspace);
  }

  /** Returns the same read, whose memory is counted at each pause until it is released. */
  admit(work: LongWork): LongWork {
    let reservedBytes = 0;
    const reserve = (bytes: number): void => {
      this.#bytes += bytes - reservedBytes;
      reservedBytes = bytes;
    };
    reserve(work.heldBytes);
    const mayPause = (): boolean => {
      const fits = work.heldBytes <= reservedBytes || this.fits(work.heldBytes - reservedBytes);
      reserve(work.heldBytes);
      return fits;
    };
    const release = (): void => {
      reserve(0);
      work.release?.();
    };
    return new LongWork(work.cost, pausingWhile(mayPause, work.steps), {
      heldBytes: work.declaredBytes,
      meter: work,
      release,
    });
  }
}

function* pausingWhile(mayPause: () => boolean, steps: ReadSteps): ReadSteps {
  let step = steps.next();
  for (; step.done !== true && mayPause(); step = steps.next()) yield;
  return step.done === true ? step.value : withoutPauses(steps);
}
