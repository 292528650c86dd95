/** `paxosctl verify`: compares the data of running replicas, or checks the checksums of directories. */
import { setTimeout as pause } from 'node:timers/promises';
import { DIVERGENCE_REMEDY, divergenceText } from '../../lib/admin-api/divergence.ts';
import { counted } from '../../lib/counted.ts';
import { NewerData, NodeError } from '../../lib/errors.ts';
import { replicaText } from '../../src/paxos/ballot.ts';
import { readDivergence } from '../../src/storage/divergence-mark.ts';
import { toPromise } from '../../src/storage/to-promise.ts';
import { DirectoryNotLocked, lockForReading } from '../../src/storage/files/lock.ts';
import { SEGMENT_SIZES } from '../../src/storage/segments/segment-size.ts';
import { snapshotSlot } from '../../src/storage/snapshot/file-name.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { ReadOnlyFiles, requireDirectory } from '../offline/read-only-files.ts';
import { ReplicaDirectory } from '../offline/replica-directory.ts';
import { checkSnapshot } from '../offline/snapshot-check.ts';
import { bytesText, type Row } from '../../lib/cli/output.ts';
import { Progress } from '../../lib/cli/progress.ts';
import { compareDigests, type DigestVerdict, DigestCollection } from '../cluster/digest-comparison.ts';
import { digestsOf } from '../cluster/digests-call.ts';
import { type Reached, type Survey, survey } from '../client/cluster-status.ts';
import { warnOfOtherShards } from '../cluster/shard-notes.ts';
import { contentDigestAt, startContentCheck } from '../cluster/content-check.ts';
import { combined, compareContents, type ContentVerdict, outvoted } from '../cluster/content-comparison.ts';

const POLL_MS = 100;

export const VERIFY: Command = {
  name: 'verify',
  operands: [],
  summary: 'Compare the data of all replicas, or check directories for damage',
  notes:
    'Without --dir: every replica computes a digest of all its data at the same slot, and the command ' +
    'compares the digests. Exits with 1 if they differ, or with 5 if a replica does not respond.\n' +
    'With --dir: checks every checksum of the log and the snapshots, and changes nothing. Exits with 1 if there is damage.',
  options: [
    {
      name: 'dir',
      value: 'DIR',
      help: 'directory of a replica, running or not (repeatable)',
      repeatable: true,
    },
    {
      name: 'wait',
      value: 'TIME',
      help: 'how long to wait for a slot that all replicas have applied',
      fallback: '10s',
    },
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const directories = invocation.line.texts('dir');
    return directories.length === 0
      ? await verifyRunning(invocation)
      : await verifyDirectories(invocation, directories);
  },
};

// --- Running replicas -----------------------------------------------------------------------------

async function verifyRunning(invocation: Invocation): Promise<ExitCode> {
  const { connections, output, signal } = invocation;
  const all = await survey(connections, signal);
  warnOfOtherShards(all, output);
  // A replica that has diverged applies no further slot, so it cannot take part in a comparison.
  const found = { ...all, reached: all.reached.filter(({ status }) => status.divergence === undefined) };
  const diverged = all.reached.flatMap(divergedRow);
  const histories = await compareHistories(invocation, found);
  const { slot, verdicts } = await checkContents(invocation, found);
  const rows: Row[] = [
    ...histories.map((history) => {
      const contents = verdicts.get(history.id) as ContentVerdict;
      return {
        ...history,
        slot: history.slot ?? null,
        digest: history.digest ?? null,
        ...combined(history, contents),
        contents: contents.state,
        contentSlot: slot ?? null,
        contentDigest: contents.digest ?? null,
      };
    }),
    ...diverged,
    ...found.unreached.map(({ member, endpoint, failure }) => ({
      id: member?.id ?? endpoint,
      state: 'unknown',
      slot: null,
      digest: null,
      reason: failure.message.split('\n')[0],
      contents: 'unknown',
      contentSlot: null,
      contentDigest: null,
    })),
  ];
  output.rows(rows, [
    { field: 'id' },
    { field: 'state' },
    { field: 'slot', align: 'right' },
    { field: 'digest' },
    { field: 'contentDigest', heading: 'CONTENTS' },
    { field: 'reason' },
  ]);
  if (rows.length === 0) {
    output.note(
      'None of the reachable replicas belongs to a cluster. If there is one, name its other replicas with --endpoints.',
    );
    return EXIT.unknown;
  }
  for (const id of [...outvoted(verdicts), ...diverged.map((row) => row.id)])
    output.note(`The data of replica ${id} differs from that of the majority. ${DIVERGENCE_REMEDY}.`);
  if (rows.some(({ state }) => state === 'different')) return EXIT.no;
  return rows.some(({ state }) => state === 'unknown') ? EXIT.unknown : EXIT.ok;
}

