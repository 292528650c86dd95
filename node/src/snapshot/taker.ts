/**
 * Takes snapshots of this replica's own state, in the background. One is due when the log has grown by as much as the newest
 * snapshot holds: then writing snapshots costs about what writing the log does, or twice that while the data grows, and a start
 * replays no more than it loads.
 *
 * The log grows alike on all replicas, so all would take their snapshots at once and slow down together.
 * Several events bring them into step: the first snapshot, a requested one, one of a peer, a deletion of much
 * data. The next interval is then shorter, by the replica's place among the members, and equal intervals keep
 * them apart afterwards.
 *
 * A snapshot gives way to clients, but not for ever: the log cannot be cut before it is whole. Once the log has grown by twice the
 * shortest interval meanwhile, the snapshot no longer rests, and grows twice as fast as the log.
 */
import { SnapshotWriter } from './format/snapshot.ts';
import type { StoreView } from '../kv/database/store-view.ts';
import type { Slot } from '../paxos/ballot.ts';
import { OLDER_RELEASE, SINCE } from '../paxos/cluster-version.ts';
import type { Done } from '../storage/files.ts';
import type { SnapshotPart } from './snapshot-part.ts';
import {
  SNAPSHOT_LATE_WRITE_BYTES_MAX,
  SNAPSHOT_LATE_WRITE_MS_MAX,
  SNAPSHOT_MARGIN_BYTES,
  SNAPSHOT_SPACE_RETRY_MS,
  SNAPSHOT_WRITE_BYTES,
} from './limits.ts';
import type { SnapshotParts } from './parts.ts';

/** One snapshot on its way to disk. */
interface Taking {
  readonly slot: Slot;
  readonly view: StoreView;
  readonly writer: SnapshotWriter;
  readonly startedAtMs: number;
  /** How far the log had grown when it began. */
  readonly grownBytes: number;
  /** It began just when the log had grown by as much as it had to. */
  readonly isOnTime: boolean;
  /** Several chunks go to disk with one write. */
  piece: Uint8Array;
}

interface SnapshotRequest {
  readonly slot: Slot;
  readonly done: Done<Slot>;
}

/** Operators need few; more wait for something that does not come. */
const REQUESTS_MAX = 16;

/** Later than by this share of what had to grow, others have become due in the meantime, too. */
const LATE_SHARE = 0.1;

export class SnapshotTaker {
  readonly #parts: SnapshotParts;
  readonly #everyBytes: number;
  readonly #taken: (slot: Slot) => void;
  /** What was applied since the state that the newest snapshot holds. */
  #grownBytes: number;
  /** Others may be as far as this replica: see the head of this file. */
  #isInStep: boolean;
  #taking: Taking | undefined;
  /** Requests that wait for a snapshot of everything up to their slot. */
  #requests: SnapshotRequest[] = [];
  /** The chunk that had no room in the last piece: good until the writer is asked for another. */
  #unwritten: Uint8Array | undefined;
  #notBeforeMs = 0;
  #closed = false;

  /** `grownBytes`: by how much the log is ahead of the newest snapshot at a start. */
  constructor(parts: SnapshotParts, everyBytes: number, grownBytes: number, taken: (slot: Slot) => void) {
    this.#parts = parts;
    this.#everyBytes = everyBytes;
    this.#grownBytes = grownBytes;
    this.#isInStep = parts.snapshots.newest === undefined;
    this.#taken = taken;
  }

  /** An entry of so many bytes has been applied. */
  grown(bytes: number): void {
    this.#grownBytes += bytes;
  }

  /** The state is that of a snapshot now: one of an older state is of no use any more. */
  skipped(): void {
    this.#grownBytes = 0;
    this.#isInStep = true;
  }

