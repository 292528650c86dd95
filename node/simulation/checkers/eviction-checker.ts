/**
 * Checks every eviction against the naive store, and applies it there. The naive store cannot predict which
 * keys sampling selects, so a real store applies the same log and shows which keys were evicted after each
 * command.
 */
import type { ChangeListener } from '../../src/kv/database/changes/change-listener.ts';
import type { SessionLimits } from '../../src/kv/state/session-limits.ts';
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { BALLOT_NONE, type Slot } from '../../src/paxos/ballot.ts';
import { NOOP } from '../../src/paxos/entry.ts';
import { Applier } from '../../src/replica/apply/applier.ts';
import type { NaiveStore } from '../model/naive-store.ts';
import { IndexObserver } from './index-observer.ts';
import { Violation } from '../violation.ts';

/** A leader that is behind in applying may offer outdated candidates, but not for long. */
const FUTILE_OFFERS_MAX = 100;

/** Once eviction has begun, it may free this share of the limit beyond the excess. */
const HEADROOM_SHARE = 1 / 4096;

interface Eviction {
  readonly database: number;
  readonly key: string;
}

export class EvictionChecker {
  evictions = 0;
  /** The number of consecutive `kv.evict` commands after which a database was still over a limit. */
  #futileOffers = 0;
  readonly #model: NaiveStore;
  readonly #applier: Applier;
  /** Defined in runs with documents. */
  readonly indexes: IndexObserver | undefined;
  /** By revision. */
  readonly #evicted = new Map<number, Eviction>();
  /** The revision before each write of the current slot, by its position. */
  readonly #revisions = new Map<number, number>();

  constructor(
    model: NaiveStore,
    limits: { readonly sessionLimits?: SessionLimits; readonly expireKeysMax?: number },
    hasDocuments: boolean,
  ) {
    this.#model = model;
    const { sessionLimits, expireKeysMax } = limits;
    this.#applier = new Applier(0, () => undefined, { sessionLimits, expireKeysMax });
    this.indexes = hasDocuments ? new IndexObserver(this.#applier.store) : undefined;
    this.#applier.store.changes.setListener(evictionListener(this.#evicted));
    this.#applier.gate = {
      admits: ({ position }, { state }) => this.#revisions.set(position, state.revision).size > 0,
      finished: () => true,
    };
  }

  /** Must be called for each slot, before the naive store executes it. */
  beginSlot(slot: Slot, bytes: Uint8Array | undefined): void {
    this.#revisions.clear();
    this.#applier.store.state.agreedVersion = this.#model.agreedVersion;
    this.#applier.apply({
      slot,
      ballot: BALLOT_NONE,
      value: bytes === undefined ? NOOP : { kind: 'commands', bytes },
    });
    this.indexes?.observe();
  }

  /**
   * Replays the evictions and expirations that the real store performed after the command at this position,
   * which counts from 1.
   */
  afterCommand(position: number, code: number, afterEach: () => void): void {
    const model = this.#model;
    if (!this.#revisions.has(position)) return;
    this.indexes?.inform(model);
    const next = this.#revisions.entries().find(([later]) => later > position);
    const endRevision = next?.[1] ?? this.#applier.store.state.revision;
    const startRevision = model.revision;
    while (model.revision < endRevision) {
      afterEach();
      const crowded = model.crowdedDatabases(model.revision > startRevision ? HEADROOM_SHARE : 0);
      const eviction = this.#evicted.get(model.revision + 1);
      if (eviction !== undefined) this.#evict(eviction, crowded);
      else if (model.expireDue(model.nowMs, 1) === 0 && !model.purge())
        throw new Violation(
          `Replies: revision ${model.revision + 1} is neither a write, an expiry, a purge nor an eviction`,
        );
      this.indexes?.inform(model);
      // A replica may also pause after the last eviction of a slot, before that slot counts as applied.
      afterEach();
    }
    const waiting = model.crowdedDatabases();
    this.#futileOffers = waiting.length === 0 ? 0 : this.#futileOffers + Number(code === INTERNAL.evict);
    if (this.#futileOffers > FUTILE_OFFERS_MAX)
      throw new Violation(
        `EvictionMakesRoom: the leader's candidates free nothing in database ${waiting[0]}`,
      );
    // The index entries of a long document can use up all the work that a write pays for.
    if (this.indexes !== undefined && endRevision > startRevision) return;
    // Only LRU and LFU wait for the leader.
    if (waiting.length > 0 && !waiting.some((database) => /-l[rf]u$/.test(model.eviction.policyOf(database))))
      throw new Violation(`EvictionMakesRoom: database ${waiting[0]} is over a limit after a write`);
  }

  /** Called when the cluster is at rest. */
  checkEnd(): void {
    const [database] = this.#model.crowdedDatabases();
    if (database !== undefined)
      throw new Violation(`EvictionMakesRoom: database ${database} stays over a limit`);
  }

  #evict({ database, key }: Eviction, crowded: readonly number[]): void {
    const { eviction } = this.#model;
    const name = `key ${key} of database ${database}`;
    if (!eviction.allows(database, this.#model.evict(database, key)))
      throw new Violation(`EvictionIsChosen: ${name} was evicted under ${eviction.policyOf(database)}`);
    if (!crowded.includes(database))
      throw new Violation(`EvictionIsNeeded: ${name} was evicted although no limit was exceeded`);
    this.evictions += 1;
    this.#futileOffers = 0;
  }
}

const ignore = (): void => undefined;

function evictionListener(evicted: Map<number, Eviction>): ChangeListener {
  return {
    revisionBytesMax: Infinity,
    forgottenThrough: Infinity,
    put: ignore,
    cleared: ignore,
    swapped: ignore,
    skipped: ignore,
    beforeFlush: ignore,
    removed(key, _previous, revision, reason, _type, database) {
      if (reason === 'evicted') evicted.set(revision, { database, key });
    },
  };
}
