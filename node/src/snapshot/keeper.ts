/**
 * Everything that a replica does with snapshots: it takes them, removes the log that they cover, serves them to
 * peers that are behind, and fetches one when it is itself behind.
 *
 *     applied ──► taker ──► file ──► the log's oldest segments go
 *                            │
 *     fetch of what is gone ─┴─► server ──offer, pieces──► fetcher of a peer ──► file ──► state, core
 */
import type { SnapshotHeader } from './format/header.ts';
import type { SnapshotMessage } from '../codec/snapshot-message.ts';
import { NewerData } from '../errors.ts';
import type { Store } from '../kv/store.ts';
import type { ReplicaId, Slot } from '../paxos/ballot.ts';
import { DiskFailure, isOutOfSpace } from '../storage/failures.ts';
import type { Done } from '../storage/files.ts';
import type { WriteAheadLog } from '../storage/write-ahead-log.ts';
import { LOG_RETAINED_BYTES, SNAPSHOT_EVERY_BYTES_MIN, SNAPSHOT_PIECE_BYTES } from './limits.ts';
import type { SnapshotParts } from './parts.ts';
import { SnapshotFetcher } from './fetcher.ts';
import { SnapshotServer } from './server.ts';
import { SnapshotTaker } from './taker.ts';

/** The simulator's are tiny, so that snapshots are taken and needed all the time. */
export interface SnapshotSizes {
  /** The log grows at least by so much between two snapshots. */
  readonly everyBytes: number;
  /** So much of the log stays for peers that lag a little, although a snapshot stands for it. */
  readonly logRetainedBytes: number;
  /** What a peer asks for at a time. */
  readonly pieceBytes: number;
}

export const SNAPSHOT_SIZES: SnapshotSizes = {
  everyBytes: SNAPSHOT_EVERY_BYTES_MIN,
  logRetainedBytes: LOG_RETAINED_BYTES,
  pieceBytes: SNAPSHOT_PIECE_BYTES,
};

export interface SnapshotKeeperOptions extends Omit<SnapshotParts, 'failed'> {
  readonly log: WriteAheadLog;
  readonly sizes: SnapshotSizes;
  /** What the log is ahead of the newest snapshot at the start. */
  readonly grownBytes: number;
  readonly fatal: (error: Error) => void;
  /** A peer has sent a snapshot that only a newer release can read. */
  readonly outdated: (error: NewerData) => void;
  /** A snapshot further than what is chosen here is on disk for good: takes over its state. */
  readonly install: (header: SnapshotHeader, store: Store) => void;
}

export class SnapshotKeeper {
  readonly #options: SnapshotKeeperOptions;
  readonly #taker: SnapshotTaker;
  readonly #server: SnapshotServer;
  readonly #fetcher: SnapshotFetcher;

  constructor(options: SnapshotKeeperOptions) {
    this.#options = options;
    const parts: SnapshotParts = { ...options, failed: this.#failed };
    const { sizes } = options;
    this.#taker = new SnapshotTaker(parts, sizes.everyBytes, options.grownBytes, () => this.#compact());
    this.#server = new SnapshotServer(parts, sizes.pieceBytes);
    this.#fetcher = new SnapshotFetcher(parts, sizes.pieceBytes, (header, store) => {
      // Before this replica can report these slots as chosen.
      options.log.skipThrough(header.applier.applied);
      options.install(header, store);
      this.#taker.skipped();
      this.#compact();
    });
  }

  /** An entry of so many bytes has been applied. */
  grown(bytes: number): void {
    this.#taker.grown(bytes);
  }

  /** See `SnapshotTaker.request`. */
  request(done: Done<Slot>): void {
    this.#taker.request(done);
  }

  /** At the end of every turn. */
  endTurn(nowMs: number): void {
    this.#taker.takeIfDue(nowMs);
    this.#fetcher.repeat(nowMs);
  }

  take(peer: ReplicaId, message: SnapshotMessage): void {
    if (message.kind === 'snapshotFetch') this.#server.serve(peer, message);
    else if (message.kind === 'snapshotOffer') this.#fetcher.offered(peer, message);
    else this.#fetcher.arrived(peer, message);
  }

  /** See `SnapshotServer.offer`. */
  offer(peer: ReplicaId, from: Slot): boolean {
    return this.#server.offer(peer, from);
  }

  close(): void {
    this.#taker.close();
    this.#fetcher.close();
  }

  /** The newest snapshot is on disk for good: what it stands for may go. */
  #compact(): void {
    const { log, sizes, snapshots } = this.#options;
    const newest = snapshots.newest?.slot ?? 0;
    const held = this.#server.heldSlot();
    // A replica that lags a little has a snapshot to catch up by; one without space can't go on at all.
    const retainedBytes = log.full ? 0 : sizes.logRetainedBytes;
    // A peer that reads an older snapshot needs the log behind that one.
    log.dropThrough(Math.min(newest, held ?? newest), retainedBytes);
    snapshots.removeOlder(held, (error) => {
      if (error !== undefined) this.#failed('removing a snapshot', error);
    });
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
