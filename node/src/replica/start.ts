/**
 * Starts a replica from its data directory. It loads the newest snapshot, replays the log entries after it
 * that are known to be chosen, and only then starts the core.
 */
import { Corruption } from '../../lib/errors.ts';
import type { DigestHistory } from '../kv/state/digest-history.ts';
import type { SessionLimits } from '../kv/state/session-limits.ts';
import { HeldRuns } from '../kv/heap/cold/held-runs.ts';
import { compareBallots, type Slot } from '../paxos/ballot.ts';
import type { ActiveConfiguration, Member } from '../paxos/configuration.ts';
import { provenChosen } from '../paxos/acceptor.ts';
import { ConfigurationHistory } from '../paxos/configuration-history.ts';
import type { Done } from '../storage/files/files.ts';
import { WriteAheadLog } from '../storage/write-ahead-log.ts';
import type { WalOptions, Recovered } from '../storage/write-ahead-log.ts';
import { snapshotName } from '../storage/snapshot/file-name.ts';
import { Snapshots } from '../storage/snapshot/snapshots.ts';
import { Applier, type ApplierOptions } from './apply/applier.ts';
import type { ApplyFailure, ApplyGate } from './apply/apply-failure.ts';
import type { RequestGuard } from '../flow/guard/pressure.ts';
import { cachesOf } from './apply/store-caches.ts';
import { LargeScripts } from './members/large-scripts.ts';
import { REPLAY_BYTES } from './limits.ts';
import { type AssembledReplica, assembleReplica } from './assemble.ts';
import type { ReplicaOptions } from './replica-options.ts';
import { PendingWrites } from './bundles/pending-writes.ts';
import { type RestoredSnapshot, restoreSnapshot } from '../storage/snapshot/restore.ts';

/** How far the start has come: in bytes of the snapshot, or in slots of the log after it. */
export interface LoadStep {
  readonly phase: 'snapshot' | 'log';
  readonly done: number;
  readonly total: number;
}

export type StartOptions = Omit<
  ReplicaOptions,
  | 'self'
  | 'cluster'
  | 'start'
  | 'startedAtMs'
  | 'log'
  | 'snapshots'
  | 'replayed'
  | 'fatal'
  | 'applier'
  | 'largeScripts'
  | 'pendingWrites'
  | 'restored'
  | 'links'
> & {
  readonly guard?: RequestGuard;
  readonly logOptions: Omit<WalOptions, 'coveredThrough' | 'highWater' | 'isCopy'>;
  /** Records the digest at each slot. */
  readonly digests?: DigestHistory;
  /** Creates the links. It is called once the replica's id is known, and before the replica is assembled. */
  readonly makeLinks: (identity: Recovered) => ReplicaOptions['links'];
  /**
   * Defaults to `SESSION_LIMITS`. The simulator lowers them so that its session tables sometimes overflow.
   */
  readonly sessionLimits?: SessionLimits;
  /** See `ApplierOptions`. */
  readonly expireKeysMax?: number;
  /** See `ApplierOptions`. */
  readonly hashSeed?: number;
  /** See `ApplierOptions`. */
  readonly coldTier?: ApplierOptions['coldTier'];
  /** Gets the last slot that the log holds, and returns the gate for applying it. */
  readonly makeGate?: (through: Slot) => ApplyGate;
  readonly onProgress?: (step: LoadStep) => void;
};

export interface Started {
  readonly replica: AssembledReplica;
  readonly log: WriteAheadLog;
  readonly recovered: Recovered;
  /** The members of every configuration in the snapshot and the replayed log, including former members. */
  readonly knownMembers: readonly Member[];
  /** True if replay has failed or the replica had diverged. It is closed, and only reports its status. */
  readonly isHalted: boolean;
  /** Set if replay has failed. */
  readonly failure: ApplyFailure | undefined;
}

