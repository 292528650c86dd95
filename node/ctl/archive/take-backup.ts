/** Streams one backup from a replica to the archive, and reads it back before it counts. */
import type { ArchivedBackup, RunningBackup } from '../../src/admin-api/archive-status.ts';
import { Corruption } from '../../src/errors.ts';
import { type SnapshotSummary, SnapshotVerifier } from '../../src/snapshot/format/snapshot.ts';
import { EXIT } from '../exit-code.ts';
import { CommandFailure } from '../failure.ts';
import { timeText } from './catalog.ts';
import type { ClusterArchive } from './cluster-archive.ts';
import { backupName } from './format.ts';
import type { ReplicaReader } from './replica-reader.ts';

/** The caller publishes it. */
export async function takeBackup(
  replica: ReplicaReader,
  archive: ClusterArchive,
  requests: readonly string[],
  report: (progress: RunningBackup) => void,
): Promise<ArchivedBackup> {
  const [startedAt, startedMs] = [timeText(Date.now()), performance.now()];
  const { name, timeMs, sent } = await copy(replica, archive, (bytes, totalBytes) =>
    report({ phase: 'writing', startedAt, bytes, totalBytes }),
  );
  try {
    await verify(archive, name, sent, (bytes) =>
      report({ phase: 'verifying', startedAt, bytes, totalBytes: sent.bytes }),
    );
  } catch (error) {
    // If this fails too, retention removes it.
    await Promise.allSettled([archive.removeBackup(name)]);
    throw error;
  }
  const { applier, store } = sent.header;
  return {
    name,
    time: timeText(timeMs),
    slot: applier.applied,
    revision: store.revision,
    keys: store.keys,
    bytes: sent.bytes,
    durationMs: Math.round(performance.now() - startedMs),
    requests,
  };
}

async function copy(
  replica: ReplicaReader,
  archive: ClusterArchive,
  progress: (bytes: number, totalBytes: number) => void,
): Promise<{ name: string; timeMs: number; sent: SnapshotSummary }> {
  const end = await replica.end();
  const response = await replica.openBackup();
  const header = (name: string): number => Number(response.headers[`paxoskv-${name}`]);
  const verifier = new SnapshotVerifier();
  async function* checked(): AsyncIterable<Buffer> {
    let bytes = 0;
    try {
      for await (const chunk of response as AsyncIterable<Buffer>) {
        verifier.verify(chunk);
        bytes += chunk.length;
        progress(bytes, Math.max(bytes, header('estimated-bytes')));
        yield chunk;
      }
      verifier.finish();
    } catch (cause) {
      const message = `the backup from ${replica.endpoint} broke off after ${bytes} bytes: ${(cause as Error).message}`;
      throw new CommandFailure(EXIT.unreachable, message, undefined, { cause });
    }
  }
  try {
    const timeMs = Math.max(end.timeMs, header('time'));
    const name = backupName(timeMs, header('slot'));
    await archive.writeBackup(name, checked(), header('estimated-bytes'));
    return { name, timeMs, sent: verifier.finish() };
  } finally {
    response.destroy();
  }
}

async function verify(
  archive: ClusterArchive,
  name: string,
  sent: SnapshotSummary,
  progress: (bytes: number) => void,
): Promise<void> {
  const found = await archive.readBackup(name, async (chunks) => {
    const verifier = new SnapshotVerifier();
    let bytes = 0;
    for await (const chunk of chunks) {
      verifier.verify(chunk);
      bytes += chunk.length;
      progress(bytes);
    }
    return verifier.finish();
  });
  if (JSON.stringify(found) !== JSON.stringify(sent))
    throw new Corruption(`the destination did not return backup ${name} as it was written`);
}
