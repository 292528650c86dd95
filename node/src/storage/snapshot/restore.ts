/**
 * Builds a new store from the bytes of a snapshot, and verifies all of them. It works in pieces, so that it
 * never blocks the event loop for long. It is used at startup, and while a snapshot is received from a peer.
 */
import { SnapshotReader, type SnapshotVerifier } from './format/snapshot.ts';
import type { SnapshotHeader } from './format/header.ts';
import { Corruption, NewerData } from '../../../lib/errors.ts';
import type { RunSource } from '../../kv/database/local-restorer.ts';
import type { Store } from '../../kv/store.ts';
import type { Done } from '../files/files.ts';
import { RESTORE_BYTES } from './limits.ts';

export interface RestoredSnapshot {
  readonly header: SnapshotHeader;
  readonly store: Store;
}

/** Loads one snapshot into a store. */
export class SnapshotRestore {
  #store: Store | undefined;
  #reader: SnapshotReader | SnapshotVerifier;
  /** The number of bytes consumed so far. */
  bytes = 0;

  /** `store` must be empty. See `SnapshotReader` for `runs`. */
  constructor(store: Store, runs?: RunSource) {
    this.#store = store;
    this.#reader = new SnapshotReader(store, runs);
  }

  /** Undefined after `dropStore`. */
  get store(): Store | undefined {
    return this.#store;
  }

  /** Discards what has been loaded. The remaining bytes are only verified. */
  dropStore(): void {
    if (this.#reader instanceof SnapshotReader) this.#reader = this.#reader.verifier;
    this.#store?.release();
    this.#store = undefined;
  }

  /** Undefined until the header has been read. */
  get header(): SnapshotHeader | undefined {
    return this.#reader.header;
  }

  /**
   * Consumes the next bytes. The caller may reuse the buffer afterward. Returns an error if they cannot be
   * used.
   */
  add(bytes: Uint8Array): Corruption | NewerData | undefined {
    this.bytes += bytes.length;
    return catchDataError(() => {
      this.#reader.push(bytes);
      while (this.#reader.step());
    });
  }

  /** Call this after the last bytes. Returns undefined if the store equals the one that was saved. */
  finish(): Corruption | NewerData | undefined {
    return catchDataError(() => this.#reader.finish());
  }
}

function catchDataError(work: () => void): Corruption | NewerData | undefined {
  try {
    work();
    return undefined;
  } catch (damage) {
    if (damage instanceof Corruption || damage instanceof NewerData) return damage;
    throw damage;
  }
}

/**
 * Loads a snapshot into the empty `store`. `readInto` behaves like `File.readInto`. Fails with `Corruption`
 * unless the bytes are exactly one complete snapshot.
 */
export function restoreSnapshot(
  store: Store,
  readInto: (offset: number, target: Uint8Array, done: Done<number>) => void,
  done: Done<RestoredSnapshot>,
  runs?: RunSource,
): void {
  const restore = new SnapshotRestore(store, runs);
  const end = (error: Error | undefined): void => {
    if (error !== undefined) return done(error, undefined as never);
    done(undefined, { header: restore.header as SnapshotHeader, store });
  };
  /** Loads `piece` while the next one is being read into `target`. `spare` is the buffer of `piece`. */
  const load = (piece: Uint8Array, target: Uint8Array, spare: Uint8Array): void => {
    let outcome: { damage: Error | undefined } | undefined;
    const add = (): Error | undefined => (outcome ??= { damage: restore.add(piece) }).damage;
    readInto(restore.bytes + piece.length, target, (error, bytes) => {
      const failure = add() ?? error;
      if (failure !== undefined) return end(failure);
      if (bytes === target.length) return load(target, spare, target);
      end(restore.add(target.subarray(0, bytes)) ?? restore.finish());
    });
    add();
  };
  load(new Uint8Array(0), new Uint8Array(RESTORE_BYTES), new Uint8Array(RESTORE_BYTES));
}
