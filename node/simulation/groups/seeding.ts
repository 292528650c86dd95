/** Writes the disks of a new group. A backup is read while its source keeps serving. */
import { VERSION_SERVED_MIN } from '../../src/paxos/cluster-version.ts';
import type { Configuration } from '../../src/paxos/configuration.ts';
import type { OpenBackup } from '../../src/storage/snapshot/backup.ts';
import type { SnapshotHeader } from '../../src/storage/snapshot/format/header.ts';
import { SnapshotRewriter, standbyHeader } from '../../src/storage/snapshot/format/standby-seed.ts';
import { Snapshots } from '../../src/storage/snapshot/snapshots.ts';
import type { Done, Files } from '../../src/storage/files/files.ts';
import { WriteAheadLog } from '../../src/storage/write-ahead-log.ts';
import { SEED_SEGMENT_BYTES } from '../machine/machine.ts';
import { Process } from '../runtime/process.ts';
import type { Time } from '../runtime/time.ts';
import type { Group } from './group.ts';

/** Closes the backup, and starts the group as a standby, or as the target that is to become `shard`. */
export function seedGroup(group: Group, backup: OpenBackup, time: Time, shard?: number): void {
  const rewriter = new SnapshotRewriter((source) => {
    const version = Math.max(VERSION_SERVED_MIN, source.configurations.at(-1)?.configuration.version ?? 0);
    const configuration = seededConfiguration(group, version);
    return standbyHeader(source, { cluster: group.id, configuration, peerEndpoints: [], shard });
  });
  const chunks: Buffer[] = [];
  for (let input = backup.next(); input !== undefined; input = backup.next()) {
    rewriter.push(input);
    for (let chunk = rewriter.next(); chunk !== undefined; chunk = rewriter.next())
      chunks.push(Buffer.from(chunk));
  }
  rewriter.finish();
  backup.close();
  startFromSnapshot(group, rewriter.header as SnapshotHeader, Buffer.concat(chunks), time);
}

export function seededConfiguration(group: Group, version: number): Configuration {
  return group.configurationOf(
    group.machines.map(({ place }) => idAt(group, place)),
    version,
  );
}

function idAt({ id }: Group, place: number): number {
  return Number(id) * 10 + place;
}

/** Starts the group once all of its disks are written. */
export function startFromSnapshot(group: Group, header: SnapshotHeader, bytes: Uint8Array, time: Time): void {
  group.seed = bytes;
  let unwritten = group.machines.length;
  for (const { disk, place } of group.machines) {
    const files = disk.mount(new Process(time));
    writeLog(files, header, idAt(group, place), () =>
      writeSnapshot(files, header.applier.applied, bytes, () => {
        disk.crash('kill');
        unwritten -= 1;
        if (unwritten === 0) group.start();
      }),
    );
  }
}

function writeLog(
  files: Files,
  { cluster, applier }: SnapshotHeader,
  replica: number,
  done: () => void,
): void {
  const options = {
    segmentBytes: SEED_SEGMENT_BYTES,
    coveredThrough: 0,
    generateReplicaId: () => replica,
    fatal,
  };
  WriteAheadLog.open(
    files,
    options,
    then(({ log }) => {
      log.append({ kind: 'joined', cluster });
      log.append({ kind: 'promise', ballot: { round: applier.epoch.round + 1, replica } });
      log.append({ kind: 'chosen', slot: applier.applied });
      log.close(then(done));
    }),
  );
}

function writeSnapshot(files: Files, slot: number, bytes: Uint8Array, done: () => void): void {
  Snapshots.open(
    files,
    then((snapshots) =>
      snapshots.create(
        slot,
        then((part) =>
          part.write(
            0,
            bytes,
            then(() => snapshots.publish(part, then(done))),
          ),
        ),
      ),
    ),
  );
}

function then<Value = void>(next: (value: Value) => void): Done<Value> {
  return (error, value) => (error === undefined ? next(value) : fatal(error));
}

function fatal(error: Error): never {
  throw error;
}
