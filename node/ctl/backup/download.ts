/** Writes the whole state of one replica to a file, verifying it as it arrives. */
import { setTimeout as pause } from 'node:timers/promises';
import type { OptionSpec } from '../../lib/cli/command-line.ts';
import type { BackupStream } from '../../lib/admin-api/backup-download.ts';
import { divergenceText } from '../../lib/admin-api/divergence.ts';
import { type SnapshotSummary, SnapshotVerifier } from '../../src/storage/snapshot/format/snapshot.ts';
import { Corruption, NewerData } from '../../lib/errors.ts';
import { ReplicaReader } from '../archive/replica-reader.ts';
import { WritePace } from '../archive/write-pace.ts';
import type { Invocation } from '../cli/command.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused, throwIfInterrupted } from '../../lib/cli/failure.ts';
import { openOutputFile, type OutputFile } from '../../lib/cli/output-file.ts';
import { bytesText } from '../../lib/cli/output.ts';
import { Progress } from '../../lib/cli/progress.ts';
import { stalenessNotes } from '../offline/replicated-data.ts';
import { type Reached, type Survey, survey } from '../client/cluster-status.ts';
import { requestBackup } from '../client/backup-request.ts';

export const ALLOW_STALE: OptionSpec = {
  name: 'allow-stale',
  help: 'only warn if the data may lack acknowledged writes, as without a quorum or in a standby',
};

/** The interval between attempts while the cluster may only be electing a leader. */
const RETRY_MS = 200;

export interface Download extends SnapshotSummary {
  readonly file: string;
  readonly replica: string;
  /** The caller finishes or discards it. */
  readonly target: OutputFile;
}

/** `found` describes the replicas at the endpoints of the invocation. */
export async function downloadBackup(invocation: Invocation, found: Survey, file: string): Promise<Download> {
  const { output, connections, signal } = invocation;
  const source = await confirmedSource(invocation, found);
  const acceptsDiverged = source.status.divergence !== undefined;
  const target = await openOutputFile(file);
  try {
    const backup = await requestBackup(connections, source.endpoint, signal, { acceptsDiverged });
    const summary = await receive(backup, target, source, invocation);
    for (const note of stalenessNotes(summary.header.applier.replication)) output.warn(note);
    return { ...summary, file, replica: source.status.id, target };
  } catch (error) {
    await target.discard();
    throw error;
  }
}

/** Throws `CommandFailure` if the replica may lack acknowledged writes, unless the user allows that. */
async function confirmedSource(invocation: Invocation, first: Survey): Promise<Reached> {
  const { line, output, connections, signal } = invocation;
  const deadline = performance.now() + connections.timeoutMs;
  for (let found = first; ; found = await survey(connections, signal)) {
    const { source, hasLeader } = await sourceOf(invocation, found);
    const lasting = whyStale(source);
    const doubt = lasting ?? (hasLeader ? await whyUnconfirmed(invocation, source) : 'no leader responds');
    if (doubt === undefined) return source;
    const finding = `${doubt}, so the backup from ${source.status.id} may lack acknowledged writes`;
    if (line.has(ALLOW_STALE.name)) {
      output.warn(finding);
      return source;
    }
    if (lasting !== undefined || performance.now() >= deadline)
      throw refused(
        finding,
        `see paxosctl status, or add --${ALLOW_STALE.name} to accept that; no file was written`,
      );
    await pause(RETRY_MS);
    throwIfInterrupted(signal);
  }
}

function whyStale({ status: { divergence, replication } }: Reached): string | undefined {
  if (divergence !== undefined) return `the replica ${divergenceText(divergence)}`;
  // During a split, the backup of the source has the keys that its new shard has not taken yet.
  if (replication === undefined || replication.ownership !== null || replication.role === 'primary')
    return undefined;
  return `the cluster is not the primary (its role is ${replication.role})`;
}

/** Gives the files their final names. */
export async function finishDownloads(downloads: readonly Download[]): Promise<void> {
  for (const [index, { target }] of downloads.entries()) {
    try {
      await target.finish();
    } catch (error) {
      for (const unfinished of downloads.slice(index)) await unfinished.target.discard();
      throw error;
    }
  }
}

