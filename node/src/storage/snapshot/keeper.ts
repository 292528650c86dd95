/**
 * Coordinates the snapshots of a replica. It takes them, truncates the log that they cover, serves them to
 * peers that are behind, and fetches one when this replica is behind. It also verifies the files, and repairs
 * damaged ones with a new snapshot.
 *
 *     applied ──► taker ──► file ──► old log segments are deleted
 *                            │
 *     fetch of deleted slot ─┴─► server ──offer, pieces──► fetcher of a peer ──► file ──► state, core
 */
import { isInProgress } from '../../../lib/admin-api/replication.ts';
import type { SnapshotHeader } from './format/header.ts';
import type { SnapshotMessage } from '../../codec/snapshot-message.ts';
import { NewerData } from '../../../lib/errors.ts';
import type { Store } from '../../kv/store.ts';
import type { ReplicaId, Slot } from '../../paxos/ballot.ts';
import { DiskFailure, isOutOfSpace } from '../failures.ts';
import type { Done, Files } from '../files/files.ts';
import { Scrubber, type ScrubberOptions } from './scrubber.ts';
import type { WriteAheadLog } from '../write-ahead-log.ts';
import {
  LOG_RETAINED_BYTES,
  SCRUB_IDLE_REST_MS,
  SNAPSHOT_EVERY_BYTES_MIN,
  SNAPSHOT_PIECE_BYTES,
  SNAPSHOT_POSTPONED_BYTES_MAX,
} from './limits.ts';
import { CatchUpLog, type CatchUpNeeds } from './catch-up-log.ts';
import { LogRetention, type RetentionLimits } from './log-retention.ts';
import type { SnapshotParts } from './parts.ts';
import { SnapshotFetcher, type SnapshotInstaller } from './fetcher.ts';
import { FileRepair } from './file-repair.ts';
import { SnapshotServer } from './server.ts';
import { nextSnapshotBytes, referredBytes } from './space.ts';
import { type LogGrowth, type SnapshotHistory, type SnapshotIntervals, SnapshotTaker } from './taker.ts';

/** How often files that are kept for peers are reviewed between two snapshots. */
const REVIEW_MS = 1_000;

/** The simulator uses tiny sizes, so that snapshots are taken and needed constantly. */
export interface SnapshotSizes extends SnapshotIntervals {
  /** How much of the log is retained for slightly lagging peers, although a snapshot covers it. */
  readonly logRetainedBytes: number;
  /** The size of the pieces that a peer requests. */
  readonly pieceBytes: number;
  /** See `ScrubberOptions.idleRestMs`. */
  readonly scrubIdleRestMs?: number;
}

export const SNAPSHOT_SIZES: SnapshotSizes = {
  everyBytes: SNAPSHOT_EVERY_BYTES_MIN,
  postponedBytesMax: SNAPSHOT_POSTPONED_BYTES_MAX,
  logRetainedBytes: LOG_RETAINED_BYTES,
  pieceBytes: SNAPSHOT_PIECE_BYTES,
  scrubIdleRestMs: SCRUB_IDLE_REST_MS,
};

export interface SnapshotKeeperOptions extends Omit<SnapshotParts, 'failed'> {
  readonly log: WriteAheadLog;
  readonly files: Files;
  readonly after: ScrubberOptions['after'];
  /** The peers that have a link to this replica. */
  readonly connected: ReadonlySet<ReplicaId>;
  readonly sizes: SnapshotSizes;
  /** The log after the newest snapshot, at startup. */
  readonly replayed: LogGrowth;
  readonly fatal: (error: Error) => void;
  /** Called when a peer has sent a snapshot that only a newer release can read. */
  readonly outdated: (error: NewerData) => void;
  /** See `SnapshotInstaller.release`. */
  readonly release: (header: SnapshotHeader) => void;
  /** Switches to the state of a fetched snapshot, which is durable and ahead of the slots chosen here. */
  readonly install: (header: SnapshotHeader, store: Store) => void;
}

export interface SnapshotFigures extends SnapshotHistory {
  /** The size of the newest snapshot on disk, or 0 if there is none. */
  readonly newestBytes: number;
  /** The number of snapshots that this process has sent to peers. */
  readonly served: number;
  readonly logRetainedBytes: number;
}

export class SnapshotKeeper {
  readonly retention: LogRetention;
  readonly #options: SnapshotKeeperOptions;
  readonly #taker: SnapshotTaker;
  readonly #server: SnapshotServer;
  readonly #fetcher: SnapshotFetcher;
  readonly #repair: FileRepair;
  readonly #scrubber: Scrubber;
  #retentionLimits: RetentionLimits = { bytesMax: 0, spareBytes: 0 };
  /** The slot up to which the log is obsolete, while some of it has not been removed yet. */
  #postponedThrough: Slot | undefined;
  /** The peers that wait for a portable snapshot. */
  readonly #waiting = new Set<ReplicaId>();
  readonly #catchUpLog = new CatchUpLog();
  #catchUpNeeds: CatchUpNeeds = { retainedBytes: 0, bytesPerMsMax: Infinity };
  /** When to see again whether peers still need what has been kept for them. */
  #reviewAtMs = Infinity;
  #appliedWork = 0;

