/**
 * Stops a replica that is loading more than its memory can hold, as after a restart with a lower limit. The
 * kernel would otherwise kill it at every start, without any message in its log.
 *
 * The memory budget is conservative, and it is normal for resident memory to approach the limit briefly. The
 * replica therefore stops only if it exceeds the budget and its resident memory leaves no room either.
 */
import type { Store } from '../../kv/store.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { KERNEL_BYTES } from '../../flow/guard/guard.ts';
import type { LiveBudget } from '../../flow/guard/live-budget.ts';
import type { ProcessMemory } from '../../flow/guard/process-memory.ts';
import type { ApplyGate, ApplyStep } from '../../replica/apply/apply-failure.ts';
import { mebibytesText } from '../../replica/members/memory-agreement.ts';
import { fitLimits } from './memory-needs.ts';

/** Measuring after every command would slow the replay down. */
const MEASURED_GROWTH_BYTES = 1024 * 1024;
/** A large request is copied into its arguments, and from there into the store. */
const UPLOAD_COPIES = 2;

type Memory = Pick<ProcessMemory, 'residentBytes' | 'collect'>;

export class CapacityCheck {
  readonly #budget: LiveBudget;
  readonly #memory: Memory;
  readonly #stop: (text: string) => void;
  #measuredDataBytes = 0;

  constructor(budget: LiveBudget, memory: Memory, stop: (text: string) => void) {
    this.#budget = budget;
    this.#memory = memory;
    this.#stop = stop;
  }

  /**
   * Call this after each piece of a snapshot that is being loaded into `store`. It measures each time,
   * because the data size includes a collection before its elements have been loaded.
   */
  readonly reviewLoading = (store: Store): void => {
    this.#reviewData(store);
    if (store.state.uploads.size > 0 && !this.#hasRoom(0)) this.#refuse('a large request in its snapshot');
  };

  /** Returns a gate that also checks the memory before each command. */
  around(gate: ApplyGate): ApplyGate {
    return {
      admits: (step, store) => {
        if (Math.abs(store.quota.usedBytes - this.#measuredDataBytes) >= MEASURED_GROWTH_BYTES)
          this.#reviewData(store);
        this.#reviewUpload(step);
        return gate.admits(step, store);
      },
      finished: (slot) => gate.finished(slot),
    };
  }

  #reviewData(store: Store): void {
    fitLimits(this.#budget, store);
    const { usedBytes } = store.quota;
    const { dataBytes } = this.#budget.shares;
    this.#measuredDataBytes = usedBytes;
    if (usedBytes <= dataBytes || this.#hasRoom(0)) return;
    this.#refuse(
      `its data of at least ${mebibytesText(usedBytes)}, of which it can safely hold ${mebibytesText(dataBytes)}`,
    );
  }

  #reviewUpload({ slot, command }: ApplyStep): void {
    if (command?.code !== INTERNAL.uploadPiece) return;
    const [, offset, piece = ''] = command.args;
    const bytes = Number(offset) + piece.length;
    if (bytes > this.#budget.shares.commandBytes && !this.#hasRoom(UPLOAD_COPIES * bytes))
      this.#refuse(`a request of at least ${mebibytesText(bytes)} in slot ${slot} of its log`);
  }

  #hasRoom(bytes: number): boolean {
    const fits = (): boolean =>
      this.#memory.residentBytes() + bytes <= this.#budget.shares.limitBytes - KERNEL_BYTES;
    // V8 frees buffers on another thread, and only the next collection waits for that.
    for (let collections = 0; collections < 2; collections += 1) {
      if (fits()) return true;
      this.#memory.collect();
    }
    while (!fits()) if (!this.#budget.enlarge()) return false;
    return true;
  }

  #refuse(what: string): void {
    this.#stop(
      `this replica is stopping because its memory limit of ${mebibytesText(this.#budget.shares.limitBytes)} is too low for ${what}. ` +
        'Nothing is damaged. Raise the limit of its container or --memory-limit, and start it again. To run it with ' +
        'this limit afterwards, delete data as needed, and run paxosctl snapshot first',
    );
  }
}
