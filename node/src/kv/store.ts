/**
 * The state machine. It is a pure function of its input: the same commands with the same stamps give the same
 * state, replies and digest on every replica. This class only assembles the parts, which callers use
 * directly.
 */
import assert from 'node:assert/strict';
import { ActiveExpiry } from './database/active-expiry.ts';
import { AtomicUnits } from './database/rollback/atomic-units.ts';
import { ChangeFeed } from './database/changes/change-feed.ts';
import { Databases } from './database/databases.ts';
import { DeletionHistory } from './database/deletion-history.ts';
import { Effects } from './database/changes/effects.ts';
import { ColdMover } from './database/memory/cold-mover.ts';
import { MemoryReclaimer } from './database/memory/memory-reclaimer.ts';
import { Quota } from './database/quota.ts';
import type { SharedParts } from './database/shared-parts.ts';
import type { DatabaseStorage } from './database/storage.ts';
import { type StoreHeader, StoreView } from './database/store-view.ts';
import { Evictor } from './eviction/evictor.ts';
import { UsageTracker } from './eviction/usage-tracker.ts';
import { Admission } from './execution/admission.ts';
import { AgreedCommands } from './execution/agreed-commands.ts';
import { Executor } from './execution/executor.ts';
import { ScriptRehearsal } from './execution/script-rehearsal.ts';
import type { ColdTier } from './heap/cold/cold-tier.ts';
import type { Keyspace } from './keyspace/keyspace.ts';
import { VIEWS_OPEN_MAX } from './limits.ts';
import { VersionedState } from './rules/selection.ts';
import { ScriptEnvironment } from './scope/script-environment.ts';
import type { StoreRules, StoreScope } from './scope/store-scope.ts';
import { deliveriesImage } from './state/delivery-images.ts';
import { gatewaysImage } from './state/gateway-images.ts';
import { MemoryAccount } from './state/memory-account.ts';
import { SESSION_LIMITS, type SessionLimits } from './state/session-limits.ts';
import { Tallies } from './state/tallies.ts';
import { WorkMeter } from './metering/work-meter.ts';
import { purgeDeletedRows } from './search/storage/deleted-rows.ts';
import { updateIndexes } from './search/storage/index-updates.ts';

export class Store implements StoreScope {
  readonly state: VersionedState;
  readonly work = new WorkMeter();
  readonly effects: Effects;
  readonly changes = new ChangeFeed();
  readonly deletions = new DeletionHistory();
  readonly updateIndexes = updateIndexes;
  readonly purgeIndexes = purgeDeletedRows;
  readonly scripts = new ScriptEnvironment();
  readonly rehearsal: ScriptRehearsal = new ScriptRehearsal(this);
  readonly account: MemoryAccount;
  readonly quota: Quota;
  readonly units: AtomicUnits;
  readonly commands: AgreedCommands;
  readonly admission: Admission;
  readonly executor: Executor;
  readonly reclaimer: MemoryReclaimer;
  readonly mover: ColdMover | undefined;
  readonly databases: Databases;
  readonly expiry: ActiveExpiry;
  readonly evictor: Evictor;
  readonly usage: UsageTracker;
  tallies = new Tallies();
  longArgument: SharedParts['longArgument'];

  readonly #hashSeed: number;
  #isReleased = false;
  #openViews = 0;

  /**
   * The limits affect how commands apply, so every replica of a cluster must have the same ones. The seed is
   * random and differs between replicas: see `KeyIndex`. Without a tier, all values stay in memory.
   */
  constructor(sessionLimits: SessionLimits = SESSION_LIMITS, hashSeed = 0, tier?: ColdTier) {
    this.mover = tier && new ColdMover(this, tier);
    this.#hashSeed = hashSeed;
    this.state = new VersionedState(sessionLimits);
    this.effects = new Effects(this.state, () => this.units.memoryBudgetBytes / 2);
    this.account = new MemoryAccount(this);
    this.quota = new Quota(this);
    this.units = new AtomicUnits(this, this.quota);
    this.databases = new Databases(this, hashSeed);
    this.expiry = new ActiveExpiry(this, this.databases);
    this.evictor = new Evictor(this);
    this.usage = new UsageTracker(this, hashSeed);
    this.reclaimer = new MemoryReclaimer(this.state, this.databases, this.changes, this.mover);
    this.commands = new AgreedCommands(this.state);
    this.admission = new Admission(this.state, this.work, this.units, this.databases);
    this.executor = new Executor(this);
  }

  get rules(): StoreRules {
    return this.state.rules;
  }

  /** The keyspace of the selected database, which is database 0 between commands. */
  get keyspace(): Keyspace {
    return this.databases.selected.keyspace;
  }

  /** The storage of the selected database. */
  get storage(): DatabaseStorage {
    return this.databases.selected.storage;
  }

  /** Creates an empty store with the same limits, into which a snapshot can be restored. */
  createEmpty(): Store {
    return new Store(this.state.sessions.limits, this.#hashSeed, this.mover?.tier);
  }

  /**
   * Drops all keys, to make room for the store that will replace this one. The rest of the state stays,
   * because clients still have to authenticate. No command may run on this store afterwards.
   */
  release(): void {
    this.#isReleased = true;
    for (const { storage } of this.databases.all) {
      storage.records.retire();
      storage.replaceRecords();
      storage.closedViews.length = 0;
    }
  }

  get isReleased(): boolean {
    return this.#isReleased;
  }

  /** Captures the whole state, to be read over many turns. The caller must close the view. */
  openView(): StoreView {
    const { state, databases, deletions } = this;
    assert(this.#openViews < VIEWS_OPEN_MAX, 'views-are-closed: each view is closed by its opener');
    const header: StoreHeader = {
      revision: state.revision,
      createSequence: state.createSequence,
      digest: state.digest.state,
      deletedAllAt: databases.open(0).storage.replacedAt,
      growth: state.growth,
      keys: databases.size,
    };
    const images = {
      deletions: deletions.image(),
      sessions: state.sessions.image(),
      waits: state.waits.image(),
      definitions: state.definitions.image(),
      uploads: state.uploads.image(),
      gateways: gatewaysImage(state.gateways),
      recentDeletions: state.recentDeletions.image(),
      deliveries: deliveriesImage(state.deliveries),
    };
    this.#openViews += 1;
    return new StoreView(header, images, databases, () => {
      this.#openViews -= 1;
      images.uploads.close();
    });
  }
}

/** Follows the changes of a replica's store, even after a snapshot has replaced that store. */
export interface StoreListener {
  /** True while a client waits for changes. */
  readonly isWatched: boolean;
  /** The store is complete, and the listener's history begins at its revision. */
  attach(store: Store): void;
}