  constructor(options: SnapshotKeeperOptions) {
    this.#options = options;
    const parts: SnapshotParts = { ...options, failed: this.#failed };
    const { sizes, clock, observe } = options;
    this.retention = new LogRetention(clock, (text) =>
      observe({ kind: 'notice', name: 'retention-ended', text }),
    );
    this.#taker = new SnapshotTaker(parts, sizes, options.replayed, (slot) => this.#taken(slot));
    const repair = new FileRepair({ ...options, requireSnapshot: (through) => this.#taker.require(through) });
    this.#repair = repair;
    this.#scrubber = new Scrubber({
      ...options,
      idleRestMs: sizes.scrubIdleRestMs,
      list: () => repair.filesToCheck(),
    });
    this.#server = new SnapshotServer(parts, sizes.pieceBytes, repair.noteSnapshot);
    const installer: SnapshotInstaller = {
      // This must happen before the replica can report these slots as chosen.
      accept: (header) => options.log.skipThrough(header.applier.applied),
      release: options.release,
      install: (header, store) => {
        options.install(header, store);
        this.#taker.noteInstalled();
        this.#compact();
      },
    };
    this.#fetcher = new SnapshotFetcher(parts, sizes.pieceBytes, installer, options.connected);
  }

  /** What the verification of the files has found since this process started. */
  get fileFigures(): { verifiedBytes: number; damagedFiles: number; unrepairedFiles: number } {
    const { found, unrepaired } = this.#repair;
    return { verifiedBytes: this.#scrubber.verifiedBytes, damagedFiles: found, unrepairedFiles: unrepaired };
  }

  get figures(): SnapshotFigures {
    const { snapshots, sizes } = this.#options;
    const newestBytes = snapshots.newest?.bytes ?? 0;
    return {
      ...this.#taker.history,
      newestBytes,
      served: this.#server.served,
      logRetainedBytes: sizes.logRetainedBytes,
    };
  }

  /** True while the replica must not apply entries. The condition clears without any entry being applied. */
  get delaysApplying(): boolean {
    return this.#options.applier.store.isReleased || this.#taker.isOutrun;
  }

  /** How much has been written of a snapshot for which applying waits, or 0 if there is none. */
  get awaitedBytes(): number {
    return this.#taker.isOutrun ? this.#taker.writtenBytes : 0;
  }

  /**
   * The memory limit for the old pages that are kept for long reads. It includes the unused part of the data
   * share.
   */
  get keptBytesMax(): number {
    const { memory, memoryPressure, applier } = this.#options;
    if (memoryPressure.isHigh) return memory.copiesBytes / 2;
    return memory.copiesBytes + Math.max(0, memory.dataBytes - applier.store.quota.usedBytes);
  }

  /** How fast the log may grow, so that it has room while a peer catches up from a snapshot. */
  get logBytesPerMsMax(): number {
    return this.#catchUpNeeds.bytesPerMsMax;
  }

  /** The work of all entries that this process has applied since it began to serve. */
  get appliedWork(): number {
    return this.#appliedWork;
  }

  /** Records that an entry of this size and work has been applied. */
  noteApplied(bytes: number, work: number): void {
    this.#appliedWork += work;
    this.#taker.noteApplied(bytes, work);
  }

  /** See `SnapshotTaker.request`. */
  request(done: Done<Slot>): void {
    this.#taker.request(done);
  }

  /** See `SnapshotTaker.prepareRestart`. */
  prepareRestart(done: () => void): void {
    this.#taker.prepareRestart(done);
  }

  /** Starts a snapshot if one is due, and retries stalled fetches. Called at the end of every turn. */
  endTurn(nowMs: number): void {
    this.#repair.proceed();
    this.#taker.takeIfDue(nowMs, this.#server.isNewestRead);
    if (nowMs >= this.#reviewAtMs) this.#compact();
    this.#fetcher.retryStalled();
  }

  receive(peer: ReplicaId, message: SnapshotMessage): void {
    if (message.kind === 'snapshotFetch') this.#noteSnapshotUse(peer, message.slot);
    if (message.kind === 'snapshotFetch') this.#server.serve(peer, message);
    else if (message.kind === 'snapshotOffer') this.#fetcher.receiveOffer(peer, message);
    else this.#fetcher.receivePiece(peer, message);
  }

  /** True while this replica is receiving a snapshot. Asking for entries would make peers take another. */
  get isFetching(): boolean {
    return this.#fetcher.isTransferring;
  }

  /** Records that a peer has asked for the entries from this slot on. */
  noteFetch(peer: ReplicaId, from: Slot): void {
    const { log, clock } = this.#options;
    if (from >= log.firstSlot) this.#catchUpLog.noteFetch(peer, from, clock.nowMs());
  }

  /**
   * Offers the peer a snapshot that covers the slot `from`, or sees to it that it gets a portable one later.
   * Returns false if none covers that slot.
   */
  offer(peer: ReplicaId, from: Slot): boolean {
    const { core, snapshots, log, self } = this.#options;
    // Peers that keep failing must not hold an older snapshot, and the log after it, until the disk is full.
    if (this.#server.offer(peer, from, !log.full)) return true;
    const slot = snapshots.newest?.slot ?? 0;
    if (slot < from) return false;
    // A new replica asks all members, and only one of them should copy all of its data.
    if ((core.leader ?? self) !== self) return true;
    this.#waiting.add(peer);
    this.#taker.requirePortable(from);
    this.#noteSnapshotUse(peer, slot);
    return true;
  }

  #noteSnapshotUse(peer: ReplicaId, slot: Slot): void {
    const nowMs = this.#options.clock.nowMs();
    this.#catchUpLog.noteSnapshot(peer, slot, nowMs);
    if (referredBytes(this.#options) > 0) this.#reviewAtMs = Math.min(this.#reviewAtMs, nowMs + REVIEW_MS);
  }

  #taken(slot: Slot): void {
    if (this.#options.snapshots.at(slot) !== undefined) {
      for (const peer of this.#waiting) this.#server.hold(peer, slot);
      this.#waiting.clear();
    }
    this.#compact();
  }

  /** Removes the log that standbys no longer need, or that no longer fits. Called about once per second. */
  reviewRetention(bytesMax: number, freeBytes: number): void {
    // The log grows by the size of a snapshot before the next is due, and a portable one needs room too.
    const { applier, sizes } = this.#options;
    const neededBytes = nextSnapshotBytes(this.#options) + applier.store.quota.usedBytes + sizes.everyBytes;
    const { ownership = null, handover = null } = applier.replication ?? {};
    // A shard has no standby. For the target of a split, it keeps as much as the disk allows.
    if (ownership !== null && !isInProgress(handover)) this.retention.release();
    this.#retentionLimits = {
      bytesMax: ownership === null ? bytesMax : Infinity,
      spareBytes: freeBytes - neededBytes,
    };
    if (this.#postponedThrough !== undefined) this.#trimLog(this.#postponedThrough);
  }

  close(): void {
    this.#postponedThrough = undefined;
    this.#reviewAtMs = Infinity;
    this.#taker.close();
    this.#fetcher.close();
    this.#scrubber.close();
  }

  /** Removes the log segments and the older snapshots that the newest durable snapshot has made obsolete. */
  #compact(): void {
    const { snapshots, log, clock } = this.#options;
    const newest = snapshots.newest?.slot ?? 0;
    // The transfer of cold data is long, so a slow peer would otherwise stop the writes for as long.
    const held = log.full && referredBytes(this.#options) > 0 ? undefined : this.#server.heldSlot();
    this.#catchUpNeeds = this.#reviewCatchUp();
    // A peer that is fetching an older snapshot also needs the log after that snapshot.
    this.#trimLog(Math.min(newest, held ?? newest));
    snapshots.removeOlder(held, (error) => {
      if (error !== undefined) this.#failed('removing a snapshot', error);
    });
    const isKeeping = snapshots.hasLargeOlder || this.#catchUpNeeds.retainedBytes > 0;
    this.#reviewAtMs = isKeeping ? clock.nowMs() + REVIEW_MS : Infinity;
  }

  #reviewCatchUp(): CatchUpNeeds {
    const { log, core, connected, clock, self } = this.#options;
    return this.#catchUpLog.review({
      nowMs: clock.nowMs(),
      coldBytes: referredBytes(this.#options),
      spaceBytes: log.bytes + log.spareBytes,
      isMemberAway:
        core.configurations.latest?.members.some(({ id }) => id !== self && !connected.has(id)) === true,
      stateOf: (peer) => {
        if (!connected.has(peer)) return 'away';
        return core.leadership?.progressOf(peer)?.streaming === true ? 'current' : 'behind';
      },
      bytesFrom: (slot) => log.removable(slot - 1, 0).reduce((rest, { bytes }) => rest - bytes, log.bytes),
    });
  }

  #trimLog(through: Slot): void {
    const { log, sizes } = this.#options;
    // A full disk retains nothing: a lagging peer can use the snapshot, but this replica needs space to
    // continue.
    const retainedBytes = log.full ? 0 : Math.max(sizes.logRetainedBytes, this.#catchUpNeeds.retainedBytes);
    const limits = log.full ? { ...this.#retentionLimits, spareBytes: 0 } : this.#retentionLimits;
    const removable = log.removable(through, retainedBytes);
    const keptFrom = this.retention.review({ firstSlot: log.firstSlot, removable }, limits);
    this.#postponedThrough = removable.length > 0 ? through : undefined;
    log.dropThrough(Math.min(through, keptFrom - 1), retainedBytes);
  }

  readonly #failed = (what: string, error: Error): void => {
    if (error instanceof NewerData) return this.#options.outdated(error);
    if (isOutOfSpace(error)) {
      this.#options.observe({
        kind: 'notice',
        name: 'no-space',
        text: `no space for ${what}: ${error.message}`,
      });
      return;
    }
    this.#options.fatal(new DiskFailure(`${what} failed: ${error.message}`, { cause: error }));
  };
}
