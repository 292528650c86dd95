/**
 * `paxosctl restore`: creates the directories of a new cluster from a backup, or from any moment of an
 * archive.
 */
import { statSync } from 'node:fs';
import path from 'node:path';
import { shardOf } from '../../lib/admin-api/shards.ts';
import { counted } from '../../lib/counted.ts';
import type { SnapshotHeader } from '../../src/storage/snapshot/format/header.ts';
import { Corruption, InvalidInput } from '../../lib/errors.ts';
import type { Member } from '../../src/paxos/configuration.ts';
import { DiskFiles } from '../../src/storage/files/disk-files.ts';
import { ARCHIVE_FORMS, destinationOf, STORE_OPTIONS } from '../archive/destination-options.ts';
import { restoreModeOf } from '../archive/restore-mode.ts';
import { TARGET_OPTIONS, targetOf } from '../archive/restore-target.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import {
  bootstrapConfiguration,
  DIRECTORY_OPTIONS,
  MEMBER_COLUMNS,
  memberAddresses,
  memberRows,
  newClusterId,
  newVoter,
} from '../offline/new-cluster.ts';
import { STANDARD_STREAM } from '../../lib/cli/output-file.ts';
import { revisionAfter } from '../../src/replication/revisions.ts';
import { restoredState } from '../../src/replication/seeds.ts';
import { restoredClusterText, type RestoredShards } from '../../lib/sharding/restored-shards.ts';
import { restoreNotes, stalenessNotes } from '../offline/replicated-data.ts';
import type { Omissions } from '../offline/omissions.ts';
import { ReadOnlyFiles } from '../offline/read-only-files.ts';
import type { ReplicaState } from '../offline/replica-state.ts';
import {
  beginRestore,
  finishRestore,
  holdsReplica,
  requireRestorable,
} from '../offline/restore-directory.ts';
import { writeSeed } from '../offline/seed.ts';
import {
  chosenLineage,
  chosenShard,
  requireChosenShard,
  requireJoinable,
  SHARD_RESTORE_OPTIONS,
  shardRestoreNotes,
} from '../offline/shard-restore.ts';
import { SKIP_OPTIONS, skipRulesOf } from '../offline/skip-rules.ts';
import { StreamedFile } from '../offline/streamed-file.ts';
import { bytesText, timeText } from '../../lib/cli/output.ts';
import { Progress } from '../../lib/cli/progress.ts';

export const RESTORE: Command = {
  name: 'restore',
  operands: [{ name: 'FILE', isFile: true, optional: true }],
  summary: 'Create the directories of a new cluster from a backup or an archive',
  notes:
    'Reads standard input if FILE is -. Each directory must be empty or contain only what an interrupted ' +
    'restore left behind. The cluster and its replicas get new IDs, and all replicas are voters. Start ' +
    'each replica with the address that you gave in --address, and without --peers. The new cluster is ' +
    'always an independent primary, even if the data comes from a standby.\n' +
    'Restore a sharded cluster one shard at a time, start all shards, and run paxosctl shards join. The ' +
    'restore of shard 0 from an archive prints the number of shards and the --time for the others. ' +
    '--cluster and --backup refer to shard 0, unless --alone is given. With --alone, one shard is ' +
    'restored while the others keep running.',
  options: [
    ...DIRECTORY_OPTIONS,
    { name: 'dry-run', help: 'read and check all data, but create no directory' },
    {
      name: 'from',
      value: 'URL',
      help: `archive to read instead of FILE: ${ARCHIVE_FORMS}`,
    },
    ...TARGET_OPTIONS,
    ...SHARD_RESTORE_OPTIONS,
    ...SKIP_OPTIONS,
    ...STORE_OPTIONS,
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { line, output, signal } = invocation;
    const directories = line.texts('dir');
    const isDryRun = line.has('dry-run');
    const needsNone = isDryRun && directories.length === 0;
    const addresses = needsNone ? [] : memberAddresses(directories, line.texts('address'));
    const progress = new Progress(output.streams, 'restore');
    const chosen = chosenShard(line);
    const read = line.has('from') ? archiveReader(invocation, progress) : fileReader(invocation, progress);
    if (line.has('if-empty') && !needsNone && directories.every(holdsReplica)) {
      if (output.json) output.value([]);
      output.note('The directories already hold replicas: nothing was restored.');
      return EXIT.ok;
    }
    for (const directory of directories) requireRestorable(directory);

    // All data is checked before the first directory is created.
    const { state, origin, time, omissions, whole } = await read().finally(() => progress.end());
    requireChosenShard(state.applier.replication, chosen);
    const replication = restoredState(state.applier.state.replication);
    const shard = shardOf(replication);
    const cluster = newClusterId();
    const members = addresses.map(newVoter);
    const configuration = bootstrapConfiguration(state.active, members);
    const { round } = state.applier.epoch;
    const { size } = state.applier.store.databases;
    const { revision } = state.applier.store.state;
    const omittedKeys = omissions?.omittedKeys;
    const keys = size - (omittedKeys?.size ?? 0);
    const certain = Math.min(revision, omissions?.intactRevision ?? revision);
    const revisions = { certain, next: revisionAfter(revision, Date.now()) };
    const content = `${counted(keys, 'key')} at slot ${state.applier.applied} (revision ${revision}), from ${origin}`;
    if (isDryRun) {
      const fields = { keys, revision, time, shard, shards: whole?.count };
      output.result(fields, `Nothing was changed. A restore would have ${content}.`);
      for (const paragraph of omissions?.report ?? []) output.note(paragraph);
      return EXIT.ok;
    }
    for (const directory of directories) beginRestore(directory);
    for (const [index, directory] of directories.entries()) {
      const { id: replica } = members[index] as Member;
      signal.throwIfAborted();
      await writeSeed(
        new DiskFiles(directory),
        { replica, cluster, configuration, round, revisions, omittedKeys, replication },
        state.applier,
        (bytes) => progress.show(undefined, `${directory} ${bytesText(bytes)}`),
      );
    }
    finishRestore(directories);
    progress.end();
    const rows = memberRows(directories, members);
    const dropped = omissions?.dropped.length ? omissions.fields : {};
    const place = shard === undefined ? {} : { shard, shards: whole?.count };
    output.rows(
      rows.map((row) => ({ ...row, cluster, revision: revisions.next, time, ...dropped, ...place })),
      MEMBER_COLUMNS,
    );
    output.note(
      `${restoredClusterText({ cluster, content })}\n` +
        `Its revisions continue at ${revisions.next}, so that no revision known to clients is reused.`,
    );
    for (const paragraph of [...restoreNotes(state.applier.replication), ...(omissions?.report ?? [])])
      output.note(paragraph);
    if (shard !== undefined) output.note(shardRestoreNotes(shard, whole, line.text('clock')).join('\n'));
    return EXIT.ok;
  },
};

