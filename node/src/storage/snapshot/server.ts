/**
 * Serves this replica's snapshot to peers that are too far behind to catch up from its log. The peers request
 * it piece by piece. A piece is read directly into the frame in which it is sent, and each peer's frames are
 * reused for all pieces. See `File.readInto`.
 *
 * Each transfer verifies the file ahead of the pieces that it sends. The owner thereby notices damage itself,
 * and no peer receives it. A damaged snapshot is still offered, because the refusal of its pieces is what
 * makes the peer turn to another replica. A transfer that resumes far into the file is not delayed by the
 * check, because the peer would give up. The peer verifies what it receives in any case.
 */
import { PIECE_HEAD_BYTES, type SnapshotFetch } from '../../codec/snapshot-message.ts';
import type { ReplicaId, Slot } from '../../paxos/ballot.ts';
import { FileCheck } from './file-check.ts';
import { SnapshotVerifier } from './format/snapshot.ts';
import { SNAPSHOT_FRAMES_PER_READER, SNAPSHOT_HOLD_MS, SNAPSHOT_PIECES_IN_FLIGHT_MAX } from './limits.ts';
import type { SnapshotParts } from './parts.ts';
import type { SnapshotFile } from './snapshots.ts';

/** A piece waits for the check only if that has at most this much to read before it. */
const AWAITED_CHECK_BYTES_MAX = 16 * 1024 * 1024;

/** The verification of a snapshot for one transfer. */
interface TransferCheck {
  readonly snapshot: SnapshotFile;
  readonly file: FileCheck;
  isReading: boolean;
}

/** A peer that is fetching a snapshot from this replica. */
interface Reader {
  readonly peer: ReplicaId;
  slot: Slot;
  requestedAtMs: number;
  /** The requests that have not been started yet, oldest first. */
  readonly requests: SnapshotFetch[];
  /** The frames that are not in use. */
  readonly freeFrames: Uint8Array[];
  check: TransferCheck | undefined;
}

export class SnapshotServer {
  /** How often the last piece of a snapshot has been sent. */
  served = 0;
  readonly #parts: SnapshotParts;
  readonly #pieceBytes: number;
  readonly #readers = new Map<ReplicaId, Reader>();
  readonly #damaged: (snapshot: SnapshotFile, finding: string) => void;

  /** `damaged` must mark the snapshot as damaged. */
  constructor(
    parts: SnapshotParts,
    pieceBytes: number,
    damaged: (snapshot: SnapshotFile, finding: string) => void = (snapshot) =>
      void parts.snapshots.markDamaged(snapshot),
  ) {
    this.#damaged = damaged;
    this.#parts = parts;
    this.#pieceBytes = pieceBytes;
  }

  /**
   * Offers the peer a portable snapshot that covers the slot `from`, and returns false if there is none. In place
   * of a local one, it may offer the older one that a peer is reading, which a new one would displace.
   */
  offer(peer: ReplicaId, from: Slot, mayBeOlder = false): boolean {
    const { snapshots, outbox } = this.#parts;
    const { newest } = snapshots;
    const offered = newest?.runs !== undefined && mayBeOlder ? snapshots.at(this.heldSlot() ?? 0) : newest;
    if (offered === undefined || offered.slot < from || offered.runs !== undefined) return false;
    outbox.send(peer, { kind: 'snapshotOffer', slot: offered.slot, bytes: offered.bytes });
    return true;
  }

  /** Keeps a snapshot for a while, because the peer has begun to read it or is about to. */
  hold(peer: ReplicaId, slot: Slot): Reader {
    const reader = this.#readerOf(peer, slot);
    reader.slot = slot;
    reader.requestedAtMs = this.#parts.core.pausableMs;
    return reader;
  }

  /** Whether a peer is reading the newest snapshot. */
  get isNewestRead(): boolean {
    return this.#readers.size > 0 && this.#readSlots().includes(this.#parts.snapshots.newest?.slot ?? 0);
  }

  serve(peer: ReplicaId, fetch: SnapshotFetch): void {
    if (this.#parts.snapshots.at(fetch.slot) === undefined) return this.#deny(peer, fetch);
    const reader = this.hold(peer, fetch.slot);
    // The peer retries a request that is dropped here.
    if (reader.requests.length >= SNAPSHOT_PIECES_IN_FLIGHT_MAX) return;
    reader.requests.push(fetch);
    // A peer that starts over may have found damage that has occurred since the last check.
    if (fetch.offset === 0 && reader.check?.isReading === false) reader.check = undefined;
    this.#serveNext(reader);
  }

  /**
   * Returns the slot of the older snapshot that must be kept because a peer is reading it. If peers read
   * several older ones, it is the newest of them.
   */
  heldSlot(): Slot | undefined {
    const { snapshots } = this.#parts;
    const older = this.#readSlots().filter(
      (slot) => snapshots.at(slot) !== undefined && slot !== snapshots.newest?.slot,
    );
    return older.length === 0 ? undefined : Math.max(...older);
  }

