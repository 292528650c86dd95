/**
 * Chooses the limits that must fit every member: the memory budget of scripts, the safe quota and the volume quota. Every
 * replica states in its hello what it can afford. The leader proposes the smallest figures in front of its
 * next batch, so the commands of that batch already run under them.
 *
 * A member's figure can lower a limit even after the link to that member has gone down. Raising a limit needs
 * a link to every member, because an absent member may be small, or may have been restarted with less memory.
 *
 * A cluster whose data predates these limits is exempt: it has no safe quota, and keeps a fixed budget. It loses
 * the exemption once its data fits, but not before it can no longer be rolled back.
 */
import type { Observer } from '../../events/replica-events.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import { evictionSettingsOf, QUOTA_SETTING } from '../../kv/state/eviction-settings.ts';
import { managedSettingsOf } from '../../kv/state/managed-settings.ts';
import { encodeSafeQuota, loggedSafeQuota, type SafeQuota } from '../../kv/state/safe-quota.ts';
import {
  loggedScriptMemory,
  SCRIPT_BUDGET_BYTES_DEFAULT,
  SCRIPT_BUDGET_BYTES_EXEMPT,
  SCRIPT_BUDGET_BYTES_MAX,
} from '../../kv/state/script-memory.ts';
import { ENFORCE_MEMORY_SETTING, settingOf, UNSET } from '../../kv/state/settings.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import { SINCE } from '../../paxos/cluster-version.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { type Capacity, UNLIMITED } from '../../replication/step-command.ts';
import type { Applier } from '../apply/applier.ts';
import type { LeaderCommandSource } from '../bundles/leader-commands.ts';

const MIB = 1024 * 1024;
/** The share of the safe quota within which data fits. Enforcing the quota then refuses and evicts nothing. */
const FITTING_SHARE = 0.9;

/** What a replica can afford, in bytes. */
export interface MemoryFigures {
  /** The largest memory budget of scripts. */
  readonly scriptMemory?: number | undefined;
  /** The largest data size in memory, and on disk. */
  readonly dataMemory?: number | undefined;
  readonly dataVolume?: number | undefined;
  /** See `ClientReserve`. Unlike the others, it is not a capacity, and the largest one counts. */
  readonly clientMemory?: number | undefined;
}

export interface MemoryAgreementOptions {
  readonly self: ReplicaId;
  readonly own: MemoryFigures;
  /**
   * Set if the members share a machine. Their figures then grow to the limits in the log, up to these, so the
   * smaller figure of one that has yet to catch up lowers no limit.
   */
  readonly sharedCeiling?: MemoryFigures | undefined;
  readonly applier: Pick<Applier, 'store'>;
  readonly connected: ReadonlySet<ReplicaId>;
  readonly observe: Observer;
}

export class MemoryAgreement implements LeaderCommandSource {
  readonly #core: Pick<Paxos, 'configurations'>;
  readonly #options: MemoryAgreementOptions;
  readonly #figures = new Map<ReplicaId, MemoryFigures>();
  /**
   * The last budget that the current leadership has proposed. Its batches apply in order, so this one will be
   * in force.
   */
  #proposedBytes: number | undefined;
  #proposedQuota: SafeQuota | undefined;
  #reportedBytes: number | undefined;
  #reportedQuotaBytes: number | undefined;
  #reportedFlagBytes: number | undefined;

  constructor(core: Pick<Paxos, 'configurations'>, options: MemoryAgreementOptions) {
    this.#core = core;
    this.#options = options;
    this.#figures.set(options.self, options.own);
  }

  /** Records the figures in a peer's hello. */
  note(peer: ReplicaId, { scriptMemory, dataMemory, dataVolume, clientMemory }: MemoryFigures): void {
    this.#figures.set(peer, { scriptMemory, dataMemory, dataVolume, clientMemory });
  }

  affordableBy(peer: ReplicaId): number | undefined {
    return this.#figures.get(peer)?.scriptMemory;
  }