/**
 * Reads the data of the new cluster; `origin` describes it for people, and `time` is the moment of an
 * archive. A reader loads the store on demand, because that would slow down the start of every other command.
 */
type Reader = () => Promise<{
  readonly state: ReplicaState;
  readonly origin: string;
  readonly time?: string;
  readonly omissions?: Omissions;
  readonly whole?: RestoredShards | undefined;
}>;

function archiveReader({ line, operands: [file], output, signal }: Invocation, progress: Progress): Reader {
  if (file !== undefined) throw new InvalidInput('FILE', file, 'must not be given with --from');
  const destination = destinationOf(line, 'from', signal);
  const rules = skipRulesOf(line);
  const shard = chosenShard(line) ?? 0;
  const lone = { shard, lineage: chosenLineage(line) };
  const mode = restoreModeOf(line, targetOf(line));
  const warn = (message: string): void => output.warn(message);
  return async () => {
    const { stateAt } = await import('../archive/point-in-time.ts');
    const { loneSource, requireAllShards, shardSources } =
      await import('../archive/shards/archived-shards.ts');
    const sources =
      mode.kind === 'allShards'
        ? await shardSources(destination, mode.target, warn, mode.alignment)
        : undefined;
    const source =
      sources === undefined ? await loneSource(destination, lone, mode.target, warn) : sources[shard];
    if (source === undefined)
      throw refused(
        `the archive has no shard ${shard} at that time`,
        'restore only the shards that the restore of shard 0 reports',
      );
    const { state, cluster, time, backup, omissions } = await stateAt(
      source.destination,
      source.target,
      warn,
      (text) => progress.show(undefined, text),
      rules,
    );
    if (mode.kind === 'oneShard') {
      requireJoinable(state.applier.replication, lone.lineage);
      for (const note of stalenessNotes(state.applier.replication)) warn(note);
    }
    // A replay that stops at a failed command ends earlier, but the other shards need not.
    const whole = sources && {
      count: sources.length,
      time: timeText(sources[0]?.target.timeMs ?? source.target.timeMs ?? Date.parse(time)),
    };
    if (whole !== undefined) requireAllShards(state.applier.replication, whole.count, time, warn);
    const origin = `cluster ${cluster} as it was at ${time} (backup ${backup})`;
    return { state, time, omissions, whole, origin };
  };
}

function fileReader({ line, operands: [file] }: Invocation, progress: Progress): Reader {
  if (file === undefined)
    throw new CommandFailure(EXIT.usage, 'FILE must be given, or an archive with --from');
  line.refuseOptions(
    [...TARGET_OPTIONS, { name: 'lineage' }, ...SKIP_OPTIONS, ...STORE_OPTIONS],
    'needs an archive, given with --from',
  );
  if (file !== STANDARD_STREAM && statSync(file, { throwIfNoEntry: false })?.isDirectory() !== false) {
    throw new InvalidInput(
      'FILE',
      file,
      'must be a backup that paxosctl backup made (for an archive, use --from)',
    );
  }
  return async () => {
    progress.show(undefined, `reading ${file}`);
    const { ReplicaState } = await import('../offline/replica-state.ts');
    const state = new ReplicaState();
    return { state, origin: `a backup of cluster ${(await headerOf(state, file)).cluster}` };
  };
}

async function headerOf(state: ReplicaState, file: string): Promise<SnapshotHeader> {
  try {
    if (file === STANDARD_STREAM) return await state.takeSnapshotFrom(new StreamedFile(process.stdin));
    return await state.takeSnapshot(
      new ReadOnlyFiles(path.dirname(file)),
      path.basename(file),
      path.dirname(file),
    );
  } catch (cause) {
    if (!(cause instanceof Corruption)) throw cause;
    throw new CommandFailure(
      EXIT.no,
      `${file === STANDARD_STREAM ? 'standard input' : file} is damaged or is not a backup: ${cause.message}. No directory was created`,
      'copy it again, or use another backup',
      { cause },
    );
  }
}
