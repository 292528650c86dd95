/**
 * Rebuilds a replica's state from a snapshot and the log entries after it, with the same code that replicas
 * use.
 */
import { tmpdir } from 'node:os';
import { type Halt, haltText } from '../../lib/admin-api/halt.ts';
import type { RunSource } from '../../src/kv/database/local-restorer.ts';
import type { ApplyGate } from '../../src/replica/apply/apply-failure.ts';
import type { SnapshotHeader } from '../../src/storage/snapshot/format/header.ts';
import type { ActiveConfiguration } from '../../src/paxos/configuration.ts';
import type { Slot } from '../../src/paxos/ballot.ts';
import type { Entry } from '../../src/paxos/entry.ts';
import { ConfigurationHistory } from '../../src/paxos/configuration-history.ts';
import { Applier, type ApplierOptions } from '../../src/replica/apply/applier.ts';
import { type RestoredSnapshot, restoreSnapshot } from '../../src/storage/snapshot/restore.ts';
import { toPromise } from '../../src/storage/to-promise.ts';
import type { File, Files } from '../../src/storage/files/files.ts';
import { snapshotName } from '../../src/storage/snapshot/file-name.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import type { ReplicaDirectory } from './replica-directory.ts';
import { runsIn, scratchTier } from './scratch-tier.ts';

/** paxosctl has no requests in any log, so it needs no process id. */
const NO_PROCESS = 0;

/** A command of the log cannot be applied. The state has been partly modified, and must be discarded. */
export class ReplayFailure extends CommandFailure {
  readonly halt: Halt;

  constructor(halt: Halt, detail: string, options: ErrorOptions) {
    super(
      EXIT.refused,
      `${haltText(halt)}: ${detail}`,
      'if a running replica has applied this slot, keep its cluster and replace the halted replicas. Otherwise add --on-failure skip to ' +
        'drop only this command, or --on-failure stop to drop everything after it, too',
      options,
    );
    this.halt = halt;
  }
}

export interface ReplayOptions extends ApplierOptions {
  readonly gate?: ApplyGate;
}

export class ReplicaState {
  readonly applier: Applier;
  #configurations = new ConfigurationHistory([]);

  /**
   * The limits must be those of the replicas that wrote the log. Only the simulator overrides the defaults.
   */
  constructor({ sessionLimits, expireKeysMax, gate }: ReplayOptions = {}) {
    const coldTier = scratchTier(tmpdir());
    this.applier = new Applier(NO_PROCESS, () => undefined, { sessionLimits, expireKeysMax, coldTier });
    this.applier.gate = gate;
  }

  /**
   * Loads a snapshot, and throws `Corruption` unless it is complete. If it is used, it must be called first.
   * A local snapshot needs the path of its `directory`.
   */
  async takeSnapshot(files: Files, name: string, directory?: string): Promise<SnapshotHeader> {
    const file = await toPromise<File>((done) => files.open(name, done));
    return await this.takeSnapshotFrom(file, directory === undefined ? undefined : runsIn(directory));
  }

  /** Like `takeSnapshot`, for a file that is read once from its beginning. Closes the file. */
  async takeSnapshotFrom(file: Pick<File, 'readInto' | 'close'>, runs?: RunSource): Promise<SnapshotHeader> {
    try {
      const { header, store } = await toPromise<RestoredSnapshot>((done) =>
        restoreSnapshot(
          this.applier.store.createEmpty(),
          // A nested call would grow the stack.
          (offset, target, then) => void setImmediate(() => file.readInto(offset, target, then)),
          done,
          runs,
        ),
      );
      this.applier.takeOver(header.applier, store);
      this.#configurations = new ConfigurationHistory(header.configurations);
      return header;
    } finally {
      await toPromise<void>((done) => file.close(done));
    }
  }

  /** Throws `ReplayFailure`. */
  apply(entry: Entry): void {
    try {
      this.applier.apply(entry);
    } catch (cause) {
      const { failure } = this.applier;
      if (failure === undefined) throw cause;
      throw new ReplayFailure(failure.halt, failure.details.message, { cause });
    }
    const { slot, value } = entry;
    if (value.kind === 'configuration') this.#configurations.learn(slot, value.configuration);
  }

  /**
   * Applies everything that the directory knows to be chosen. `progress` receives the slots that are reached.
   */
  static async of(
    directory: ReplicaDirectory,
    progress: (slot: Slot) => void,
    limits?: ReplayOptions,
  ): Promise<ReplicaState> {
    const state = new ReplicaState(limits);
    if (directory.covered > 0)
      await state.takeSnapshot(directory.files, snapshotName(directory.covered), directory.name);
    while (state.applier.applied < directory.chosen) {
      for (const entry of await directory.read(state.applier.applied + 1, directory.chosen))
        state.apply(entry);
      progress(state.applier.applied);
    }
    return state;
  }

  /** The newest configuration, whether or not it is in force yet. Undefined if there has never been one. */
  get active(): ActiveConfiguration | undefined {
    return this.#configurations.all.at(-1);
  }
}