  /** Returns the slots of the snapshots that peers are reading, and forgets the peers that have stopped. */
  #readSlots(): Slot[] {
    const nowMs = this.#parts.core.pausableMs;
    for (const [peer, { requestedAtMs }] of this.#readers)
      if (nowMs - requestedAtMs > SNAPSHOT_HOLD_MS) this.#readers.delete(peer);
    return Array.from(this.#readers.values(), ({ slot }) => slot);
  }

  #readerOf(peer: ReplicaId, slot: Slot): Reader {
    const present = this.#readers.get(peer);
    if (present !== undefined) return present;
    const frameBytes = PIECE_HEAD_BYTES + this.#pieceBytes;
    const freeFrames = Array.from({ length: SNAPSHOT_FRAMES_PER_READER }, () => new Uint8Array(frameBytes));
    const reader = { peer, slot, requestedAtMs: 0, requests: [], freeFrames, check: undefined };
    this.#readers.set(peer, reader);
    return reader;
  }

  #serveNext(reader: Reader): void {
    for (let fetch = reader.requests[0]; fetch !== undefined; fetch = reader.requests[0]) {
      const snapshot = this.#parts.snapshots.at(fetch.slot);
      if (snapshot === undefined) {
        // The snapshot was removed or found damaged while this request was queued.
        reader.requests.shift();
        this.#deny(reader.peer, fetch);
        continue;
      }
      const { file } = this.#checkAhead(reader, snapshot);
      const isVerified = file.isComplete || fetch.offset + fetch.length <= file.verifiedBytes;
      const isFarAhead = fetch.offset - file.verifiedBytes > AWAITED_CHECK_BYTES_MAX;
      if (!(isVerified || isFarAhead) || reader.freeFrames.length === 0) return;
      reader.requests.shift();
      this.#send(reader, fetch);
    }
  }

  /** Continues the check unless it has passed all queued requests. */
  #checkAhead(reader: Reader, snapshot: SnapshotFile): TransferCheck {
    const check = reader.check?.snapshot === snapshot ? reader.check : this.#beginCheck(snapshot);
    reader.check = check;
    const { file } = check;
    const isAhead = reader.requests.every(({ offset, length }) => offset + length <= file.verifiedBytes);
    if (check.isReading || file.isComplete || isAhead) return check;
    check.isReading = true;
    file.step((finding) => {
      check.isReading = false;
      if (finding !== undefined) this.#damaged(snapshot, finding);
      this.#serveNext(reader);
    });
    return check;
  }

  #beginCheck(snapshot: SnapshotFile): TransferCheck {
    const { snapshots } = this.#parts;
    // One read verifies as much as the frames can send in the same time.
    const buffer = new Uint8Array(SNAPSHOT_FRAMES_PER_READER * this.#pieceBytes);
    const readInto = snapshots.readInto.bind(snapshots, snapshot.slot);
    return {
      snapshot,
      file: new FileCheck(readInto, snapshot.bytes, new SnapshotVerifier(), buffer),
      isReading: false,
    };
  }

  #send(reader: Reader, { slot, offset, length }: SnapshotFetch): void {
    const { outbox, throttle, snapshots } = this.#parts;
    const frame = reader.freeFrames.pop() as Uint8Array;
    const free = (): void => {
      reader.freeFrames.push(frame);
      this.#serveNext(reader);
    };
    const target = frame.subarray(PIECE_HEAD_BYTES, PIECE_HEAD_BYTES + length);
    snapshots.readInto(slot, offset, target, (error, bytes) => {
      if (error !== undefined) return this.#parts.failed('reading a snapshot', error);
      if (bytes === 0) return free();
      throttle(() => {
        const whole = frame.subarray(0, PIECE_HEAD_BYTES + bytes);
        if (!outbox.sendPiece(reader.peer, whole, slot, offset, free)) free();
        else if (offset + bytes === snapshots.at(slot)?.bytes) this.served += 1;
      });
    });
  }

  #deny(peer: ReplicaId, { slot, offset }: SnapshotFetch): void {
    this.#parts.outbox.send(peer, { kind: 'snapshotChunk', slot, offset, bytes: new Uint8Array(0) });
  }
}