/** No other process may use the files any more: the wait for forgotten leases counts from this call. */
export function startReplica(options: StartOptions, done: Done<Started>): void {
  const startedAtMs = options.clock.nowMs();
  Snapshots.open(options.files, (snapshotError, snapshots) => {
    if (snapshotError !== undefined) return fail(done, snapshotError);
    WriteAheadLog.open(options.files, logOptionsOf(options, snapshots), (logError, opened) => {
      if (logError !== undefined) return fail(done, logError);
      const pendingWrites = new PendingWrites(options.incarnation);
      const applier = new Applier(options.incarnation, (first) => pendingWrites.take(first), options);
      const { log, recovered } = opened;
      restore(snapshots, recovered, applier, options, (restoreError, active) => {
        if (restoreError !== undefined) return fail(done, restoreError);
        // Attach before replay, so that watches get the changes retained in the log and can resume after a
        // restart.
        options.storeListener?.attach(applier.store);
        const largeScripts = new LargeScripts(applier, options);
        applier.store.scripts.host = largeScripts;
        if (options.guard !== undefined) options.guard.caches = cachesOf(applier);
        const configurations = new ConfigurationHistory(active);
        const [first, last] = [applier.applied, recovered.entries.at(-1)?.slot ?? recovered.chosen];
        const replay = new Replay(log, applier, configurations, () =>
          options.onProgress?.({ phase: 'log', done: applier.applied - first, total: last - first }),
        );
        applier.gate = options.makeGate?.(last);
        replay.run(recovered, (replayError) => {
          if (applier.failure !== undefined && options.halted === undefined) throw replayError;
          if (replayError !== undefined && applier.failure === undefined) return fail(done, replayError);
          countStart(log, recovered, (identity) => {
            const parts = {
              log,
              snapshots,
              applier,
              largeScripts,
              pendingWrites,
              replayed: replay.replayed,
              startedAtMs,
            };
            done(undefined, {
              ...begin(options, identity, configurations, parts),
              knownMembers: replay.members,
            });
          });
        });
      });
    });
  });
}

function logOptionsOf(
  { logOptions, after, observe, copied }: StartOptions,
  snapshots: Snapshots,
): WalOptions {
  return {
    ...logOptions,
    coveredThrough: snapshots.newest?.slot ?? 0,
    highWater: { after, warn: (text) => observe({ kind: 'notice', name: 'high-water-mark', text }) },
    isCopy: copied !== undefined,
  };
}

/** Assembles the replica once recovery is complete. */
function begin(
  options: StartOptions,
  recovered: Recovered,
  configurations: ConfigurationHistory,
  parts: Pick<
    ReplicaOptions,
    'log' | 'snapshots' | 'applier' | 'largeScripts' | 'pendingWrites' | 'replayed' | 'startedAtMs'
  >,
): Omit<Started, 'knownMembers'> {
  const { applier, log } = parts;
  const { replica: self, cluster, start, promised } = recovered;
  const chosen = applier.applied;
  const { failure } = applier;
  // A halted replica never votes, so its core needs no entries.
  const entries = failure === undefined ? recovered.entries.filter((entry) => entry.slot > chosen) : [];
  const replica = assembleReplica({
    ...options,
    ...parts,
    self,
    cluster,
    start,
    fatal: options.logOptions.fatal,
    restored: { promised, chosen, entries, configurations: configurations.all },
    links: options.makeLinks(recovered),
  });
  // An entry with a ballot above the recorded promise implies a promise, but only while the log retains that
  // entry. Record the promise explicitly.
  const impliedPromise = replica.core.promised;
  if (compareBallots(impliedPromise, promised) > 0) log.append({ kind: 'promise', ballot: impliedPromise });
  const isHalted = failure !== undefined || options.divergence !== undefined;
  if (isHalted) replica.loop.close();
  return { replica, log, recovered, isHalted, failure };
}

/** A log of cluster version 1 has no count of the replica's starts. */
function countStart(log: WriteAheadLog, recovered: Recovered, done: (recovered: Recovered) => void): void {
  if (recovered.start > 0) return done(recovered);
  log.countStarts();
  log.whenDurable(() => done({ ...recovered, start: 1 }));
  log.flush();
}

