/**
 * Handles a full or slow disk.
 *
 * While its disk is full, a replica periodically checks for space and reports the condition to its peers. A
 * leader with a full disk refuses commands that grow the data, unless it can transfer leadership. It does the
 * same when the replicas that have space are not a quorum, so that only deletes use what is left in the log
 * segments of the others. Followers use the reports to name the full disks in their status.
 *
 * While the disk is slow, the other replicas continue, and everything that they choose would accumulate in
 * memory here. So messages that carry entries are dropped as if they were lost, and their senders retry. A
 * leader stops proposing.
 */
import type { PeerMessage } from '../../codec/peer-message.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { WriteAheadLog } from '../../storage/write-ahead-log.ts';
import { SPACE_RETRY_MS } from '../limits.ts';
import type { Outbox } from '../peers/outbox.ts';
import { LEADER_DISK_FULL } from '../space-failures.ts';
import type { PendingWrites } from '../bundles/pending-writes.ts';
import type { LogSpace } from '../proposals/proposer.ts';
import { DISK_HUNG, type DiskWatchdog } from './disk-watchdog.ts';

/** How long a peer's report stays valid. The peer repeats it while its disk is full. */
const REPORT_TTL_MS = 3 * SPACE_RETRY_MS;

/**
 * The messages that carry entries or start a transfer. All others are small, and are kept so that elections
 * continue.
 */
const CARRIES_ENTRIES: ReadonlySet<PeerMessage['kind']> = new Set(['accept', 'chosen', 'snapshotOffer']);

export interface DiskMonitorOptions {
  readonly self: ReplicaId;
  readonly log: Pick<WriteAheadLog, 'full' | 'exhausted' | 'retrySpace' | 'unwrittenBytes' | 'probe'>;
  readonly watchdog: Pick<DiskWatchdog, 'isHung'>;
  /** The limit on log records that wait for the disk. */
  readonly unwrittenBytesMax: number;
  readonly pendingWrites: Pick<PendingWrites, 'refuseUnsubmitted'>;
}

export class DiskMonitor implements LogSpace {
  /** Says whether this leader is about to be replaced by one that has space. That part is built later. */
  succession: { readonly expectsSuccessor: boolean } = { expectsSuccessor: false };
  readonly #core: Paxos;
  readonly #outbox: Outbox;
  readonly #options: DiskMonitorOptions;
  /** When each peer last reported that its disk is full. */
  readonly #reportedAtMs = new Map<ReplicaId, number>();
  #nowMs = 0;
  #retriedAtMs = Number.NEGATIVE_INFINITY;

  constructor(core: Paxos, outbox: Outbox, options: DiskMonitorOptions) {
    this.#core = core;
    this.#outbox = outbox;
    this.#options = options;
  }

  /** Records a peer's report that its disk is full. */
  notePeerFull(peer: ReplicaId): void {
    this.#reportedAtMs.set(peer, this.#nowMs);
  }

  /** Called in every turn, before proposing. */
  review(nowMs: number): void {
    this.#nowMs = nowMs;
    const { log, pendingWrites, self } = this.#options;
    if (!log.full) return;
    // The replica keeps running, and writes that were never proposed can safely be refused as not done.
    if (log.exhausted && this.#core.role === 'leader' && this.#staysFull()) {
      pendingWrites.refuseUnsubmitted(LEADER_DISK_FULL);
    }
    if (nowMs - this.#retriedAtMs < SPACE_RETRY_MS) return;
    this.#retriedAtMs = nowMs;
    // The disk that filled up first lacks the last entries. Once the data has stopped growing, a little more
    // space lets this replica vote again, and receive the deletions that free its disk.
    log.retrySpace(this.#lacksQuorumWithSpace() && this.#core.role !== 'leader');
    for (const id of this.#members()) if (id !== self) this.#outbox.send(id, { kind: 'full' });
  }

  /** True while only deletes may be proposed, because the leader's disk or too many other disks are full. */
  get full(): boolean {
    return this.#staysFull() || this.#lacksQuorumWithSpace();
  }

  #staysFull(): boolean {
    return this.#options.log.full && !this.succession.expectsSuccessor;
  }

  /** True if the member's disk is full, although the members that have space are a quorum. */
  isFullInMinority(member: ReplicaId): boolean {
    return this.#isFull(member) && !this.#lacksQuorumWithSpace();
  }

  /** If most disks are full, all replicas stay ready, because they still serve reads. */
  get unreadyReasons(): readonly string[] {
    const { watchdog, log } = this.#options;
    if (!watchdog.isHung || this.#lacksQuorumWithSpace()) return [];
    return [log.full ? 'its disk is full' : DISK_HUNG];
  }

  /** See `WriteAheadLog.probe`. */
  probe(): void {
    this.#options.log.probe();
  }

  /**
   * True while full disks stop writes, whether or not the log says so. If too many disks cannot be written at
   * all, the cluster can neither record that nor elect a leader. A follower relies on its leader's decision.
   */
  get blocksCluster(): boolean {
    const { role, leader } = this.#core;
    return role === 'leader' ? this.full : leader === undefined && this.#lacksQuorumWithSpace();
  }

  /** The members whose disks are known to be full, which may include this replica. */
  get fullMembers(): ReplicaId[] {
    return this.#members().filter((id) => this.#isFull(id));
  }

  #lacksQuorumWithSpace(): boolean {
    if (this.#reportedAtMs.size === 0 && !this.#options.log.full) return false;
    const { configurations, chosen } = this.#core;
    const withSpace = new Set(this.#members().filter((id) => !this.#isFull(id)));
    return configurations.known && !configurations.isQuorumFrom(chosen + 1, withSpace);
  }

  #members(): ReplicaId[] {
    return this.#core.configurations.membersFrom(this.#core.chosen + 1).map(({ id }) => id);
  }

  #isFull(member: ReplicaId): boolean {
    if (member === this.#options.self) return this.#options.log.full;
    return this.#nowMs - (this.#reportedAtMs.get(member) ?? -Infinity) < REPORT_TTL_MS;
  }

  get exhausted(): boolean {
    return this.#options.log.exhausted || this.isBacklogged;
  }

  /** True for an incoming message that must be dropped because too much is waiting for the disk. */
  mustDrop({ kind }: PeerMessage): boolean {
    return CARRIES_ENTRIES.has(kind) && this.isBacklogged;
  }

  /** True while too many records wait for the disk. */
  get isBacklogged(): boolean {
    const { log, unwrittenBytesMax } = this.#options;
    return log.unwrittenBytes > unwrittenBytesMax;
  }
}
