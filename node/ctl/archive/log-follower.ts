/**
 * Copies the chosen log entries of one cluster to its archive. It has no persistent state: after a restart,
 * it resumes where the archive ends.
 */
import { stampOf } from '../../src/codec/entry-records.ts';
import { valueSummary } from '../../src/codec/value-checksum.ts';
import { NodeError } from '../../lib/errors.ts';
import type { Slot } from '../../src/paxos/ballot.ts';
import type { Entry } from '../../src/paxos/entry.ts';
import { isEmpty, isSuperseded, type LogSpan } from './catalog.ts';
import type { ClusterArchive } from './cluster-archive.ts';
import type { LogPiece, ReplicaReader } from './replica-reader.ts';
import { ShardRecorder } from './shards/shard-recorder.ts';

/**
 * A log file ends with the piece that exceeds this size. While the destination is failing, further entries
 * stay on the replicas.
 */
const FILE_BYTES = 8 * 1024 * 1024;

export interface LogEvents {
  written(bytes: number): void;
  gap(first: Slot, last: Slot): void;
  /**
   * Reports that the last file, which begins at this slot, is damaged. It is rewritten only if the replicas
   * still have its entries.
   */
  damaged(first: Slot): void;
  /** Reports an empty file that a later file has replaced. */
  superseded(span: LogSpan): void;
  /** Reports that the cluster is one shard of a larger one. */
  sharded(): void;
}

/** The cluster's history differs from that of its archive. */
export class Diverged extends NodeError {
  readonly code = 'DIVERGED';
  constructor(slot: Slot) {
    super(
      `the cluster's log differs from its archive at slot ${slot}, which happens if all disks were restored to an earlier state: archive it to a different destination`,
    );
  }
}

export class LogFollower {
  readonly archive: ClusterArchive;
  readonly #events: LogEvents;
  readonly #recorder: ShardRecorder;
  /** The span of the next file. Undefined until the position to resume from is known. */
  #span: LogSpan | undefined;
  #records: Buffer[] = [];
  #bytes = 0;
  /** The rolling digest at the end of the span, if the replica knew it. */
  #digest: string | undefined;
  /** How far the cluster's log time was ahead of this machine's clock at the last read. */
  #leadMs: number | undefined;
  #writtenLeadMs = 0;
  #isAtEnd = false;
  #hasNews = false;
  #written: LogSpan | undefined;
  #hasReadBack = false;
  /** The newest entry, which is used to check that a replica has the same history. */
  #newest: Entry | undefined;
  #source: ReplicaReader | undefined;
  /** The `appliedWork` in the last piece from the source. */
  #sourceWork = 0;
  #work = 0;

  constructor(archive: ClusterArchive, events: LogEvents) {
    this.archive = archive;
    this.#events = events;
    this.#recorder = new ShardRecorder(archive, () => events.sharded());
  }

  /**
   * Whether this process has read back a file that it wrote. With KMS encryption, permission to write does
   * not imply permission to read.
   */
  get hasReadBack(): boolean {
    return this.#hasReadBack;
  }

  /** How far the time of the last file was ahead of the clock of its archiver. */
  get leadMs(): number {
    return this.#writtenLeadMs;
  }

  /** The work of the entries that the cluster has applied while this process was following it. */
  get work(): number {
    return this.#work;
  }

  get isFull(): boolean {
    return this.#bytes >= FILE_BYTES;
  }