/** Loads the newest snapshot, if there is one, and returns the configurations in it. */
function restore(
  snapshots: Snapshots,
  recovered: Recovered,
  applier: Applier,
  { onLoading, onProgress, coldTier }: StartOptions,
  done: Done<readonly ActiveConfiguration[]>,
): void {
  if (snapshots.newest === undefined) return done(undefined, []);
  const { slot, bytes } = snapshots.newest;
  const store = applier.store.createEmpty();
  const readInto: Parameters<typeof restoreSnapshot>[1] = (offset, target, then) => {
    onLoading?.(store);
    onProgress?.({ phase: 'snapshot', done: offset, total: bytes });
    snapshots.readInto(slot, offset, target, then);
  };
  const held = new HeldRuns();
  const loaded: Done<RestoredSnapshot> = (error, restored) => {
    if (error !== undefined) return done(damaged(slot, error), []);
    const { header } = restored;
    if (header.applier.applied !== slot || header.cluster !== (recovered.cluster ?? header.cluster)) {
      return done(damaged(slot, new Corruption('it belongs to a different slot or cluster')), []);
    }
    applier.takeOver(header.applier, store);
    if (header.isLocal !== true) return done(undefined, header.configurations);
    snapshots.adopt(held, (runsError) => done(runsError && damaged(slot, runsError), header.configurations));
  };
  restoreSnapshot(store, readInto, loaded, coldTier && { files: coldTier.files, held });
}

function damaged(slot: number, cause: Error): Error {
  if (!(cause instanceof Corruption)) return cause;
  return new Corruption(
    `${snapshotName(slot)}: ${cause.message}. The log no longer has these entries, but the other replicas do. Remove this ` +
      'data directory and add the replica as a new member',
    { cause },
  );
}

class Replay {
  readonly #log: WriteAheadLog;
  readonly #applier: Applier;
  readonly #configurations: ConfigurationHistory;
  readonly #onEntry: () => void;
  readonly replayed = { bytes: 0, work: 0 };
  readonly members: Member[];

  constructor(
    log: WriteAheadLog,
    applier: Applier,
    configurations: ConfigurationHistory,
    onEntry: () => void,
  ) {
    this.#log = log;
    this.#onEntry = onEntry;
    this.#applier = applier;
    this.#configurations = configurations;
    this.members = [...configurations.membersFrom(0)];
  }

  /** Replays the slots that the log records as chosen, then those that its entries prove to be chosen. */
  run({ chosen, entries }: Recovered, done: Done): void {
    // Slot 1 is stored only as chosen. It holds alpha, which the proof needs.
    const known = entries[0]?.slot === 1 ? 1 : chosen;
    const above = entries.filter(({ slot }) => slot > known);
    this.#replayThrough(known, (error) => {
      if (error !== undefined) return done(error);
      this.#replayThrough(provenChosen(known, above, this.#configurations.alpha), done);
    });
  }

  #replayThrough(slot: Slot, done: Done): void {
    if (this.#applier.applied === slot) return done(undefined);
    this.#log.read(this.#applier.applied + 1, slot, REPLAY_BYTES, (error, entries) => {
      if (error !== undefined) return done(error);
      for (const entry of entries) {
        this.#onEntry();
        const workBefore = this.#applier.store.work.total;
        try {
          this.#applier.apply(entry);
        } catch (applyError) {
          return done(applyError as Error);
        }
        this.replayed.bytes += entry.record?.length ?? 0;
        this.replayed.work += this.#applier.store.work.total - workBefore;
        const { value } = entry;
        if (value.kind !== 'configuration') continue;
        this.#configurations.learn(entry.slot, value.configuration);
        this.members.push(...value.configuration.members);
      }
      this.#configurations.forgetThrough(this.#applier.applied - this.#configurations.alpha);
      this.#replayThrough(slot, done);
    });
  }
}

/** Reports an error. The callback gets no value in that case. */
function fail(done: Done<Started>, error: Error): void {
  done(error, undefined as never);
}
