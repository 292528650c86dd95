/** Seeds a standby according to the options of `paxosctl seed`. */
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, throwIfInterrupted } from '../../lib/cli/failure.ts';
import { bytesText } from '../../lib/cli/output.ts';
import { counted } from '../../lib/counted.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { memoryLimitBytes } from '../../lib/memory-limit.ts';
import type { Invocation } from '../cli/command.ts';
import { memberAddresses, newClusterId, newVoter } from '../offline/new-cluster.ts';
import { finishRestore, requireRestorable } from '../offline/restore-directory.ts';
import { peerArchive, peerConnections } from '../replication/peer-options.ts';
import { copyFromArchive } from './from-archive.ts';
import { copyFromPrimary } from './from-primary.ts';
import { SeedProgress } from './seed-progress.ts';
import { shardToSeed } from './shard-option.ts';
import type { Seeded, SeedTarget } from './write-standby.ts';

/** Throws `CommandFailure` and `InvalidInput`. */
export async function seedStandby({
  line,
  output,
  signal,
}: Pick<Invocation, 'line' | 'output' | 'signal'>): Promise<Seeded> {
  const directories = line.texts('dir');
  const target: SeedTarget = {
    cluster: newClusterId(),
    shard: shardToSeed(line),
    directories,
    members: memberAddresses(directories, line.texts('address')).map(newVoter),
    memoryBytes: line.bytes('memory-limit', Number.MAX_SAFE_INTEGER) ?? memoryLimitBytes(),
    progress: new SeedProgress(output),
    signal,
  };
  const archive = peerArchive(line, signal);
  if (archive === undefined && !line.has('primary'))
    throw new InvalidInput('--primary', undefined, 'must be given, or an archive with --archive');
  for (const directory of directories) requireRestorable(directory);
  const primary = peerConnections(line);
  const copy = async (): Promise<Seeded> => {
    if (archive === undefined) return await copyFromPrimary(primary, target, { needsLog: true });
    try {
      if (line.has('primary')) return await copyFromPrimary(primary, target, { needsLog: false });
    } catch (error) {
      if (!(error instanceof CommandFailure) || error.exitCode !== EXIT.unreachable) throw error;
      throwIfInterrupted(signal);
      target.progress.warn(`copying from the archive instead, because ${error.message}`);
    }
    return await copyFromArchive(archive, line.text('cluster'), primary.endpoints, target);
  };
  try {
    if (line.has('status-port'))
      await target.progress.listen(line.integer('status-port', 1, 65_535), line.text('listen-host') ?? '');
    const seeded = await copy();
    finishRestore(directories);
    return seeded;
  } catch (error) {
    throwIfInterrupted(signal);
    throw error;
  } finally {
    target.progress.end();
    primary.close();
  }
}

export function seededText({ cluster, primary, keys, slot, bytes, shard }: Seeded): string {
  const role = shard === undefined ? 'is a standby' : `will become shard ${shard}. It is a copy`;
  return `Cluster ${cluster} ${role} of cluster ${primary}, with ${counted(keys, 'key')} (${bytesText(bytes)}) at slot ${slot}.`;
}
