/** Writes a backup into the directories of a new standby as it arrives, without loading the data. */
import { throwIfInterrupted } from '../../lib/cli/failure.ts';
import { bytesText } from '../../lib/cli/output.ts';
import { VERSION_SERVED_MIN } from '../../src/paxos/cluster-version.ts';
import type { Configuration, Member } from '../../src/paxos/configuration.ts';
import type { ReplicationState } from '../../src/replication/state.ts';
import type { SnapshotHeader } from '../../src/storage/snapshot/format/header.ts';
import { SnapshotRewriter, standbyHeader } from '../../src/storage/snapshot/format/standby-seed.ts';
import { DiskFiles } from '../../src/storage/files/disk-files.ts';
import { bootstrapConfiguration } from '../offline/new-cluster.ts';
import { beginRestore } from '../offline/restore-directory.ts';
import { SeedFiles } from '../offline/seed.ts';
import { requireDiskSpace } from './room.ts';
import type { SeedProgress } from './seed-progress.ts';

export interface SeedTarget {
  /** The ID of the new cluster. */
  readonly cluster: string;
  /** The shard that it will become, if it is the target of a split. */
  readonly shard?: number | undefined;
  readonly directories: readonly string[];
  /** One for each directory. */
  readonly members: readonly Member[];
  /** The memory limit of each new replica. */
  readonly memoryBytes: number;
  readonly progress: SeedProgress;
  readonly signal: AbortSignal;
}

export interface SeedSource {
  /** Says where the backup comes from. */
  readonly name: string;
  readonly chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  readonly estimatedBytes: number;
  /** The backup has every write that was acknowledged before this time, if it is that of a primary. */
  readonly completeThroughMs: number;
  /** The same moment by the clock of this machine, if that is known. */
  readonly clockMs?: number | undefined;
  readonly peerEndpoints: readonly string[];
}

export interface Seeded extends Pick<SeedTarget, 'shard'> {
  readonly cluster: string;
  readonly members: readonly Member[];
  /** The cluster that it follows, and the slot of that cluster's log at which it begins. */
  readonly primary: string;
  readonly slot: number;
  readonly lineage: string;
  readonly promotions: number;
  readonly keys: number;
  readonly bytes: number;
}

/**
 * Replaces what an earlier attempt has left. The directories stay marked as unfinished. Throws `Corruption`
 * if the backup is damaged or incomplete.
 */
export async function writeStandby(source: SeedSource, target: SeedTarget): Promise<Seeded> {
  const { name, estimatedBytes, completeThroughMs, clockMs, peerEndpoints } = source;
  const { cluster, shard, directories, members, memoryBytes, progress, signal } = target;
  for (const directory of directories) beginRestore(directory);
  requireDiskSpace(estimatedBytes, directories, memoryBytes);
  const rewriter = new SnapshotRewriter((header) => {
    const configuration = standbyConfiguration(header, members);
    const seed = { cluster, configuration, peerEndpoints, completeThroughMs, clockMs };
    return standbyHeader(header, shard === undefined ? seed : { ...seed, shard });
  });
  let replicas: SeedFiles[] | undefined;
  try {
    for await (const bytes of source.chunks) {
      throwIfInterrupted(signal);
      rewriter.push(bytes);
      for (let chunk = rewriter.next(); chunk !== undefined; chunk = rewriter.next()) {
        replicas ??= await createReplicas(rewriter.header as SnapshotHeader, target);
        await appendToAll(replicas, chunk);
      }
      const fraction = Math.min(0.99, rewriter.bytes / Math.max(1, estimatedBytes));
      progress.show(fraction, `${bytesText(rewriter.bytes)} from ${name}`);
    }
    rewriter.finish();
  } catch (error) {
    for (const replica of replicas ?? []) await replica.discard();
    throw error;
  }
  for (const replica of replicas ?? []) await replica.publish();
  return { ...summaryOf(rewriter.header as SnapshotHeader), members, shard, bytes: rewriter.bytes };
}

/** The new cluster starts with the lowest version at which it serves. Its replicator raises it when needed. */
function standbyConfiguration({ configurations }: SnapshotHeader, members: readonly Member[]): Configuration {
  const configuration = bootstrapConfiguration(configurations.at(-1), members);
  return { ...configuration, version: Math.max(configuration.version, VERSION_SERVED_MIN), removed: [] };
}

async function createReplicas(
  { cluster, applier }: SnapshotHeader,
  { directories, members }: SeedTarget,
): Promise<SeedFiles[]> {
  return await Promise.all(
    directories.map((directory, index) => {
      const identity = { replica: (members[index] as Member).id, cluster, round: applier.epoch.round };
      return SeedFiles.create(new DiskFiles(directory), identity, applier.applied);
    }),
  );
}

async function appendToAll(replicas: readonly SeedFiles[], chunk: Uint8Array): Promise<void> {
  const writes = replicas.map((replica) => replica.append(chunk));
  // After a failure the files are closed, which must wait for the other writes.
  await Promise.allSettled(writes);
  await Promise.all(writes);
}

function summaryOf({ cluster, applier, store }: SnapshotHeader): Omit<Seeded, 'members' | 'bytes'> {
  const { following, lineage, term } = applier.replication as ReplicationState;
  const { primary, position } = following as NonNullable<typeof following>;
  return { cluster, primary, slot: position.applied, lineage, promotions: term.promotions, keys: store.keys };
}
