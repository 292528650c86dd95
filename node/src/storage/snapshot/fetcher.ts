/**
 * Fetches a snapshot from a peer when this replica needs entries that the peer's log no longer has. It
 * requests a few pieces at a time. Each piece is written at its offset in the file. Meanwhile the pieces are
 * verified in order, and loaded into a new store.
 *
 *     requested ──► arrived ──► written, in any order ──┐
 *                         └───► restored, in order ─────┴─► released: the next one is requested
 *
 * When the file is complete and valid, it gets the name of a snapshot, and only when that is on disk does the
 * replica switch to the new store. Until then a crash leaves the old state.
 *
 * If the two stores do not fit into memory together, the pieces are only verified. Once the file is on disk,
 * the replica frees its data, and then loads the file. This step depends on no peer, and a restart would load
 * the same file.
 *
 * If the sender fails, another peer can continue, because portable snapshots of one slot are identical. The
 * received data survives even a restart, and is then restored from the file. A newer snapshot is fetched only
 * when no peer has the current one any more.
 *
 * The core keeps asking the leader, whose snapshot may be damaged. So if a sender offers a snapshot again
 * that it has failed to deliver, the other peers are asked for the missing entries instead.
 */
import type { SnapshotHeader } from './format/header.ts';
import type { SnapshotOffer, SnapshotPiece } from '../../codec/snapshot-message.ts';
import { NewerData } from '../../../lib/errors.ts';
import type { Store } from '../../kv/store.ts';
import type { ReplicaId, Slot } from '../../paxos/ballot.ts';
import type { Done } from '../files/files.ts';
import type { SnapshotPart } from './snapshot-part.ts';
import {
  RESTORE_BYTES,
  RESTORE_STEP_BYTES,
  SNAPSHOT_AVOID_MS,
  SNAPSHOT_GIVE_UP_MS,
  SNAPSHOT_PIECES_IN_FLIGHT_MAX,
  SNAPSHOT_REPEAT_MS,
  SNAPSHOT_SPACE_RETRY_MS,
} from './limits.ts';
import type { SnapshotParts } from './parts.ts';
import { restoreSnapshot, SnapshotRestore } from './restore.ts';

interface Piece {
  readonly length: number;
  requestedAtMs: number;
  /** Undefined until the piece has arrived. */
  bytes: Uint8Array | undefined;
  isWritten: boolean;
  isRestored: boolean;
}

interface Transfer {
  readonly source: ReplicaId;
  readonly slot: Slot;
  readonly bytes: number;
  readonly startedAtMs: number;
  readonly restore: SnapshotRestore;
  /** True while a step of the restore is in progress. */
  isRestoring: boolean;
  /** Undefined until the file is open. */
  part: SnapshotPart | undefined;
  /** The bytes before this offset were already in the file when the transfer began. */
  resumedAt: number;
  /** Receives those bytes. Most transfers have none, and need no buffer. */
  readBuffer: Uint8Array | undefined;
  /** The bytes before this offset have been requested, or were already in the file. */
  next: number;
  /** The pieces that are requested but not yet both written and restored, by ascending offset. */
  readonly pieces: Map<number, Piece>;
  progressAtMs: number;
  /** True once the transfer is complete or has failed. Nothing more is requested then. */
  isFinished: boolean;
}

/** The steps by which a replica switches to a fetched snapshot that is on disk. */
export interface SnapshotInstaller {
  /** The switch is certain from here on. */
  accept(header: SnapshotHeader): void;
  /** Frees the current data. It is called only if the snapshot has yet to be loaded. */
  release(header: SnapshotHeader): void;
  install(header: SnapshotHeader, store: Store): void;
}

export class SnapshotFetcher {
  readonly #parts: SnapshotParts;
  readonly #pieceBytes: number;
  readonly #installer: SnapshotInstaller;
  readonly #connected: ReadonlySet<ReplicaId>;
  /** The latest failed transfer from each peer. */
  readonly #failures = new Map<ReplicaId, { readonly slot: Slot; readonly atMs: number }>();
  #transfer: Transfer | undefined;
  #notBeforeMs = 0;
  #closed = false;

  constructor(
    parts: SnapshotParts,
    pieceBytes: number,
    installer: SnapshotInstaller,
    connected: ReadonlySet<ReplicaId> = new Set(),
  ) {
    this.#connected = connected;
    this.#parts = parts;
    this.#pieceBytes = pieceBytes;
    this.#installer = installer;
  }

  /** True from the first request until the replica continues after the snapshot's slot. */
  get isTransferring(): boolean {
    return this.#transfer !== undefined && !this.#parts.applier.store.isReleased;
  }