  /**
   * Reads the next entries from the previously used replica, or else from one that `findReplicas` returns.
   * Returns true at the end of the log.
   */
  async read(findReplicas: () => Promise<readonly ReplicaReader[]>): Promise<boolean> {
    const source = this.#source;
    this.#source = undefined;
    const outcome = source && (await this.#readFrom(source, false));
    if (typeof outcome === 'boolean') return outcome;
    const replicas = await findReplicas();
    if (this.#span === undefined) await this.#resume();
    let failure: NodeError | undefined;
    let trimmed: ReplicaReader | undefined;
    for (const replica of replicas) {
      const next = await this.#readFrom(replica, true);
      if (typeof next === 'boolean') return next;
      if (next === 'trimmed') trimmed ??= replica;
      else failure ??= next;
    }
    if (trimmed !== undefined) await this.#skipGap(trimmed);
    else if (failure !== undefined) throw failure;
    return false;
  }

  /** Writes the buffered entries as one file. If that fails, they stay buffered. */
  async flush(): Promise<void> {
    const [span, before] = [this.#span, this.#written];
    if (span === undefined || !this.#hasNews) return;
    // Do not add files while reading back fails, because they could not be restored.
    await this.#readBack();
    const bytes = await this.archive.writeLog(span, this.#records, {
      digest: this.#digest,
      leadMs: this.#leadMs,
      ...(!this.#isAtEnd && { isBacklog: true }),
    });
    this.#writtenLeadMs = this.#leadMs ?? 0;
    this.#written = span;
    this.#beginAfter(span.last, span.timeMs);
    if (before !== undefined && isSuperseded(before, span)) this.#events.superseded(before);
    await this.#readBack();
    this.#events.written(bytes);
  }

  async #readBack(): Promise<void> {
    if (this.#written !== undefined)
      this.#hasReadBack ||= (await this.archive.readLog(this.#written)) !== undefined;
  }

  async #readFrom(replica: ReplicaReader, isNew: boolean): Promise<boolean | 'trimmed' | NodeError> {
    try {
      const span = this.#span ?? this.#beginAfter((await replica.end()).last, 0);
      if (isNew) await this.#requireSameHistory(replica);
      const clockMs = Date.now();
      const piece = await replica.read(span.last + 1);
      if (piece === undefined) return 'trimmed';
      if (piece.end !== undefined) this.#leadMs = Math.ceil(piece.end.timeMs - clockMs);
      await this.#recorder.update(replica, span.last, piece);
      const isAtEnd = this.#add(span, piece);
      // Each process of a replica counts from 0.
      if (!isNew) this.#work += Math.max(0, piece.appliedWork - this.#sourceWork);
      this.#sourceWork = piece.appliedWork;
      this.#source = replica;
      return isAtEnd;
    } catch (error) {
      if (error instanceof NodeError && !(error instanceof Diverged)) return error;
      throw error;
    }
  }

  #add(span: LogSpan, { records, entries, end, digest }: LogPiece): boolean {
    if (end !== undefined && end.last < span.last) throw new Diverged(end.last + 1);
    const last = span.last + entries.length;
    const isAtEnd = end !== undefined && end.last <= last;
    let timeMs = Math.max(span.timeMs, isAtEnd ? end.timeMs : 0);
    for (const entry of entries) timeMs = Math.max(timeMs, stampOf(entry));
    this.#span = { first: span.first, last, timeMs };
    this.#records.push(records);
    this.#digest = digest;
    this.#isAtEnd = isAtEnd;
    this.#bytes += records.length;
    this.#hasNews ||= last > span.last || timeMs > span.timeMs;
    this.#newest = entries.at(-1) ?? this.#newest;
    return isAtEnd;
  }

  async #requireSameHistory(replica: ReplicaReader): Promise<void> {
    const ours = this.#newest;
    if (ours === undefined) return;
    const theirs = (await replica.read(ours.slot))?.entries[0];
    if (theirs !== undefined && valueSummary(theirs).checksum !== valueSummary(ours).checksum)
      throw new Diverged(ours.slot);
  }

  /** Resumes at the end of the archive, unless the archive is empty. */
  async #resume(): Promise<void> {
    const { backups, log } = await this.archive.list();
    const file = log.findLast((span) => !isEmpty(span));
    const content = file && (await this.archive.readLogFile(file));
    this.#newest = content?.entries.at(-1);
    // The alerts need the lead even if this process never manages to write a file.
    const end = log.at(-1);
    const newest = end === undefined || end === file ? content : await this.archive.readLogFile(end);
    this.#writtenLeadMs = newest?.leadMs ?? 0;
    const isDamaged = file !== undefined && this.#newest === undefined;
    if (isDamaged) this.#events.damaged(file.first);
    const last = isDamaged ? file.first - 1 : (this.archive.known.log.at(-1)?.last ?? backups.at(-1)?.slot);
    if (last !== undefined) this.#beginAfter(last, 0);
  }

  /**
   * Resumes immediately instead of waiting for the backup that the gap requires, because the log could be
   * trimmed again during a long backup.
   */
  async #skipGap(replica: ReplicaReader): Promise<void> {
    await this.flush();
    const first = (this.#span?.last ?? 0) + 1;
    await this.archive.list();
    const byAnother = this.archive.known.log.find((span) => span.first <= first && first <= span.last);
    const { last } = byAnother ?? (await replica.end());
    if (byAnother === undefined) this.#events.gap(first, last);
    this.#newest = undefined;
    this.#beginAfter(last, 0);
  }

  #beginAfter(last: Slot, timeMs: number): LogSpan {
    this.#span = { first: last + 1, last, timeMs };
    this.#records = [];
    this.#bytes = 0;
    this.#hasNews = false;
    return this.#span;
  }
}