function divergedRow({ status: { id, digest, contents, divergence } }: Reached): (Row & { id: string })[] {
  if (divergence === undefined) return [];
  const row = {
    id,
    state: 'different',
    slot: digest.slot,
    digest: digest.value,
    reason: `it ${divergenceText(divergence)}`,
    contents: 'unknown',
    contentSlot: contents?.slot ?? null,
    contentDigest: contents?.value ?? null,
  };
  return [row];
}

/** Compares the rolling digests, which cover the commands that were applied and their replies. */
async function compareHistories(
  { connections, line, signal }: Invocation,
  found: Survey,
): Promise<readonly DigestVerdict[]> {
  const deadline = performance.now() + (line.durationMs('wait') ?? 0);
  const collection = new DigestCollection();
  const ids = joined(found).map(({ status }) => status.id);
  for (;;) {
    await Promise.all(
      found.reached.map(async ({ endpoint, status }) => {
        try {
          collection.add(status.id, await digestsOf(connections, endpoint, signal));
        } catch (error) {
          if (!(error instanceof CommandFailure)) throw error;
          collection.fail(status.id, error.message);
        }
      }),
    );
    const verdicts = compareDigests(collection, ids, found.members.length === 1);
    const isComplete = verdicts.every(({ state }) => state !== 'unknown');
    if (isComplete || verdicts.some(({ state }) => state === 'different') || performance.now() > deadline)
      return verdicts;
    // Ctrl-C aborts the pause, and the result so far is printed.
    await pause(POLL_MS, undefined, { signal }).catch(() => undefined);
    if (signal.aborted) return verdicts;
  }
}

interface CheckedContents {
  /** Undefined if no check was started. */
  readonly slot: number | undefined;
  /** By replica id. */
  readonly verdicts: ReadonlyMap<string, ContentVerdict>;
}

/**
 * Compares the stored data. Until `--wait` has passed, the check is repeated if it cannot start or if a
 * replica skips it.
 */
async function checkContents(invocation: Invocation, found: Survey): Promise<CheckedContents> {
  const { connections, line, output, signal } = invocation;
  const replicas = joined(found);
  const withoutCheck = (reason: string): CheckedContents => ({
    slot: undefined,
    verdicts: new Map(
      replicas.map(({ status }) => [status.id, { state: 'unknown', digest: undefined, reason }]),
    ),
  });
  if (replicas.length === 0) return withoutCheck('');
  const waitMs = line.durationMs('wait') ?? 0;
  const deadline = performance.now() + waitMs;
  const isLastAttempt = (): boolean => signal.aborted || performance.now() > deadline;
  const starters = replicas.toSorted((one, other) => Number(other.status.ready) - Number(one.status.ready));
  for (let attempt = 0; ; attempt += 1) {
    try {
      const { endpoint } = starters[attempt % starters.length] as Reached;
      const slot = await startContentCheck(connections, endpoint, signal);
      const bar = new Progress(output.streams, 'verify');
      const shares = replicas.map(() => 0);
      const answers = await Promise.all(
        replicas.map(async (replica, index) => {
          const progress = (share: number): void => {
            shares[index] = share;
            bar.show(Math.min(...shares), `contents at slot ${slot}`);
          };
          const answer = await contentDigestAt(connections, replica.endpoint, slot, {
            waitMs,
            signal,
            progress,
          });
          shares[index] = 1;
          return [replica.status.id, answer] as const;
        }),
      );
      bar.end();
      if (isLastAttempt() || !answers.some(([, { wasSkipped }]) => wasSkipped))
        return { slot, verdicts: compareContents(new Map(answers), found.members.length === 1) };
    } catch (error) {
      if (!(error instanceof CommandFailure)) throw error;
      if (isLastAttempt()) return withoutCheck(`the content check could not start: ${error.message}`);
    }
    await Promise.allSettled([pause(POLL_MS, undefined, { signal })]);
  }
}