/**
 * Prefers a follower, which has less load. The replica must have applied every slot that the leader knows to
 * be chosen. A replica that has diverged is used only if `--replica` names it.
 */
async function sourceOf(
  { line, connections, signal }: Invocation,
  found: Survey,
): Promise<{ source: Reached; hasLeader: boolean }> {
  const wanted = line.text('replica');
  const target =
    found.leader?.status.chosen ?? Math.max(...found.reached.map(({ status }) => status.applied));
  const candidates = found.reached
    .filter(({ status }) =>
      wanted === undefined
        ? status.role !== 'stranger' && status.divergence === undefined
        : status.id.startsWith(wanted),
    )
    .toSorted((a, b) => Number(a === found.leader) - Number(b === found.leader));
  const source = candidates.find(({ status }) => status.applied >= target) ?? candidates[0];
  if (source === undefined) {
    const ids = found.reached.map(({ status }) => status.id).join(', ');
    throw refused(`no replica ${wanted ?? 'of a cluster'} responds`, `use one of ${ids}`);
  }
  const hasLeader = found.leader !== undefined;
  const canCatchUp = hasLeader && source.status.divergence === undefined;
  if (!canCatchUp || source.status.applied >= target) return { source, hasLeader };
  // The requested replica lags: wait until it has caught up.
  const deadline = performance.now() + connections.timeoutMs;
  while (performance.now() < deadline && !signal.aborted) {
    const again = (await survey(connections, signal)).reached.find(
      ({ status }) => status.id === source.status.id,
    );
    if (again !== undefined && again.status.applied >= target) return { source: again, hasLeader };
  }
  throw refused(
    `replica ${source.status.id} has not caught up: it has applied slot ${source.status.applied} of ${target}`,
    'use another replica, or repeat the command later',
  );
}

/**
 * Makes the replica catch up, as for a linearizable read. The leader's status is not sufficient: the leader
 * may have been deposed without knowing it, or may be too new to know every slot that its predecessor chose.
 */
async function whyUnconfirmed(
  { connections, signal }: Invocation,
  { endpoint, status }: Reached,
): Promise<string | undefined> {
  try {
    await new ReplicaReader(connections, endpoint, status.cluster ?? '', signal).end();
    return undefined;
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    throwIfInterrupted(signal);
    return error.message;
  }
}

async function receive(
  { chunks, estimatedBytes }: BackupStream,
  target: OutputFile,
  { endpoint }: Reached,
  { output }: Invocation,
): Promise<SnapshotSummary> {
  const progress = new Progress(output.streams, 'backup');
  const verifier = new SnapshotVerifier();
  const pace = new WritePace();
  let bytes = 0;
  try {
    for await (const chunk of chunks) {
      verifier.verify(chunk);
      bytes += chunk.length;
      const beganMs = performance.now();
      await target.write(chunk);
      pace.wrote(chunk.length, performance.now() - beganMs);
      progress.show(
        estimatedBytes === 0 ? undefined : Math.min(0.99, bytes / estimatedBytes),
        bytesText(bytes),
      );
    }
    return verifier.finish();
  } catch (error) {
    throw failureOf(error as NodeJS.ErrnoException, endpoint, bytes, pace);
  } finally {
    progress.end();
  }
}

function failureOf(
  cause: NodeJS.ErrnoException,
  endpoint: string,
  bytes: number,
  { slowness }: WritePace,
): Error {
  if (cause instanceof NewerData || cause.syscall === 'write') return cause;
  if (cause instanceof Corruption) {
    const message = `the backup from ${endpoint} is damaged: ${cause.message}`;
    return new CommandFailure(EXIT.no, message, 'use another replica', { cause });
  }
  if (slowness !== undefined) {
    const message = `the output is too slow, so the backup was aborted after ${bytesText(bytes)}: ${slowness}`;
    return new CommandFailure(EXIT.unreachable, message, 'write to a local file first', { cause });
  }
  return new CommandFailure(
    EXIT.unreachable,
    `the connection to ${endpoint} broke after ${bytesText(bytes)}: ${cause.message}`,
    'repeat the command, or choose another replica with --replica; no file was written',
    { cause },
  );
}
