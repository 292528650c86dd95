/**
 * Creates the directory of a replica that starts a new cluster from a given state. The log is written first.
 * It says that everything up to the snapshot's slot is chosen, so a replica that finds it without a snapshot
 * refuses to start. The snapshot is published last and atomically, so a directory that a crash left
 * incomplete is never mistaken for a complete one.
 */
import { type SnapshotHeader } from '../../src/snapshot/format/header.ts';
import { SnapshotWriter } from '../../src/snapshot/format/snapshot.ts';
import type { ReplicaId } from '../../src/paxos/ballot.ts';
import type { Configuration, ActiveConfiguration } from '../../src/paxos/configuration.ts';
import type { Applier } from '../../src/replica/apply/applier.ts';
import { toPromise } from '../../src/storage/to-promise.ts';
import type { Files } from '../../src/storage/files/files.ts';
import { WriteAheadLog } from '../../src/storage/write-ahead-log.ts';
import type { Recovered } from '../../src/storage/write-ahead-log.ts';
import type { SnapshotPart } from '../../src/snapshot/snapshot-part.ts';
import { Snapshots } from '../../src/snapshot/snapshots.ts';
import { withoutKeys } from './clear-expired.ts';
import { type Revisions, withRevisions } from './new-revisions.ts';

/** The size of the first segment. The replica uses its own size for later ones. */
const SEGMENT_BYTES = 1024 * 1024;

export interface Seed {
  readonly replica: ReplicaId;
  /** 32 hexadecimal digits. */
  readonly cluster: string;
  readonly configuration: Configuration;
  /** The replica's ballots begin above this round, so that they are above every ballot in the state. */
  readonly round: number;
  readonly revisions: Revisions;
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
  await writeLog(files, seed, slot);
  const configurations: ActiveConfiguration[] = [{ from: slot + 1, configuration: seed.configuration }];
  const view = applier.store.openView();
  const content = withoutKeys(withRevisions(view, seed.revisions), seed.omittedKeys ?? new Set());
  const header: SnapshotHeader = {
    cluster: seed.cluster,
    applier: applier.state,
    configurations,
    store: content.header,
  };
  const writer = new SnapshotWriter(header, content);
  const snapshots = await toPromise<Snapshots>((done) => Snapshots.open(files, done));
  const part = await toPromise<SnapshotPart>((done) => snapshots.create(slot, done));
  for (;;) {
    const offset = writer.bytes;
    const chunk = writer.next();
    if (chunk === undefined) break;
    await toPromise<void>((done) => part.write(offset, chunk, done));
    progress(writer.bytes);
  }
  view.close();
  await toPromise<void>((done) => snapshots.publish(part, done));
  await toPromise<void>((done) => snapshots.close(done));
}

async function writeLog(files: Files, { replica, cluster, round }: Seed, slot: number): Promise<void> {
  let failure: Error | undefined;
  const { log } = await toPromise<{ log: WriteAheadLog; recovered: Recovered }>((done) =>
    WriteAheadLog.open(
      files,
      {
        segmentBytes: SEGMENT_BYTES,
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
