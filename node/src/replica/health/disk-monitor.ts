/**
 * What a replica does about its disk.
 *
 * When the disk is full, it looks for space again and again, reports it to the leader, and as a leader refuses what makes the data
 * larger. The leader's own disk is not all that counts: when the replicas with space are no quorum, only deletes may use what
 * is left in the log segments of the others.
 *
 * When the disk is slow, the other replicas go on, and everything that they choose would gather here in memory. So messages that
 * bring entries are dropped, as if they were lost. Their senders repeat them.
 */
import type { PeerMessage } from '../../codec/message.ts';
import { SINCE } from '../../paxos/cluster-version.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { WriteAheadLog } from '../../storage/write-ahead-log.ts';
import { SPACE_RETRY_MS, UNWRITTEN_BYTES_MAX } from '../limits.ts';
import type { Outbox } from '../peers/outbox.ts';
import type { PendingWrites } from '../writes/pending-writes.ts';
import type { LogSpace } from '../writes/proposer.ts';

/** A peer's report counts for so long; it repeats it while its disk is full. */
const REPORT_MS = 3 * SPACE_RETRY_MS;

/** Messages that bring entries to be written, or begin to. All others are small, and elections go on. */
const BRINGS_ENTRIES: ReadonlySet<PeerMessage['kind']> = new Set(['accept', 'chosen', 'snapshotOffer']);

export interface DiskMonitorOptions {
  readonly self: ReplicaId;
  readonly log: Pick<WriteAheadLog, 'full' | 'exhausted' | 'retrySpace' | 'unwrittenBytes'>;
  /** `UNWRITTEN_BYTES_MAX` unless given: the simulator's load is small. */
  readonly unwrittenBytesMax?: number | undefined;
  readonly pendingWrites: Pick<PendingWrites, 'refuseUnsubmitted'>;
}

export class DiskMonitor implements LogSpace {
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

  /** A peer reports that its disk is full. */
  note(peer: ReplicaId): void {
    this.#reportedAtMs.set(peer, this.#nowMs);
  }

  /** At the beginning of a turn's work. */
  review(nowMs: number): void {
    this.#nowMs = nowMs;
    const { log, pendingWrites, self } = this.#options;
    if (!log.full) return;
    // Nothing has failed, and writes that were not proposed are certainly not done.
    if (log.exhausted && this.#core.role === 'leader') {
      pendingWrites.refuseUnsubmitted("the leader's disk is full");
    }
    if (nowMs - this.#retriedAtMs < SPACE_RETRY_MS) return;
    this.#retriedAtMs = nowMs;
    log.retrySpace();
    const { configurations, leader } = this.#core;
    if (leader === undefined || leader === self || configurations.version < SINCE.fullDisks) return;
    this.#outbox.send(leader, { kind: 'full' });
  }

  /** True while only deletes may be proposed: the disk of the leader is full, or those of too many others. */
  get full(): boolean {
    if (this.#options.log.full) return true;
    if (this.#reportedAtMs.size === 0) return false;
    const { configurations, chosen } = this.#core;
    const { members } = configurations.at(chosen + 1);
    const roomy = members.filter(
      ({ id }) => this.#nowMs - (this.#reportedAtMs.get(id) ?? -REPORT_MS) >= REPORT_MS,
    );
    return !configurations.isQuorumFrom(chosen + 1, new Set(roomy.map(({ id }) => id)));
  }

  get exhausted(): boolean {
    return this.#options.log.exhausted;
  }

  /** True for a message that must not be taken in while too much waits for the disk. */
  mustDrop({ kind }: PeerMessage): boolean {
    return BRINGS_ENTRIES.has(kind) && this.#isBehind;
  }

  /** True for a message that must not be sent now, because the answer would be dropped. It is repeated later. */
  mustWait({ kind }: PeerMessage): boolean {
    return kind === 'fetch' && this.#isBehind;
  }

  get #isBehind(): boolean {
    const { log, unwrittenBytesMax = UNWRITTEN_BYTES_MAX } = this.#options;
    return log.unwrittenBytes > unwrittenBytesMax;
  }
}
