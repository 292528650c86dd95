/**
 * Chooses the memory budget of scripts. Every replica states in its hello what it can afford. The leader
 * proposes the smallest of these figures in front of its next batch, so the scripts of that batch already run
 * under it.
 *
 * A figure counts for lowering the budget even after its link has gone down. Raising it needs a link to every
 * member, because an absent member may be small, or may have been restarted with less memory.
 */
import type { Observer } from '../../events/replica-events.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { SCRIPT_BUDGET_BYTES_DEFAULT, SCRIPT_BUDGET_BYTES_MAX } from '../../kv/scripts/limits.ts';
import { loggedScriptMemory } from '../../kv/state/script-memory.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import { SINCE } from '../../paxos/cluster-version.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { Applier } from '../apply/applier.ts';
import { leaderBundle } from './space-limit-proposer.ts';

const MIB = 1024 * 1024;

export interface ScriptBudgetOptions {
  readonly self: ReplicaId;
  readonly applier: Pick<Applier, 'store'>;
  readonly connected: ReadonlySet<ReplicaId>;
  readonly observe: Observer;
}

export class ScriptBudget {
  readonly #core: Pick<Paxos, 'configurations'>;
  readonly #options: ScriptBudgetOptions;
  readonly #affordable = new Map<ReplicaId, number>();
  /**
   * The last budget that the current leadership has proposed. Its batches apply in order, so this one will be
   * in force.
   */
  #proposedBytes: number | undefined;
  #reportedBytes: number | undefined;

  constructor(core: Pick<Paxos, 'configurations'>, options: ScriptBudgetOptions) {
    this.#core = core;
    this.#options = options;
    this.#affordable.set(options.self, options.applier.store.scripts.host.affordableBytes);
  }

  /** Records the budget that a peer's hello says it can afford. Release 0.2.0 does not send one. */
  note(peer: ReplicaId, bytes: number | undefined): void {
    if (bytes === undefined) this.#affordable.delete(peer);
    else this.#affordable.set(peer, bytes);
  }

  affordableBy(peer: ReplicaId): number | undefined {
    return this.#affordable.get(peer);
  }

  /** Resets the state for a new leadership. */
  begin(): void {
    this.#proposedBytes = undefined;
  }

  /**
   * True if a different budget should be proposed. Valid only on a leader that has applied its first batch.
   */
  get isDue(): boolean {
    return (
      this.#core.configurations.version >= SINCE.scriptMemory && this.#wantedBytes !== this.#currentBytes
    );
  }

  bundle(): Uint8Array {
    this.#proposedBytes = this.#wantedBytes;
    return leaderBundle(INTERNAL.scriptMemory, [String(this.#proposedBytes)]);
  }

  /** Warns once for each budget that is too large for this replica. */
  review(): void {
    const { store } = this.#options.applier;
    const bytes = store.units.memoryBudgetBytes;
    if (bytes === this.#reportedBytes || !this.#core.configurations.known) return;
    this.#reportedBytes = bytes;
    const { affordableBytes } = store.scripts.host;
    if (bytes <= affordableBytes) return;
    const remedy =
      store.state.agreedVersion < SINCE.scriptMemory
        ? 'The budget is lowered when all members run release 0.3.0 or later. Until then, a script can exhaust the memory of this replica'
        : 'The leader will lower the budget. To keep it, give this replica more memory';
    const text = `scripts may use ${mebibytesText(bytes)}, but this replica can afford only ${mebibytesText(affordableBytes)}. ${remedy}`;
    this.#options.observe({ kind: 'notice', name: 'script-budget-too-large', text });
  }

  get #currentBytes(): number | undefined {
    return this.#proposedBytes ?? loggedScriptMemory(this.#options.applier.store.state);
  }

  get #wantedBytes(): number {
    const { self, connected } = this.#options;
    const current = this.#currentBytes;
    let bytes = SCRIPT_BUDGET_BYTES_MAX;
    for (const { id } of this.#core.configurations.latest?.members ?? []) {
      const affordable = this.#affordable.get(id) ?? current ?? SCRIPT_BUDGET_BYTES_DEFAULT;
      const isPresent = id === self || connected.has(id);
      bytes = Math.min(bytes, affordable, isPresent ? affordable : (current ?? affordable));
    }
    return bytes;
  }
}

export function mebibytesText(bytes: number): string {
  return `${Math.ceil(bytes / MIB)} MiB`;
}
