/** Streams the current state to a client in the snapshot format, without writing a file. */
import { SnapshotWriter } from './format/snapshot.ts';
import type { Slot } from '../paxos/ballot.ts';
import type { Paxos } from '../paxos/paxos.ts';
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
  /**
   * Releases the view of the store, which costs memory. Call it once, even if the backup was not read to its
   * end.
   */
  close(): void;
}

/** What the admin server needs in order to make a backup. */
export interface BackupSource {
  /** Returns undefined while this replica belongs to no cluster, or has applied nothing. */
  openBackup(): OpenBackup | undefined;
  /** True while a slot is partly applied. No backup may be opened then. */
  readonly mustWait?: boolean;
}

export class Backups implements BackupSource {
  readonly #applier: AppliedState;
  readonly #core: Paxos;
  readonly #cluster: () => string | undefined;

  constructor(applier: AppliedState, core: Paxos, cluster: () => string | undefined) {
    this.#applier = applier;
    this.#core = core;
    this.#cluster = cluster;
  }

  get mustWait(): boolean {
    return this.#applier.isWithinSlot;
  }

  openBackup(): OpenBackup | undefined {
    const applier = this.#applier;
    const cluster = this.#cluster();
    const slot = applier.applied;
    if (cluster === undefined || slot === 0) return undefined;
    const view = applier.store.openView();
    const configurations = this.#core.configurations.through(slot);
    const writer = new SnapshotWriter(
      { cluster, applier: applier.state, configurations, store: view.header },
      view,
    );
    return {
      slot,
      stampMs: applier.state.stampMs,
      cluster,
      keys: view.header.keys,
      estimatedBytes: applier.store.quota.usedBytes,
      next: () => writer.next(),
      close: () => view.close(),
    };
  }
}
