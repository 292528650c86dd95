/**
 * Builds a new store from the bytes of a snapshot, checking every one of them, piece by piece, so that the event loop
 * is never held up: at a start from a file, and while a snapshot comes from a peer.
 */
import { SnapshotReader } from './format/snapshot.ts';
import type { SnapshotHeader } from './format/header.ts';
import { Corruption, NewerData } from '../errors.ts';
import type { Store } from '../kv/store.ts';
import type { Done } from '../storage/files.ts';
import { RESTORE_BYTES } from './limits.ts';

export interface RestoredSnapshot {
  readonly header: SnapshotHeader;
  readonly store: Store;
}

/** One snapshot on its way into a store. */
export class SnapshotRestore {
  readonly store: Store;
  readonly #reader: SnapshotReader;
  /** Of the snapshot, so far. */
  bytes = 0;

  /** `store` is a new one. */
  constructor(store: Store) {
    this.store = store;
    this.#reader = new SnapshotReader(store);
  }

  /** As soon as it has come. */
  get header(): SnapshotHeader | undefined {
    return this.#reader.header;
  }

  /** Takes over the next bytes, which are the caller's again. Returns the reason if they cannot be used. */
  add(bytes: Uint8Array): Corruption | NewerData | undefined {
    this.bytes += bytes.length;
    return damageIn(() => {
      this.#reader.push(bytes);
      while (this.#reader.step());
    });
  }

  /** After the last bytes: undefined when the store is what it was when the snapshot was made. */
  finish(): Corruption | NewerData | undefined {
    return damageIn(() => this.#reader.finish());
  }
}

function damageIn(work: () => void): Corruption | NewerData | undefined {
  try {
    work();
    return undefined;
  } catch (damage) {
    if (damage instanceof Corruption || damage instanceof NewerData) return damage;
    throw damage;
  }
}

/** `readInto` is as `File.readInto`; `store` is a new one. Fails with `Corruption` unless the bytes are one whole snapshot. */
export function restoreSnapshot(
  store: Store,
  readInto: (offset: number, target: Uint8Array, done: Done<number>) => void,
  done: Done<RestoredSnapshot>,
): void {
  const restore = new SnapshotRestore(store);
  const target = new Uint8Array(RESTORE_BYTES);
  const readOn = (): void => {
    readInto(restore.bytes, target, (error, bytes) => {
      if (error !== undefined) return done(error, undefined as never);
      const isLast = bytes < target.length;
      const damage = restore.add(target.subarray(0, bytes)) ?? (isLast ? restore.finish() : undefined);
      if (damage !== undefined) return done(damage, undefined as never);
      if (!isLast) return readOn();
      done(undefined, { header: restore.header as SnapshotHeader, store });
    });
  };
  readOn();
}
