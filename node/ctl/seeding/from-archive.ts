/** Seeds a standby from the newest intact backup of an archive. The replicator then replays its log. */
import type { ArchivedBackup } from '../../lib/admin-api/archive-status.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { Corruption } from '../../lib/errors.ts';
import type { SnapshotHeader } from '../../src/storage/snapshot/format/header.ts';
import { SnapshotWriter } from '../../src/storage/snapshot/format/snapshot.ts';
import { isEmpty } from '../archive/catalog.ts';
import type { Destination } from '../archive/destination.ts';
import { inOrder } from '../archive/in-order.ts';
import type { ListedArchive } from '../archive/listed-archives.ts';
import { RECORD_BYTES } from '../../src/kv/limits.ts';
import { SINCE } from '../../src/paxos/cluster-version.ts';
import { agreedVersionOf } from '../../src/storage/snapshot/format/snapshot.ts';
import { archiveFor, type PastState, startsFor, stateAt } from '../archive/point-in-time.ts';
import { readBackupHeader } from '../backup/backup-stream.ts';
import { stepsOf } from '../offline/logged-steps.ts';
import { requirePrimary } from './require-primary.ts';
import { requireMemory } from './room.ts';
import { type Seeded, type SeedSource, type SeedTarget, writeStandby } from './write-standby.ts';

type Moment = Pick<SeedSource, 'completeThroughMs' | 'clockMs'>;

/** `cluster` is a prefix of the primary's ID. Throws `CommandFailure`. */
export async function copyFromArchive(
  destination: Destination,
  cluster: string | undefined,
  peerEndpoints: readonly string[],
  target: SeedTarget,
): Promise<Seeded> {
  const { progress, memoryBytes } = target;
  const warn = (message: string): void => progress.warn(message);
  const show = (text: string): void => progress.show(undefined, text);
  const listed = await archiveFor(destination, { cluster }, warn, 'archive');
  const { archive, catalog } = listed;
  for (const backup of startsFor(catalog, {})) {
    const header = await archive.readBackup(backup.name, (chunks) =>
      headerOf(chunks, archive.cluster, backup),
    );
    if (header === undefined) continue;
    // Only the number of keys is known before the data is loaded.
    const mayBeCold = (agreedVersionOf(header) ?? 0) >= SINCE.volumeQuota;
    requireMemory(
      Math.min(backup.bytes, mayBeCold ? header.store.keys * RECORD_BYTES : Infinity),
      memoryBytes,
    );
    const role = header.applier.replication?.role ?? 'primary';
    if (role !== 'primary' || (await becomesPrimaryAfter(backup, listed, show))) {
      const past = await stateAt(destination, { cluster }, warn, show);
      return await copyState(past, await momentOf(listed, past.time), peerEndpoints, target);
    }
    const source = {
      name: `backup ${backup.name}`,
      estimatedBytes: backup.bytes,
      ...(await momentOf(listed, backup.time)),
      peerEndpoints,
    };
    const seeded = await archive.readBackup(backup.name, (chunks) =>
      writeStandby({ ...source, chunks }, target),
    );
    if (seeded !== undefined) return seeded;
  }
  throw new CommandFailure(
    EXIT.no,
    `every backup from which the log of ${destination.url} continues is damaged or missing`,
    'let the archiver take a new backup, or copy from the primary with --primary',
  );
}

async function momentOf({ clock }: ListedArchive, logTime: string): Promise<Moment> {
  const completeThroughMs = Date.parse(logTime);
  const leadMs = await clock.leadAtLogTime(completeThroughMs);
  return { completeThroughMs, clockMs: leadMs === undefined ? undefined : completeThroughMs - leadMs };
}

/** Reads only the beginning of the backup. Throws `Corruption`. */
async function headerOf(
  chunks: AsyncIterable<Buffer>,
  cluster: string,
  { slot }: ArchivedBackup,
): Promise<SnapshotHeader> {
  const header = await readBackupHeader(chunks);
  if (header.cluster === cluster && header.applier.applied === slot) return header;
  throw new Corruption(`it holds slot ${header.applier.applied} of cluster ${header.cluster}`);
}

/** Whether the log after the backup has a step that ends a time as a standby. */
async function becomesPrimaryAfter(
  { slot }: ArchivedBackup,
  { archive, catalog }: ListedArchive,
  show: (text: string) => void,
): Promise<boolean> {
  const files = catalog.log.filter((span) => span.last > slot && !isEmpty(span));
  let checked = 0;
  for await (const entries of inOrder(files, (file) => archive.readLog(file))) {
    const steps = (entries ?? []).flatMap((entry) => (entry.slot > slot ? [...stepsOf(entry)] : []));
    if (steps.some(({ step }) => step === 'take' || step === 'promote')) return true;
    checked += 1;
    show(`checked ${checked} of ${files.length} log files for changes of role`);
  }
  return false;
}

/**
 * A standby cannot replay the part of a log that a cluster wrote while it was a standby itself. If the newest
 * backup is from that time or before it, the data must be loaded and brought up to date here.
 */
async function copyState(
  { state: { applier, active }, cluster, backup }: PastState,
  moment: Moment,
  peerEndpoints: readonly string[],
  target: SeedTarget,
): Promise<Seeded> {
  requirePrimary(`the archived cluster ${cluster}`, applier.replication);
  const view = applier.store.openView();
  const configurations = active === undefined ? [] : [active];
  const writer = new SnapshotWriter(
    { cluster, applier: applier.state, configurations, store: view.header },
    view,
  );
  function* chunks(): Generator<Uint8Array> {
    for (let chunk = writer.next(); chunk !== undefined; chunk = writer.next()) yield chunk;
    view.close();
  }
  const source = {
    name: `backup ${backup} and the log after it`,
    chunks: chunks(),
    estimatedBytes: applier.store.quota.usedBytes,
    ...moment,
    peerEndpoints,
  };
  return await writeStandby(source, target);
}