  /** What the smallest member can afford, among those that have stated it. */
  get capacity(): Capacity {
    return {
      scriptBytes: Math.min(UNLIMITED.scriptBytes, this.#smallest('scriptMemory', undefined, Infinity)),
      dataBytes: Math.min(UNLIMITED.dataBytes, this.#smallest('dataMemory', undefined, Infinity)),
    };
  }

  begin(): void {
    this.#proposedBytes = undefined;
    this.#proposedQuota = undefined;
  }

  isDue(): boolean {
    return this.#dueBudgetBytes() !== undefined || this.#dueQuota() !== undefined;
  }

  commandsFor(): QueuedCommand[] {
    const commands: QueuedCommand[] = [];
    const bytes = this.#dueBudgetBytes();
    if (bytes !== undefined) {
      this.#proposedBytes = bytes;
      commands.push({ code: INTERNAL.scriptMemory, args: [String(bytes)] });
    }
    const quota = this.#dueQuota();
    if (quota !== undefined) {
      this.#proposedQuota = quota;
      commands.push({ code: INTERNAL.safeQuota, args: encodeSafeQuota(quota) });
    }
    return commands;
  }

  /** Warns once about each agreed limit that does not protect this replica, or has no effect. */
  review(): void {
    this.#reviewBudget();
    this.#reviewQuota();
    this.#reviewQuotaFlag();
  }

  /** An operator who restarts the replicas with a different quota flag must be told why it has no effect. */
  #reviewQuotaFlag(): void {
    const { definitions, growth } = this.#options.applier.store.state;
    const { quotaBytes = growth.quotaBytes } = evictionSettingsOf(definitions);
    // The operator changes the flag and the setting together, but the flag arrives later.
    const isOverridden =
      growth.quotaBytes !== 0 &&
      quotaBytes !== growth.quotaBytes &&
      !managedSettingsOf(definitions).has(QUOTA_SETTING);
    const reportedBytes = this.#reportedFlagBytes;
    this.#reportedFlagBytes = isOverridden ? growth.quotaBytes : undefined;
    if (!isOverridden || reportedBytes === growth.quotaBytes) return;
    const text =
      `--data-quota of ${growth.quotaBytes} bytes has no effect, because maxmemory was set to ${quotaBytes}. ` +
      `To return to the flag, run CONFIG SET ${QUOTA_SETTING} ${UNSET}`;
    this.#options.observe({ kind: 'notice', name: 'data-quota-overridden', text });
  }

  #reviewBudget(): void {
    const { store } = this.#options.applier;
    const bytes = store.units.memoryBudgetBytes;
    if (bytes === this.#reportedBytes || !this.#core.configurations.known) return;
    // A new cluster has the default budget only until its first leader has chosen one.
    if (store.state.revision === 0 && loggedScriptMemory(store.state) === undefined) return;
    this.#reportedBytes = bytes;
    const { affordableBytes } = store.scripts.host;
    // An exempt cluster gets the warning about its quota instead.
    if (bytes <= affordableBytes || loggedSafeQuota(store.state)?.isEnforced === false) return;
    const text = `scripts may use ${mebibytesText(bytes)}, but this replica can afford only ${mebibytesText(affordableBytes)}. The leader will lower the budget. To keep it, give this replica more memory`;
    this.#options.observe({ kind: 'notice', name: 'script-budget-too-large', text });
  }

  #reviewQuota(): void {
    const quota = loggedSafeQuota(this.#options.applier.store.state);
    if (quota === undefined || quota.isEnforced || quota.bytes === this.#reportedQuotaBytes) return;
    this.#reportedQuotaBytes = quota.bytes;
    const text =
      `the smallest member can safely hold ${mebibytesText(quota.bytes)} of data, but this is not enforced, so clients can exhaust ` +
      `its memory. With ${ENFORCE_MEMORY_SETTING} auto, it will be enforced once the upgrade is finished and the data fits`;
    this.#options.observe({ kind: 'notice', name: 'safe-quota-not-enforced', text });
  }

  #dueBudgetBytes(): number | undefined {
    const current = this.#proposedBytes ?? loggedScriptMemory(this.#options.applier.store.state);
    const smallest = this.#smallest('scriptMemory', current, SCRIPT_BUDGET_BYTES_DEFAULT);
    const bytesMin = this.#isEnforced() ? 0 : SCRIPT_BUDGET_BYTES_EXEMPT;
    const bytes = Math.min(Math.max(smallest, bytesMin), SCRIPT_BUDGET_BYTES_MAX);
    return bytes === current ? undefined : bytes;
  }

  #dueQuota(): SafeQuota | undefined {
    const current = this.#proposedQuota ?? loggedSafeQuota(this.#options.applier.store.state);
    const bytes = this.#smallest('dataMemory', current?.bytes, Infinity);
    if (bytes === Infinity) return undefined;
    const volumeBytes = this.#volumeQuota(current?.volumeBytes);
    const wanted = { bytes, isEnforced: this.#isEnforced(), volumeBytes, clientBytes: this.#clientBytes() };
    return isSameQuota(wanted, current) ? undefined : wanted;
  }

  /** The share of a shared disk varies between starts. A quota below the data would stop the workers too. */
  #volumeQuota(currentBytes: number | undefined): number {
    if (this.#core.configurations.version < SINCE.volumeQuota) return 0;
    const bytes = this.#smallest('dataVolume', currentBytes, 0);
    const { state, quota } = this.#options.applier.store;
    const fits = quota.usedBytes <= Math.max(bytes, loggedSafeQuota(state)?.bytes ?? 0);
    return fits ? bytes : Math.max(bytes, currentBytes ?? 0);
  }

  #clientBytes(): number {
    if (this.#core.configurations.version < SINCE.volumeQuota) return 0;
    const { self, connected } = this.#options;
    let bytes = 0;
    for (const [id, { clientMemory = 0 }] of this.#figures)
      if (id === self || connected.has(id)) bytes = Math.max(bytes, clientMemory);
    return bytes;
  }

  #isEnforced(): boolean {
    const { state, quota } = this.#options.applier.store;
    const setting = settingOf(state.definitions, ENFORCE_MEMORY_SETTING);
    if (setting !== 'auto') return setting === 'yes';
    const current = this.#proposedQuota ?? loggedSafeQuota(state);
    // The revision does not show whether there has been a key, because a forced promotion raises it.
    const hasHadKeys = state.revision > 0 && state.createSequence > 0;
    if (current === undefined) return !hasHadKeys;
    if (current.isEnforced || this.#core.configurations.version < SINCE.lapsingExemptions)
      return current.isEnforced;
    return quota.usedBytes <= FITTING_SHARE * this.#smallest('dataMemory', current.bytes, Infinity);
  }

  /** `unknownBytes` stands in for a member that has stated nothing, as long as the log has set no limit. */
  #smallest(figure: keyof MemoryFigures, currentBytes: number | undefined, unknownBytes: number): number {
    const { self, connected, sharedCeiling } = this.#options;
    let bytes = Infinity;
    for (const { id } of this.#core.configurations.latest?.members ?? []) {
      const affordable = this.#figures.get(id)?.[figure] ?? currentBytes ?? unknownBytes;
      const isPresent = id === self || connected.has(id);
      bytes = Math.min(bytes, affordable, isPresent ? affordable : (currentBytes ?? affordable));
    }
    return Math.max(bytes, Math.min(currentBytes ?? 0, sharedCeiling?.[figure] ?? 0));
  }
}

function isSameQuota(one: SafeQuota, other: SafeQuota | undefined): boolean {
  return (
    one.bytes === other?.bytes &&
    one.isEnforced === other.isEnforced &&
    one.volumeBytes === other.volumeBytes &&
    one.clientBytes === other.clientBytes
  );
}

export function mebibytesText(bytes: number): string {
  return `${Math.ceil(bytes / MIB)} MiB`;
}
