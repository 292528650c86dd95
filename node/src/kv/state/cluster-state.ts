/** The replicated state that does not belong to one database. Only entries of the log change it. */
import type { Rules } from '../keyspace/keyspace.ts';
import type { OwnedSlots } from '../sharding/owned-slots.ts';
import { Definitions } from './definitions.ts';
import { Deliveries } from './deliveries.ts';
import { Digest } from './digest.ts';
import type { EvictionCandidates } from './eviction-candidates.ts';
import { Gateways } from './gateways.ts';
import { RecentDeletions } from './recent-deletions.ts';
import type { SessionLimits } from './session-limits.ts';
import { Sessions } from './sessions.ts';
import { type GrowthBounds, NO_BOUNDS } from './space-limits.ts';
import { LoggedSubscriberCounts } from './subscriber-counts.ts';
import { Uploads } from './uploads.ts';
import { Waits } from './waits.ts';

export abstract class ClusterState {
  /** The entries of search indexes that the current write has changed. Snapshots do not need it. */
  changedIndexEntries = 0;
  /** The rules that apply at the current slot. `VersionedState` selects them. */
  abstract readonly rules: Rules;
  /** The log's time: the stamp of the newest batch that has been applied or is being applied. */
  timeMs = 0;
  growth: GrowthBounds = NO_BOUNDS;
  /** Undefined unless the cluster is sharded. The applier sets it. */
  shard: OwnedSlots | undefined;
  /** Called directly before a step of the log changes `shard`. It is not part of the state. */
  beforeShardChange: (() => void) | undefined;
  /** Defined from `kv.evict` to the end of its batch. */
  evictionCandidates: EvictionCandidates | undefined;
  /** Covers everything that has been applied so far. */
  readonly digest = new Digest();
  readonly definitions = new Definitions(this.digest);
  readonly subscribers = new LoggedSubscriberCounts(this.definitions);
  readonly sessions: Sessions;
  readonly waits = new Waits();
  readonly deliveries = new Deliveries();
  readonly recentDeletions = new RecentDeletions();
  readonly uploads = new Uploads();
  readonly gateways: Gateways;
  #revision = 0;
  #pendingRevision = 0;
  #createSequence = 0;

  constructor(sessionLimits: SessionLimits) {
    // The digest shows at once that replicas have evicted different sessions. A reply would show it only when
    // the client returns.
    this.sessions = new Sessions(sessionLimits, (id) => this.digest.mixString(id));
    this.gateways = new Gateways(this.waits, this.deliveries, sessionLimits.gatewayBytesMax);
  }

  /**
   * The number of changes so far. A command, a whole transaction and the expiry of a key each count as one.
   */
  get revision(): number {
    return this.#revision;
  }

  /** The revision that the current command gets if it changes something. */
  get pendingRevision(): number {
    return this.#pendingRevision;
  }

  /** The last number that `nextCreateSequence` has returned. */
  get createSequence(): number {
    return this.#createSequence;
  }

  /** An expiry time at or before this time has passed. It is 0 unless the rules hide expired keys. */
  get expiryCutoffMs(): number {
    return this.rules.hidesExpiredKeys ? this.timeMs : 0;
  }

  /** Adds a batch to the digest before its commands are executed. */
  mixBatch(slot: number, checksum: number): void {
    this.digest.mixInteger(slot);
    this.digest.mix(checksum);
  }

  /** Starts a write. All its changes share the next revision. */
  beginChange(): void {
    this.#pendingRevision = this.#revision + 1;
    this.changedIndexEntries = 0;
  }

  /** Records that the current write has changed something, and returns its revision. */
  takeRevision(): number {
    this.#revision = this.#pendingRevision;
    return this.#revision;
  }

  /** Numbers new keys and newly blocked clients in the order of their arrival. */
  nextCreateSequence(): number {
    this.#createSequence += 1;
    return this.#createSequence;
  }

  /** Resets the counters after a rollback. The current write keeps its pending revision. */
  rollBackCounters(revision: number, createSequence: number): void {
    this.#revision = revision;
    this.#createSequence = createSequence;
  }

  /** Sets the counters of a new state to those of a snapshot, or raises the revision. */
  restoreCounters(revision: number, createSequence: number): void {
    this.#revision = revision;
    this.#createSequence = createSequence;
    // Restored pages must not look newer than the snapshot, because the next view has to include them.
    this.#pendingRevision = revision;
  }
}