  /** Handles a peer's offer of a snapshot in place of entries that it cannot send. */
  receiveOffer(peer: ReplicaId, { slot, bytes }: SnapshotOffer): void {
    const nowMs = this.#parts.clock.nowMs();
    if (this.#transfer !== undefined || !this.#isWanted(slot) || nowMs < this.#notBeforeMs) return;
    if (this.#isAvoided(peer) && this.#failures.get(peer)?.slot === slot && this.#askOthers()) return;
    const transfer: Transfer = {
      source: peer,
      slot,
      bytes,
      startedAtMs: nowMs,
      restore: new SnapshotRestore(this.#parts.applier.store.createEmpty()),
      isRestoring: false,
      part: undefined,
      resumedAt: 0,
      readBuffer: undefined,
      next: 0,
      pieces: new Map(),
      progressAtMs: this.#parts.core.pausableMs,
      isFinished: false,
    };
    this.#transfer = transfer;
    this.#parts.snapshots.receive(slot, (error, part) => {
      if (error !== undefined) return this.#failed(transfer, error);
      transfer.part = part;
      transfer.resumedAt = this.#resumeAt(part.bytes, bytes);
      transfer.next = transfer.resumedAt;
      this.#advance(transfer);
    });
  }

  receivePiece(peer: ReplicaId, { slot, offset, bytes }: SnapshotPiece): void {
    const transfer = this.#transfer;
    if (transfer?.part === undefined || transfer.isFinished) return;
    if (transfer.slot !== slot || transfer.source !== peer) return;
    if (bytes.length === 0) return this.#abandon(transfer, 'no longer has it');
    const piece = transfer.pieces.get(offset);
    if (piece === undefined || piece.bytes !== undefined || piece.length !== bytes.length) return;
    piece.bytes = bytes;
    transfer.progressAtMs = this.#parts.core.pausableMs;
    transfer.part.write(offset, bytes, (error) => {
      if (error !== undefined) return this.#failed(transfer, error);
      piece.isWritten = true;
      this.#advance(transfer);
    });
    this.#restoreNext(transfer);
  }

  /** Requests overdue pieces again, and abandons a silent sender. Called in every turn. */
  retryStalled(): void {
    const nowMs = this.#parts.core.pausableMs;
    const transfer = this.#transfer;
    if (transfer?.part === undefined || transfer.isFinished) return;
    for (const [offset, piece] of transfer.pieces) {
      const hasArrived = piece.bytes !== undefined;
      if (!hasArrived && nowMs - transfer.progressAtMs > SNAPSHOT_GIVE_UP_MS) {
        return this.#abandon(transfer, 'does not respond');
      }
      // A piece that has already arrived is requested again only to show the sender that this replica is
      // still reading.
      const sinceMs = hasArrived ? piece.requestedAtMs : Math.max(piece.requestedAtMs, transfer.progressAtMs);
      if (nowMs - sinceMs < (hasArrived ? SNAPSHOT_GIVE_UP_MS : SNAPSHOT_REPEAT_MS)) continue;
      piece.requestedAtMs = nowMs;
      this.#request(transfer, offset, piece.length);
    }
  }

  close(): void {
    this.#closed = true;
    this.#transfer = undefined;
  }

  #isAvoided(peer: ReplicaId): boolean {
    return this.#parts.core.pausableMs - (this.#failures.get(peer)?.atMs ?? -Infinity) < SNAPSHOT_AVOID_MS;
  }

  #avoid({ source, slot }: Transfer): void {
    for (const peer of this.#failures.keys()) if (!this.#isAvoided(peer)) this.#failures.delete(peer);
    this.#failures.set(source, { slot, atMs: this.#parts.core.pausableMs });
  }

  /** Each peer answers with entries or with an offer. Returns false if there is no peer to ask. */
  #askOthers(): boolean {
    const { core, outbox } = this.#parts;
    const others = [...this.#connected].filter((peer) => !this.#isAvoided(peer));
    for (const peer of others) outbox.send(peer, { kind: 'fetch', from: core.chosen + 1 });
    return others.length > 0;
  }