function joined({ reached }: Survey): Reached[] {
  return reached.filter(({ status }) => status.role !== 'stranger');
}

// --- Directories ----------------------------------------------------------------------------------

async function verifyDirectories({ output }: Invocation, directories: readonly string[]): Promise<ExitCode> {
  const rows: Row[] = [];
  const progress = new Progress(output.streams, 'verify');
  for (const directory of directories) {
    requireDirectory(directory);
    const inUse = isInUse(directory);
    const found = await verifyDirectory(directory, progress);
    rows.push(...found.map((row) => ({ directory, ...row, inUse })));
  }
  progress.end();
  output.rows(rows, [{ field: 'directory' }, { field: 'what' }, { field: 'state' }, { field: 'detail' }]);
  if (rows.some(({ inUse }) => inUse === true)) {
    output.note('A replica is running in one of them: its latest write may look damaged.');
  }
  return rows.every(({ state }) => state === 'ok') ? EXIT.ok : EXIT.no;
}

async function verifyDirectory(directory: string, progress: Progress): Promise<Row[]> {
  const files = new ReadOnlyFiles(directory);
  const names = await toPromise<string[]>((done) => files.list(done));
  const snapshots = names.filter((name) => snapshotSlot(name) !== undefined).toSorted();
  const rows = [await judged('log', async () => await logDetail(directory, files))];
  const divergence = readDivergence(directory);
  if (divergence !== undefined)
    rows.push({ what: 'data', state: 'diverged', detail: `the replica ${divergenceText(divergence)}` });
  for (const name of snapshots) {
    rows.push(
      await judged(name, async () => {
        const summary = await checkSnapshot(files, name, snapshotSlot(name), (done, of) =>
          progress.show(done / of, `${name} ${bytesText(done)}`),
        );
        const { cluster, store, applier } = summary.header;
        return `slot ${applier.applied}, ${counted(store.keys, 'key')}, ${summary.bytes} bytes, cluster ${cluster}`;
      }),
    );
  }
  return rows;
}

async function logDetail(directory: string, files: ReadOnlyFiles): Promise<string> {
  const found = await ReplicaDirectory.open(directory, files, { sizes: SEGMENT_SIZES });
  // Read every entry back. A running replica does this only when a peer requests the entry.
  for (let slot = found.covered + 1; slot <= found.chosen;)
    slot += (await found.read(slot, found.chosen)).length;
  await found.close();
  const { recovery, chosen, accepted, replica, cluster } = found;
  const torn =
    recovery.cutBytes === 0
      ? ''
      : `; ${recovery.cutBytes} bytes at the end were never synced, and are removed at the next start`;
  const mark = recovery.markWarning === undefined ? '' : `; ${recovery.markWarning}`;
  return (
    `replica ${replicaText(replica)}, cluster ${cluster ?? 'none'}, ${recovery.segments} segments, ` +
    `chosen to slot ${chosen}, ${accepted.length} accepted above${torn}${mark}`
  );
}

async function judged(what: string, check: () => Promise<string>): Promise<Row> {
  try {
    return { what, state: 'ok', detail: await check() };
  } catch (error) {
    if (!(error instanceof NodeError) || error instanceof NewerData) throw error;
    return { what, state: error instanceof CommandFailure ? 'missing' : 'damaged', detail: error.message };
  }
}

function isInUse(directory: string): boolean {
  try {
    lockForReading(directory).release();
    return false;
  } catch (error) {
    if (error instanceof DirectoryNotLocked) return true;
    throw error;
  }
}