  /**
   * Takes one although none is due, unless there is one of everything applied by now: `done` gets its slot when it is on disk for
   * good, or an error when there is no space for it, or nothing to take.
   */
  request(done: Done<Slot>): void {
    const { applier, cluster, core } = this.#parts;
    if (this.#closed || cluster() === undefined || applier.applied === 0) {
      return done(new Error('this replica is shutting down, or belongs to no cluster yet'), 0);
    }
    if (core.configurations.version < SINCE.snapshots) return done(new Error(OLDER_RELEASE), 0);
    if (this.#requests.length >= REQUESTS_MAX) {
      return done(new Error(`${REQUESTS_MAX} requests are waiting, which is the limit: try again later`), 0);
    }
    // Writes of a slot that is applied in part may have been acknowledged.
    this.#requests.push({ slot: applier.applied + Number(applier.isWithinSlot), done });
  }

  /** At the end of a turn. */
  takeIfDue(nowMs: number): void {
    if (this.#requests.length > 0) this.#answer();
    // A replica of an older release could not catch up with a log that has lost its beginning.
    const mayBe = this.#parts.core.configurations.version >= SINCE.snapshots;
    const dueBytes = this.#dueBytes();
    const isDue = mayBe && this.#grownBytes > dueBytes;
    this.#holdBack();
    const isNeeded = mayBe && this.#parts.log.full && this.#grownBytes > 0;
    if (!isDue && !isNeeded && this.#requests.length === 0) return;
    if (this.#taking !== undefined || nowMs < this.#notBeforeMs || this.#parts.applier.isWithinSlot) return;
    if (isNeeded) this.#notBeforeMs = nowMs + SNAPSHOT_SPACE_RETRY_MS;
    this.#take(nowMs, isDue && this.#grownBytes < dueBytes * (1 + LATE_SHARE));
  }

  /**
   * The log leaves room for the next snapshot. While one is being taken that is the one behind it: besides, there is room for what is
   * missing of the present one, but for what its predecessor, which goes then, has now.
   */
  #holdBack(): void {
    const { applier, log, snapshots } = this.#parts;
    const nextBytes = applier.store.bytes + SNAPSHOT_MARGIN_BYTES;
    const missingBytes = this.#taking === undefined ? 0 : nextBytes - this.#taking.writer.bytes;
    const freedBytes = this.#taking === undefined ? 0 : (snapshots.newest?.bytes ?? 0);
    log.holdBack(nextBytes + Math.max(0, missingBytes - freedBytes));
  }

  /** By so much the log must grow. */
  #dueBytes(): number {
    const { applier, core, self, snapshots } = this.#parts;
    // Data that only grows never gets behind the log.
    const bytes = Math.max(this.#everyBytes, Math.min(applier.store.bytes, snapshots.newest?.bytes ?? 0));
    if (!this.#isInStep) return bytes;
    const members = core.configurations.latest?.members ?? [];
    let place = 0;
    for (const { id } of members) if (id < self) place += 1;
    // Of one that is no member any more `place` may be their number: it waits as the last of them.
    return bytes * (1 - Math.min(place, members.length - 1) / members.length);
  }

  close(): void {
    this.#closed = true;
    for (const { done } of this.#requests.splice(0)) done(new Error('this replica is shutting down'), 0);
  }

  #answer(): void {
    const slot = this.#parts.snapshots.newest?.slot ?? 0;
    const answered = this.#requests.filter((request) => request.slot <= slot);
    this.#requests = this.#requests.filter((request) => request.slot > slot);
    for (const { done } of answered) done(undefined, slot);
  }

  #take(nowMs: number, isOnTime: boolean): void {
    const { applier, core, snapshots } = this.#parts;
    const cluster = this.#parts.cluster();
    const slot = applier.applied;
    if (cluster === undefined || slot <= (snapshots.newest?.slot ?? 0)) return;
    const view = applier.store.openView();
    const configurations = core.configurations.through(slot);
    const header = { cluster, applier: applier.state, configurations, store: view.header };
    const writer = new SnapshotWriter(header, view);
    const piece = Buffer.allocUnsafeSlow(SNAPSHOT_WRITE_BYTES);
    const taking = { slot, view, writer, startedAtMs: nowMs, grownBytes: this.#grownBytes, isOnTime, piece };
    this.#taking = taking;
    this.#unwritten = undefined;
    snapshots.create(slot, (error, part) => {
      if (error !== undefined) this.#failed(taking, undefined, error);
      else this.#writeOn(taking, part);
    });
  }

  #writeOn(taking: Taking, part: SnapshotPart): void {
    if (this.#closed) return;
    if (taking.slot <= (this.#parts.snapshots.newest?.slot ?? 0)) return this.#discard(taking, part);
    const piece = this.#nextPiece(taking);
    if (piece.length === 0) {
      taking.view.close();
      return this.#publish(taking, part);
    }
    part.write(part.bytes, piece, (error) => {
      if (error !== undefined) return this.#failed(taking, part, error);
      if (this.#lateBytes(taking) > 0) this.#writeOn(taking, part);
      else this.#parts.rest(() => this.#writeOn(taking, part));
    });
  }

  /** By how much the snapshot is shorter than it should be by now. */
  #lateBytes({ grownBytes, writer }: Taking): number {
    return 2 * (this.#grownBytes - grownBytes - 2 * this.#everyBytes) - writer.bytes;
  }

  /** As many chunks as have room, at least one; none when the snapshot is whole. */
  #nextPiece(taking: Taking): Uint8Array {
    const { clock } = this.#parts;
    const bytesMax = Math.min(
      SNAPSHOT_WRITE_BYTES + Math.max(0, this.#lateBytes(taking)),
      SNAPSHOT_LATE_WRITE_BYTES_MAX,
    );
    // It takes only the memory that is written to.
    if (bytesMax > taking.piece.length) taking.piece = Buffer.allocUnsafeSlow(SNAPSHOT_LATE_WRITE_BYTES_MAX);
    const { piece, writer } = taking;
    const endMs = clock.nowMs() + SNAPSHOT_LATE_WRITE_MS_MAX;
    let chunk = this.#unwritten ?? writer.next();
    this.#unwritten = undefined;
    let bytes = 0;
    while (chunk !== undefined && bytes + chunk.length <= bytesMax && clock.nowMs() < endMs) {
      piece.set(chunk, bytes);
      bytes += chunk.length;
      chunk = writer.next();
    }
    if (bytes === 0) return chunk ?? piece.subarray(0, 0);
    this.#unwritten = chunk;
    return piece.subarray(0, bytes);
  }

  #publish(taking: Taking, part: SnapshotPart): void {
    const { clock, observe, snapshots } = this.#parts;
    snapshots.publish(part, (error) => {
      if (error !== undefined) return this.#failed(taking, part, error);
      this.#taking = undefined;
      this.#grownBytes = Math.max(0, this.#grownBytes - taking.grownBytes);
      // After its shorter interval this replica is no longer in step with others.
      this.#isInStep = !taking.isOnTime;
      const durationMs = clock.nowMs() - taking.startedAtMs;
      observe({ kind: 'snapshotTaken', slot: taking.slot, bytes: part.bytes, durationMs });
      this.#taken(taking.slot);
    });
  }

  #failed(taking: Taking, part: SnapshotPart | undefined, error: Error): void {
    this.#parts.failed('writing a snapshot', error);
    for (const { done } of this.#requests.splice(0)) done(error, 0);
    this.#notBeforeMs = this.#parts.clock.nowMs() + SNAPSHOT_SPACE_RETRY_MS;
    this.#discard(taking, part);
  }

  #discard(taking: Taking, part: SnapshotPart | undefined): void {
    taking.view.close();
    const discarded = (error: Error | undefined): void => {
      if (error !== undefined) this.#parts.failed('writing a snapshot', error);
      this.#taking = undefined;
    };
    if (part === undefined) discarded(undefined);
    else this.#parts.snapshots.discard(part, discarded);
  }
}
