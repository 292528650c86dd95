/** The state as a snapshot that is sent to a client, without a file. */
import { SnapshotWriter } from './format/snapshot.ts';
import type { Slot } from '../paxos/ballot.ts';
import type { Paxos } from '../paxos/paxos.ts';
import type { AppliedState } from './parts.ts';

/** A snapshot that is being read. */
export interface OpenBackup {
  readonly slot: Slot;
  /** Of the newest batch in it. */
  readonly stampMs: number;
  readonly cluster: string;
  readonly keys: number;
  /** About how long it will be. */
  readonly estimatedBytes: number;
  /** The next chunk, good only until the next call; undefined after the last. */
  next(): Uint8Array | undefined;
  /** To be called once, whether it was read to its end or not: what it holds costs memory. */
  close(): void;
}

/** What the server of operators needs to make a backup. */
export interface BackupSource {
  /** Undefined while this replica belongs to no cluster, or has applied nothing. */
  openBackup(): OpenBackup | undefined;
  /** While a slot is applied in part, none may be opened. */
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
      estimatedBytes: applier.store.bytes,
      next: () => writer.next(),
      close: () => view.close(),
    };
  }
}
