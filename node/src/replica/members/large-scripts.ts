/**
 * Keeps scripts that ran under a large budget away from replicas that are too small for them. Lowering the
 * budget affects only later entries, and the result of an earlier one cannot be known without running it. A
 * snapshot lets a replica skip such an entry:
 *
 * - A replica takes one soon after a large script, in case it is restarted with less memory.
 * - A peer that catches up is offered one instead of a script that it cannot afford.
 */
import type { Observer } from '../../events/replica-events.ts';
import type { RequestGuard } from '../../flow/guard/pressure.ts';
import { SCRIPT_BUDGET_BYTES_DEFAULT, SCRIPT_BUDGET_BYTES_MAX } from '../../kv/state/script-memory.ts';
import type { ScriptHost } from '../../kv/scope/script-environment.ts';
import type { Slot } from '../../paxos/ballot.ts';
import type { SnapshotKeeper } from '../../storage/snapshot/keeper.ts';
import type { Applier } from '../apply/applier.ts';
import { mebibytesText } from './memory-agreement.ts';

const MIB = 1024 * 1024;
/** A stream of large scripts must not keep the disk busy with snapshots. */
const SNAPSHOT_INTERVAL_MS = 10_000;
/** With more data, snapshots are expensive, and the replica cannot be made small anyway. */
const SNAPSHOT_DATA_BYTES_MAX = 256 * MIB;

type Snapshots = Pick<SnapshotKeeper, 'request'>;

export interface LargeScriptsOptions {
  /**
   * `commandBytes` is the largest memory budget of scripts that this process can afford: see
   * `memory-agreement.ts`.
   */
  readonly memory: { readonly commandBytes: number };
  /** It is called while a request grows, and when a script has ended. */
  readonly guard?: RequestGuard;
  readonly observe: Observer;
}

export class LargeScripts implements ScriptHost {
  readonly #memory: LargeScriptsOptions['memory'];
  readonly onGarbage: ScriptHost['onGarbage'];
  readonly onExpected: ScriptHost['onExpected'];
  readonly #applier: Pick<Applier, 'applied' | 'store'>;
  readonly #observe: Observer;
  /** For each footprint in MiB, the last slot in which a script reached it. */
  readonly #lastSlots = new Map<number, Slot>();
  /** This process has not seen the scripts up to this slot, because it started from a snapshot. */
  readonly #unseenThrough: Slot;
  #lastWarnedSlot: Slot = 0;
  #wantsSnapshot = false;
  #nextSnapshotAtMs = Number.NEGATIVE_INFINITY;
  #snapshot: 'idle' | 'requested' | 'failed' = 'idle';

  /** To be created before the log is replayed. */
  constructor(applier: Pick<Applier, 'applied' | 'store'>, options: LargeScriptsOptions) {
    this.#memory = options.memory;
    this.onGarbage = options.guard?.review;
    this.onExpected = options.guard?.expect;
    this.#applier = applier;
    this.#observe = options.observe;
    this.#unseenThrough = applier.applied;
  }

  get affordableBytes(): number {
    return this.#memory.commandBytes;
  }

  readonly onFootprint = (footprintBytes: number): void => {
    // No timer runs during a script, and earlier garbage may occupy the memory that the script needs.
    this.onExpected?.(footprintBytes);
    // Whoever can afford the budget also has the memory that the account leaves free.
    const bytes = Math.min(footprintBytes, this.#applier.store.account.budgetBytes);
    const slot = this.#applier.applied;
    this.#lastSlots.set(Math.ceil(bytes / MIB), slot);
    if (footprintBytes > SCRIPT_BUDGET_BYTES_DEFAULT) this.#wantsSnapshot = true;
    if (bytes <= this.affordableBytes || slot === this.#lastWarnedSlot) return;
    this.#lastWarnedSlot = slot;
    const text =
      `a script in slot ${slot} needs more than the ${mebibytesText(this.affordableBytes)} that this replica can afford. ` +
      'If the replica runs out of memory now, start it once with more memory, or replace it';
    this.#observe({ kind: 'notice', name: 'script-too-large', text, slot });
  };

  /** Takes a snapshot after a large script. */
  review(nowMs: number, snapshots: Snapshots): void {
    if (!this.#wantsSnapshot || nowMs < this.#nextSnapshotAtMs || this.#snapshot === 'requested') return;
    this.#wantsSnapshot = false;
    if (this.#applier.store.quota.usedBytes > SNAPSHOT_DATA_BYTES_MAX) return;
    this.#nextSnapshotAtMs = nowMs + SNAPSHOT_INTERVAL_MS;
    this.#request(snapshots);
  }

  /** Returns the last slot that a peer with this budget should not apply, or 0 if there is none. */
  lastSlotOver(affordableBytes: number | undefined): Slot {
    if (affordableBytes === undefined || affordableBytes >= SCRIPT_BUDGET_BYTES_MAX) return 0;
    let last = this.#unseenThrough;
    for (const [mebibytes, slot] of this.#lastSlots) {
      if (mebibytes * MIB > affordableBytes) last = Math.max(last, slot);
    }
    return last;
  }

  /**
   * Requests a snapshot for a peer. Returns false if the last attempt failed, in which case sending the peer
   * the entries is better than sending nothing.
   */
  prepareSnapshot(snapshots: Snapshots): boolean {
    const hasFailed = this.#snapshot === 'failed';
    if (this.#snapshot !== 'requested') this.#request(snapshots);
    return !hasFailed;
  }

  #request(snapshots: Snapshots): void {
    this.#snapshot = 'requested';
    // The keeper logs a failure of the disk.
    snapshots.request((error) => (this.#snapshot = error === undefined ? 'idle' : 'failed'));
  }
}
