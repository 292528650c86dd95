/** Streams the current state to a client in the snapshot format, without writing a file. */
import type { SnapshotHeader } from './format/header.ts';
import { SnapshotWriter } from './format/snapshot.ts';
import type { Observer } from '../../events/replica-events.ts';
import type { StoreView } from '../../kv/database/store-view.ts';
import type { BlockReader } from '../../kv/heap/cold/block-reader.ts';
import type { Slot } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { CopyAllowance, type CopyLimits } from './copy-allowance.ts';
import type { AppliedState } from './parts.ts';

/** A snapshot that is being read. */
export interface OpenBackup {
  readonly slot: Slot;
  /** The timestamp of the newest batch that it contains. */
  readonly stampMs: number;
  readonly cluster: string;
  readonly keys: number;
  /** An estimate of its total size. */
  readonly estimatedBytes: number;
  /** Returns the next chunk, which is valid only until the next call, or undefined after the last one. */
  next(): Uint8Array | undefined;
  /** Calls back when the next chunk is unlikely to wait for the disk. */
  whenReady(resume: () => void): void;
  /**
   * Releases the view of the store, which costs memory. Call it once, even if the backup was not read to its
   * end.
   */
  close(): void;
}

/** What the admin server needs in order to make a backup. */
export interface BackupSource {
  /**
   * Returns undefined while this replica belongs to no cluster, or has applied nothing. `onAbort` is called
   * if the replica needs the memory back. The backup is then closed, and must not be read any further.
   */
  openBackup(onAbort: () => void): OpenBackup | undefined;
  /** True while a slot is partly applied. No backup may be opened then. */
  readonly mustWait?: boolean;
}

/** A view of the store that is aborted under the same conditions as a backup. */
export interface OpenView {
  readonly view: StoreView;
  /** The timestamp of the newest batch that it contains. */
  readonly stampMs: number;
  /** It may be called more than once. */
  close(): void;
}

/** What the Redis server needs in order to send an RDB file. See `BackupSource`. */
export interface ViewSource {
  openView(onAbort: () => void): OpenView;
  readonly mustWait: boolean;
  /** See `BlockReader.isReadingAhead`. */
  readonly isReadingAhead?: boolean;
}

export interface BackupOptions extends CopyLimits {
  readonly observe: Observer;
}

export class Backups implements BackupSource, ViewSource {
  readonly #applier: AppliedState;
  readonly #core: Paxos;
  readonly #cluster: () => string | undefined;
  readonly #options: BackupOptions;
  readonly #open = new Map<StoreView, { readonly copies: CopyAllowance; readonly onAbort: () => void }>();

  constructor(applier: AppliedState, core: Paxos, cluster: () => string | undefined, options: BackupOptions) {
    this.#options = options;
    this.#applier = applier;
    this.#core = core;
    this.#cluster = cluster;
  }

  get mustWait(): boolean {
    return this.#applier.isWithinSlot;
  }

  get isReadingAhead(): boolean {
    return this.#reader()?.isReadingAhead === true;
  }

  #reader(): BlockReader | undefined {
    return this.#applier.store.mover?.tier.reader;
  }

  /**
   * Aborts the backups whose copies take too much memory. A snapshot slows the writers down instead, but the
   * reader of a backup may be arbitrarily slow.
   */
  review(): void {
    for (const [view, { copies }] of this.#open)
      if (copies.usedShare > 1)
        this.#abort(view, 'too much data changed while it was running, and memory is low');
  }

  abortAll(reason: string): void {
    for (const view of this.#open.keys()) this.#abort(view, reason);
  }

  openView(onAbort: () => void): OpenView {
    const { stampMs } = this.#applier.state;
    const view = this.#openView(onAbort);
    return { view, stampMs, close: () => this.#close(view) };
  }

  openBackup(onAbort: () => void): OpenBackup | undefined {
    const applier = this.#applier;
    const cluster = this.#cluster();
    const slot = applier.applied;
    if (cluster === undefined || slot === 0) return undefined;
    const configurations = this.#core.configurations.through(slot);
    return this.#openWith({ cluster, applier: applier.state, configurations }, onAbort);
  }

  /**
   * Opens the store of a standby between two replayed entries, of which the first has the primary's `slot`.
   * The header is incomplete, so the result is only good for computing a content digest.
   */
  openReplayed(primary: string, slot: Slot, onAbort: () => void): OpenBackup {
    const { timeMs, agreedVersion } = this.#applier.store.state;
    const applier = { applied: slot, epoch: { round: 0, replica: 0 }, batchNumber: 0, stampMs: timeMs };
    return this.#openWith({ cluster: primary, applier, configurations: [] }, onAbort, agreedVersion);
  }

  #openView(onAbort: () => void): StoreView {
    const { store } = this.#applier;
    const view = store.openView();
    this.#open.set(view, { copies: new CopyAllowance(store, this.#options), onAbort });
    return view;
  }

  #openWith(header: Omit<SnapshotHeader, 'store'>, onAbort: () => void, agreedVersion?: number): OpenBackup {
    const view = this.#openView(onAbort);
    const reader = this.#reader();
    const writer = new SnapshotWriter({ ...header, store: view.header }, view, agreedVersion);
    return {
      slot: header.applier.applied,
      stampMs: header.applier.stampMs,
      cluster: header.cluster,
      keys: view.header.keys,
      estimatedBytes: this.#applier.store.quota.usedBytes,
      next: () => writer.next(),
      whenReady: (resume) => (reader === undefined ? resume() : reader.afterReadingAhead(resume)),
      close: () => this.#close(view),
    };
  }

  #abort(view: StoreView, reason: string): void {
    const open = this.#open.get(view);
    this.#close(view);
    const text = `aborted a backup, an RDB transfer or a content check: ${reason}`;
    this.#options.observe({ kind: 'notice', name: 'backup-aborted', text });
    open?.onAbort();
  }

  #close(view: StoreView): void {
    this.#open.delete(view);
    view.close();
  }
}
