/**
 * Keeps the usage marks of the databases whose policy is LRU or LFU, or of all with `track-idle-time`. Every
 * replica sees all writes, but only its own reads, so it collects hints about those for its peers. A lost
 * hint costs hits, never safety.
 */
import type { Databases } from '../database/databases.ts';
import type { Command } from '../declaration/command.ts';
import { keysOfRequest } from '../declaration/command-keys.ts';
import { type UsageKind, UsageMarks, type UsageSource } from '../heap/usage-marks.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { type EvictionPolicy, evictionPolicyOf, evictionSettingsOf } from '../state/eviction-settings.ts';
import { runsScript } from '../wrappers/internal-codes.ts';
import { RandomNumbers } from './random-numbers.ts';

/** The mark that a replica has for a key that it has read. */
export interface UsageHint {
  readonly database: number;
  readonly createSequence: number;
  readonly kind: UsageKind;
  readonly mark: number;
}

interface TrackedStore {
  readonly state: ClusterState;
  readonly databases: Databases;
}

/** Merging this many takes a peer a few milliseconds. Further reads change only the local marks. */
const HINTS_MAX = 4_096;

/** As in Redis, these commands look at a key without counting as a use. */
const INSPECTIONS: ReadonlySet<string> = new Set(
  'EXISTS TYPE TTL PTTL EXPIRETIME PEXPIRETIME OBJECT MEMORY kv.watch'.split(' '),
);

export function usageKindOf(policy: EvictionPolicy): UsageKind | undefined {
  if (policy.endsWith('-lru')) return 'lru';
  return policy.endsWith('-lfu') ? 'lfu' : undefined;
}

export class UsageTracker implements UsageSource {
  /** False while no database has marks. */
  isActive = false;
  nowMs = 0;
  readonly #store: TrackedStore;
  readonly #random: RandomNumbers;
  #hints: UsageHint[] = [];

  constructor(store: TrackedStore, seed: number) {
    this.#store = store;
    this.#random = new RandomNumbers(seed);
  }

  random(): number {
    return this.#random.next();
  }

  /** Gives each database the marks that its policy needs, after a flush, a swap or a change of policy. */
  review(nowMs: number): void {
    const { state, databases } = this.#store;
    const { mayEvict, tracksIdleTime } = evictionSettingsOf(state.definitions);
    if (!this.isActive && !mayEvict && !tracksIdleTime) return;
    this.nowMs = nowMs;
    this.isActive = false;
    for (const { storage } of databases.all) {
      const { records, index } = storage;
      const kind =
        usageKindOf(evictionPolicyOf(state.definitions, index)) ?? (tracksIdleTime ? 'lru' : undefined);
      if (kind !== records.usage?.kind) records.usage = kind && new UsageMarks(kind, this);
      this.isActive ||= kind !== undefined;
    }
  }

  /**
   * Marks the keys of a command that is about to run in the selected database. `isLocal` means that no other
   * replica executes it.
   */
  noteCommand(command: Command, args: readonly string[], nowMs: number, isLocal: boolean): void {
    this.nowMs = nowMs;
    // The commands that a script calls are noted themselves.
    if (INSPECTIONS.has(command.name) || runsScript(command.code)) return;
    if (command.countKeys !== undefined || command.subcommands.length > 0) {
      for (const { key } of keysOfRequest(command, args)) this.#noteKey(key, isLocal);
      return;
    }
    const { first, last, step } = command.keys;
    if (first === 0) return;
    const end = last < 0 ? args.length + 1 + last : Math.min(last, args.length);
    for (let at = first - 1; at < end; at += step) this.#noteKey(args[at] as string, isLocal);
  }

  /** Returns the hints since the last call. */
  takeHints(): readonly UsageHint[] {
    const hints = this.#hints;
    this.#hints = [];
    return hints;
  }

  /** Hints about keys that this replica does not have, or not yet, are ignored. */
  merge(hints: readonly UsageHint[], nowMs: number): void {
    this.review(nowMs);
    const byIndex = new Map(this.#store.databases.all.map(({ storage }) => [storage.index, storage.records]));
    for (const { database, createSequence, kind, mark } of hints) {
      const records = byIndex.get(database);
      if (records?.usage?.kind !== kind) continue;
      const id = records.byCreation.find(createSequence);
      if (id !== undefined) records.usage.merge(id, mark);
    }
  }

  #noteKey(key: string, isLocal: boolean): void {
    const { records, index } = this.#store.databases.selected.storage;
    const { usage } = records;
    if (usage === undefined) return;
    const id = records.idOf(key);
    if (id < 0 || !usage.noteUsed(id) || !isLocal || this.#hints.length >= HINTS_MAX) return;
    const createSequence = records.heap.createSequenceOf(id);
    this.#hints.push({ database: index, createSequence, kind: usage.kind, mark: usage.markOf(id) });
  }
}