  /**
   * A leader needs no snapshot, because it proposes the slots that it lacks again. No replica moves backward.
   */
  #isWanted(slot: Slot): boolean {
    const { core, snapshots } = this.#parts;
    return slot > core.chosen && slot > (snapshots.newest?.slot ?? 0) && core.role !== 'leader';
  }

  /**
   * Returns the offset at which to resume. The last pieces of the file are requested again, because pieces
   * arrive in any order, and writes after the last sync may be lost.
   */
  #resumeAt(existingBytes: number, bytes: number): number {
    if (existingBytes > bytes) return 0;
    const pieces = Math.floor(existingBytes / this.#pieceBytes) - 2 * SNAPSHOT_PIECES_IN_FLIGHT_MAX;
    return Math.max(0, pieces) * this.#pieceBytes;
  }

  #advance(transfer: Transfer): void {
    if (this.#transfer !== transfer || transfer.isFinished) return;
    for (const [offset, piece] of transfer.pieces) {
      if (piece.isWritten && piece.isRestored) transfer.pieces.delete(offset);
    }
    const isComplete = transfer.next >= transfer.bytes && transfer.pieces.size === 0;
    if (isComplete && transfer.restore.bytes === transfer.bytes) return this.#complete(transfer);
    this.#requestMore(transfer);
    this.#restoreNext(transfer);
  }

  #requestMore(transfer: Transfer): void {
    const [oldest] = transfer.pieces.keys();
    // Limit the window, so that only the last few pieces of the file can be missing: see `#resumeAt`.
    const bound = (oldest ?? transfer.next) + SNAPSHOT_PIECES_IN_FLIGHT_MAX * this.#pieceBytes;
    const end = Math.min(transfer.bytes, bound);
    const nowMs = this.#parts.core.pausableMs;
    while (transfer.next < end) {
      const length = Math.min(this.#pieceBytes, transfer.bytes - transfer.next);
      const piece = { length, requestedAtMs: nowMs, bytes: undefined, isWritten: false, isRestored: false };
      transfer.pieces.set(transfer.next, piece);
      this.#request(transfer, transfer.next, length);
      transfer.next += length;
      transfer.progressAtMs = nowMs;
    }
  }

  #request({ source, slot }: Transfer, offset: number, length: number): void {
    this.#parts.outbox.send(source, { kind: 'snapshotFetch', slot, offset, length });
  }

  /**
   * Loads the next bytes into the new store: first those that were already in the file, then the pieces in
   * order.
   */
  #restoreNext(transfer: Transfer): void {
    const { part, restore } = transfer;
    if (part === undefined || transfer.isRestoring || transfer.isFinished) return;
    const left = transfer.resumedAt - restore.bytes;
    if (left > 0) {
      transfer.isRestoring = true;
      transfer.readBuffer ??= new Uint8Array(Math.min(left, RESTORE_BYTES));
      const target = transfer.readBuffer.subarray(0, left);
      part.readInto(restore.bytes, target, (error, bytes) => {
        if (error !== undefined) return this.#failed(transfer, error);
        this.#rewrite(transfer, part, target.subarray(0, bytes));
      });
      return;
    }
    const piece = transfer.pieces.get(restore.bytes);
    if (piece?.bytes === undefined) return;
    transfer.isRestoring = true;
    piece.isRestored = true;
    this.#restore(transfer, part, piece.bytes);
  }

  /**
   * An earlier process may have died right after a failed sync. The kernel then still serves the bytes, but
   * no sync makes them durable until they are written again.
   */
  #rewrite(transfer: Transfer, part: SnapshotPart, bytes: Uint8Array): void {
    if (this.#transfer !== transfer || transfer.isFinished) return;
    // The next transfer may reuse the read buffer while this write is in progress.
    part.write(transfer.restore.bytes, bytes.slice(), (error) => {
      if (error !== undefined) return this.#failed(transfer, error);
      this.#restore(transfer, part, bytes);
    });
  }

  #restore(transfer: Transfer, part: SnapshotPart, bytes: Uint8Array): void {
    if (this.#transfer !== transfer || transfer.isFinished) return;
    const { restore } = transfer;
    const damage = restore.add(bytes.subarray(0, RESTORE_STEP_BYTES));
    if (damage instanceof NewerData) return this.#refuseNewer(transfer, part, damage);
    const fault = damage?.message ?? (restore.header && this.#faultOf(transfer, restore.header));
    if (fault !== undefined) return this.#discard(transfer, part, fault);
    if (!this.#fitsBesideOwnData(transfer)) restore.dropStore();
    if (restore.store !== undefined) this.#parts.onLoading?.(restore.store);
    if (bytes.length > RESTORE_STEP_BYTES)
      return this.#parts.defer(() => this.#restore(transfer, part, bytes.subarray(RESTORE_STEP_BYTES)));
    this.#parts.throttle(() => {
      // Yield to other work, even if `throttle` resumes immediately.
      this.#parts.defer(() => {
        transfer.isRestoring = false;
        this.#advance(transfer);
      });
    });
  }

  #fitsBesideOwnData({ bytes, restore }: Transfer): boolean {
    const { applier, memory } = this.#parts;
    const ownBytes = applier.store.quota.usedBytes;
    // The data size of the snapshot is not known in advance, but it is rarely less than the size of its file.
    const newBytes = Math.max(bytes, restore.store?.quota.usedBytes ?? 0);
    return Math.min(ownBytes, ownBytes + newBytes - memory.dataBytes) <= memory.copiesBytes;
  }

  #complete(transfer: Transfer): void {
    const { part, restore } = transfer;
    if (part === undefined) return;
    transfer.isFinished = true;
    const fault = restore.finish()?.message;
    if (fault !== undefined) return this.#discard(transfer, part, fault);
    if (!this.#isWanted(transfer.slot)) return this.#discard(transfer, part, 'it is no longer needed');
    this.#publish(transfer, part, restore.header as SnapshotHeader);
  }

  #faultOf(transfer: Transfer, { cluster, applier }: SnapshotHeader): string | undefined {
    if (cluster !== this.#parts.cluster()) return `it belongs to cluster ${cluster}`;
    return applier.applied === transfer.slot ? undefined : `it is from slot ${applier.applied}`;
  }

  #publish(transfer: Transfer, part: SnapshotPart, header: SnapshotHeader): void {
    const { core, failed, snapshots } = this.#parts;
    const { slot, restore } = transfer;
    snapshots.publish(part, (error) => {
      if (this.#closed) return;
      if (error !== undefined) {
        failed('receiving a snapshot', error);
        return this.#startOverLater(transfer);
      }
      this.#transfer = undefined;
      // The replica may have been elected or have caught up meanwhile. The file then remains as an ordinary
      // snapshot.
      if (slot <= core.chosen || core.role === 'leader') return restore.dropStore();
      this.#installer.accept(header);
      if (restore.store === undefined) this.#loadInPlace(transfer, header);
      else this.#install(transfer, header, restore.store);
    });
  }

  #loadInPlace(transfer: Transfer, header: SnapshotHeader): void {
    const { applier, snapshots, failed, onLoading } = this.#parts;
    // No other transfer may begin until this one is installed.
    this.#transfer = transfer;
    this.#installer.release(header);
    const store = applier.store.createEmpty();
    const readInto = (offset: number, target: Uint8Array, done: Done<number>): void => {
      onLoading?.(store);
      if (!this.#closed) snapshots.readInto(transfer.slot, offset, target, done);
    };
    restoreSnapshot(store, readInto, (error, restored) => {
      if (this.#closed) return;
      if (error !== undefined) return failed('loading a snapshot', error);
      this.#transfer = undefined;
      this.#install(transfer, header, restored.store);
    });
  }

  #install({ slot, bytes, startedAtMs }: Transfer, header: SnapshotHeader, store: Store): void {
    const { clock, observe } = this.#parts;
    this.#installer.install(header, store);
    observe({ kind: 'snapshotInstalled', slot, bytes, durationMs: clock.nowMs() - startedAtMs });
  }

  #discard(transfer: Transfer, part: SnapshotPart, why: string): void {
    transfer.isFinished = true;
    transfer.restore.dropStore();
    this.#avoid(transfer);
    const text = `dropped the snapshot at slot ${transfer.slot} received from a peer: ${why}`;
    this.#parts.observe({ kind: 'notice', name: 'snapshot-dropped', text, slot: transfer.slot });
    this.#parts.snapshots.discard(part, (error) => {
      this.#transfer = undefined;
      if (error !== undefined) this.#parts.failed('receiving a snapshot', error);
    });
  }

  /** The file is removed first, because the process ends afterwards. */
  #refuseNewer(transfer: Transfer, part: SnapshotPart, newer: NewerData): void {
    transfer.isFinished = true;
    this.#parts.snapshots.discard(part, (error) =>
      this.#parts.failed('receiving a snapshot', error ?? newer),
    );
  }

  /** The received data stays on disk. The next offer of the same snapshot, from any peer, resumes from it. */
  #abandon(transfer: Transfer, why: string): void {
    this.#avoid(transfer);
    const text = `stopped fetching the snapshot at slot ${transfer.slot}: its sender ${why}`;
    this.#parts.observe({ kind: 'notice', name: 'snapshot-given-up', text, slot: transfer.slot });
    this.#transfer = undefined;
    transfer.isFinished = true;
    transfer.restore.dropStore();
    transfer.part?.close((error) => {
      if (error !== undefined) this.#parts.failed('receiving a snapshot', error);
    });
  }

  #failed(transfer: Transfer, error: Error): void {
    if (this.#closed) return;
    this.#parts.failed('receiving a snapshot', error);
    // Other operations in flight fail too, but the file must be closed only once.
    if (transfer.isFinished) return;
    transfer.isFinished = true;
    this.#startOverLater(transfer);
  }

  /** The file is removed, which frees its space on a full disk. */
  #startOverLater(transfer: Transfer): void {
    const { clock, failed, snapshots } = this.#parts;
    transfer.restore.dropStore();
    this.#notBeforeMs = clock.nowMs() + SNAPSHOT_SPACE_RETRY_MS;
    const discarded = (discardError: Error | undefined): void => {
      this.#transfer = undefined;
      if (discardError !== undefined) failed('receiving a snapshot', discardError);
    };
    if (transfer.part === undefined) discarded(undefined);
    else snapshots.discard(transfer.part, discarded);
  }
}
