/**
 * Creates the directory of a replica that starts a new cluster from a given state. The log is written first.
 * It says that everything up to the snapshot's slot is chosen, so a replica that finds it without a snapshot
 * refuses to start. The snapshot is published last and atomically, so a directory that a crash left
 * incomplete is never mistaken for a complete one.
 */
import { type SnapshotHeader } from '../../src/storage/snapshot/format/header.ts';
import { SnapshotWriter } from '../../src/storage/snapshot/format/snapshot.ts';
import type { ReplicaId } from '../../src/paxos/ballot.ts';
import type { Configuration } from '../../src/paxos/configuration.ts';
import type { Applier } from '../../src/replica/apply/applier.ts';
import type { SavedReplication } from '../../src/replication/state.ts';
import { toPromise } from '../../src/storage/to-promise.ts';
import type { Files } from '../../src/storage/files/files.ts';
import { WriteAheadLog } from '../../src/storage/write-ahead-log.ts';
import type { Recovered } from '../../src/storage/write-ahead-log.ts';
import { SEGMENT_SIZES } from '../../src/storage/segments/segment-size.ts';
import type { SnapshotPart } from '../../src/storage/snapshot/snapshot-part.ts';
import { Snapshots } from '../../src/storage/snapshot/snapshots.ts';
import { withoutKeys } from './clear-expired.ts';
import { type Revisions, withRevisions } from './new-revisions.ts';

export interface SeedIdentity {
  readonly replica: ReplicaId;
  /** 32 hexadecimal digits. */
  readonly cluster: string;
  /** The replica's ballots begin above this round, so that they are above every ballot in the state. */
  readonly round: number;
}

export interface Seed extends SeedIdentity {
  readonly configuration: Configuration;
  /** If this is undefined, the data is copied exactly, including blocked clients and gateways. */
  readonly revisions: Revisions | undefined;
  /** Without this, the new cluster is an independent primary. */
  readonly replication?: SavedReplication | undefined;
  /** Keys of the state that the new cluster does not get. */
  readonly omittedKeys?: ReadonlySet<string> | undefined;
}

/** `files` is an empty directory. `progress` receives the number of snapshot bytes written so far. */
export async function writeSeed(
  files: Files,
  seed: Seed,
  applier: Applier,
  progress: (bytes: number) => void,
): Promise<void> {
  const slot = applier.applied;
  const target = await SeedFiles.create(files, seed, slot);
  const view = applier.store.openView();
  const { revisions, omittedKeys = new Set() } = seed;
  const content = revisions === undefined ? view : withoutKeys(withRevisions(view, revisions), omittedKeys);
  const writer = new SnapshotWriter({ ...headerOf(seed, applier), store: content.header }, content);
  for (let chunk = writer.next(); chunk !== undefined; chunk = writer.next()) {
    await target.append(chunk);
    progress(writer.bytes);
  }
  view.close();
  await target.publish();
}

function headerOf(
  { cluster, configuration, replication }: Seed,
  applier: Applier,
): Omit<SnapshotHeader, 'store'> {
  const { replication: previous, ...position } = applier.state;
  const from = position.applied + 1;
  if (replication !== undefined)
    return { cluster, applier: { ...position, replication }, configurations: [{ from, configuration }] };
  // The data of a standby has the version and the time of its primary's log.
  const { version = configuration.version, timeMs = position.stampMs } = previous?.data ?? {};
  return {
    cluster,
    applier: { ...position, stampMs: timeMs },
    configurations: [{ from, configuration: { ...configuration, version } }],
  };
}

/** The files of a new replica, while its snapshot is being written. */
export class SeedFiles {
  readonly #snapshots: Snapshots;
  readonly #part: SnapshotPart;

  /** `files` is an empty directory. */
  static async create(files: Files, identity: SeedIdentity, slot: number): Promise<SeedFiles> {
    await writeLog(files, identity, slot);
    const snapshots = await toPromise<Snapshots>((done) => Snapshots.open(files, done));
    return new SeedFiles(snapshots, await toPromise<SnapshotPart>((done) => snapshots.create(slot, done)));
  }

  private constructor(snapshots: Snapshots, part: SnapshotPart) {
    this.#snapshots = snapshots;
    this.#part = part;
  }

  async append(chunk: Uint8Array): Promise<void> {
    await toPromise<void>((done) => this.#part.write(this.#part.bytes, chunk, done));
  }

  async publish(): Promise<void> {
    await toPromise<void>((done) => this.#snapshots.publish(this.#part, done));
    await toPromise<void>((done) => this.#snapshots.close(done));
  }

  async discard(): Promise<void> {
    await toPromise<void>((done) => this.#snapshots.discard(this.#part, done));
  }
}

async function writeLog(
  files: Files,
  { replica, cluster, round }: SeedIdentity,
  slot: number,
): Promise<void> {
  let failure: Error | undefined;
  const { log } = await toPromise<{ log: WriteAheadLog; recovered: Recovered }>((done) =>
    WriteAheadLog.open(
      files,
      {
        segmentBytes: SEGMENT_SIZES.seedSegmentBytes,
        coveredThrough: 0,
        generateReplicaId: () => replica,
        fatal: (error) => {
          failure = error;
        },
      },
      done,
    ),
  );
  log.append({ kind: 'joined', cluster });
  log.append({ kind: 'promise', ballot: { round: Math.max(1, round), replica } });
  log.append({ kind: 'chosen', slot });
  // Closing writes everything that was appended, including the chosen mark.
  await toPromise<void>((done) => log.close(done));
  if (failure !== undefined) throw failure;
}
