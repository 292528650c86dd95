/**
 * Streams one backup from a replica to the archive. Then verifies the backup by loading it and comparing it
 * with the data of the replicas.
 */
import { isDeepStrictEqual } from 'node:util';
import type { ArchivedBackup, RunningBackup } from '../../lib/admin-api/archive-status.ts';
import { Corruption, NodeError } from '../../lib/errors.ts';
import { ContentDigest } from '../../src/storage/snapshot/format/content-digest.ts';
import { SnapshotVerifier } from '../../src/storage/snapshot/format/snapshot.ts';
import { type LoadedSnapshot, TrialLoad } from '../../src/storage/snapshot/trial-load.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import { isOutvoted } from './backup-choice.ts';
import { timeText } from '../../lib/cli/output.ts';
import type { ClusterArchive, Warn } from './cluster-archive.ts';
import { backupName } from './format.ts';
import type { ReplicaReader } from './replica-reader.ts';
import { WritePace } from './write-pace.ts';

export interface BackupOrder {
  /** The replica that sends the backup. */
  readonly source: ReplicaReader;
  /** All replicas that answer, including the source. */
  readonly replicas: readonly ReplicaReader[];
  readonly archive: ClusterArchive;
  readonly requests: readonly string[];
  readonly report: (progress: RunningBackup) => void;
  readonly warn: Warn;
}

interface SentBackup {
  readonly name: string;
  readonly timeMs: number;
  readonly sent: LoadedSnapshot;
  /** It was taken at the slot of a content check. */
  readonly isChecked: boolean;
}

/** The caller must publish the backup. */
export async function takeBackup(order: BackupOrder): Promise<ArchivedBackup> {
  const { source, archive, requests, report } = order;
  const [startedAt, startedMs] = [timeText(Date.now()), performance.now()];
  const copied = await copy(source, archive, (bytes, totalBytes) =>
    report({ phase: 'writing', startedAt, bytes, totalBytes }),
  );
  const { name, timeMs, sent } = copied;
  let confirmedBy: number;
  try {
    await load(archive, name, sent, (bytes) =>
      report({ phase: 'verifying', startedAt, bytes, totalBytes: sent.bytes }),
    );
    confirmedBy = await confirm(order, copied);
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
    contentDigest: sent.contentDigest,
    confirmedBy,
  };
}

async function copy(
  replica: ReplicaReader,
  archive: ClusterArchive,
  progress: (bytes: number, totalBytes: number) => void,
): Promise<SentBackup> {
  const end = await replica.end();
  const backup = await replica.openBackup();
  const verifier = new SnapshotVerifier();
  const digest = new ContentDigest();
  const pace = new WritePace();
  async function* checked(): AsyncIterable<Buffer> {
    let bytes = 0;
    try {
      for await (const chunk of backup.chunks) {
        verifier.push(chunk);
        for (let each = verifier.next(); each !== undefined; each = verifier.next()) digest.add(each);
        bytes += chunk.length;
        progress(bytes, Math.max(bytes, backup.estimatedBytes));
        const beganMs = performance.now();
        yield chunk;
        pace.wrote(chunk.length, performance.now() - beganMs);
      }
      verifier.finish();
    } catch (cause) {
      if (pace.slowness !== undefined && !(cause instanceof NodeError)) {
        const message = `the destination is too slow, so the backup was aborted after ${bytes} bytes: ${pace.slowness}`;
        const hint = 'check the destination, the network and any proxy';
        throw new CommandFailure(EXIT.unreachable, message, hint, { cause });
      }
      const message = `the backup from ${replica.endpoint} was interrupted after ${bytes} bytes: ${(cause as Error).message}`;
      throw new CommandFailure(EXIT.unreachable, message, undefined, { cause });
    }
  }
  try {
    const timeMs = Math.max(end.timeMs, backup.timeMs);
    const name = backupName(timeMs, backup.slot);
    await archive.writeBackup(name, checked(), backup.estimatedBytes);
    const sent = { ...verifier.finish(), contentDigest: digest.finish() };
    return { name, timeMs, sent, isChecked: backup.isChecked };
  } finally {
    backup.close();
  }
}

/** Reads the backup back from the destination. What is loaded from it must be what the replica sent. */
async function load(
  archive: ClusterArchive,
  name: string,
  sent: LoadedSnapshot,
  progress: (bytes: number) => void,
): Promise<void> {
  const found = await archive.readBackup(name, async (chunks) => {
    const trial = new TrialLoad();
    let bytes = 0;
    for await (const chunk of chunks) {
      trial.add(chunk);
      bytes += chunk.length;
      progress(bytes);
    }
    return trial.finish();
  });
  if (found !== undefined && found.contentDigest !== sent.contentDigest) {
    throw new Corruption(
      `the data loaded from backup ${name} has the content digest ${found.contentDigest} instead of ${sent.contentDigest}`,
    );
  }
  if (!isDeepStrictEqual(found, sent))
    throw new Corruption(`the destination did not return backup ${name} as it was written`);
}

/**
 * Compares the backup with the data of the replicas at its slot, and resolves with the number of those that
 * agree. It fails if more of them agree on one other digest. After a tie the backup is kept, because nobody
 * can tell which side is right.
 */
async function confirm(
  { source, replicas, warn }: BackupOrder,
  { name, sent, isChecked }: SentBackup,
): Promise<number> {
  const slot = sent.header.applier.applied;
  const answers = isChecked
    ? await Promise.all(replicas.map((replica) => replica.contentDigestAt(slot)))
    : [];
  const agreeing = answers.filter(({ digest }) => digest === sent.contentDigest).length;
  const differing = replicas
    .filter((_, index) => (answers[index]?.digest ?? sent.contentDigest) !== sent.contentDigest)
    .map(({ endpoint }) => endpoint);
  const difference = `backup ${name} from ${source.endpoint} differs from the data of ${differing.join(', ')} at slot ${slot}`;
  const advice = 'run paxosctl verify to find the damaged replica';
  const votes = answers.flatMap(({ digest }) => digest ?? []);
  if (isOutvoted(sent.contentDigest, votes)) throw refused(difference, advice);
  if (differing.length > 0) warn(`${difference}; ${advice}`);
  else if (agreeing === 0) {
    warn(
      `backup ${name} was loaded, but not compared with the data of the replicas: ` +
        (answers[0]?.reason ?? 'that needs a cluster that can write to its log'),
    );
  }
  return agreeing;
}
