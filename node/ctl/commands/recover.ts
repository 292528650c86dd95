/**
 * `paxosctl recover`: creates a new cluster from the directories that are left after the loss of a quorum.
 * This may lose acknowledged writes, so the command first reports that, and acts only when the id of the old
 * cluster is given.
 */
import { realpathSync } from 'node:fs';
import path from 'node:path';
import { counted } from '../../lib/counted.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { replicaText } from '../../src/paxos/ballot.ts';
import type { Addresses } from '../../src/paxos/configuration.ts';
import { DiskFiles } from '../../src/storage/files/disk-files.ts';
import { DirectoryNotLocked, type DirectoryLock, lockForReading } from '../../src/storage/files/lock.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { refused } from '../../lib/cli/failure.ts';
import { localAddress, parseMemberAddress } from '../cluster/member-address.ts';
import { makeDirectory, requireEmptyDirectory } from '../offline/empty-directory.ts';
import { requireSurvivableReplay } from '../offline/fatal-commands.ts';
import { requireDirectory } from '../offline/read-only-files.ts';
import { highestRound } from '../offline/recovery-plan.ts';
import { revisionAfter } from '../../src/replication/revisions.ts';
import { type Seed, writeSeed } from '../offline/seed.ts';
import { SKIP_OPTIONS, skipOptions, type SkipRules, skipRulesOf } from '../offline/skip-rules.ts';
import { bytesText } from '../../lib/cli/output.ts';
import { Progress } from '../../lib/cli/progress.ts';
import { bootstrapConfiguration, newClusterId, newVoter } from '../offline/new-cluster.ts';
import { type Found, examine } from '../offline/survivors.ts';
import { suggestedCommand } from '../../lib/suggested-command.ts';

export const RECOVER: Command = {
  name: 'recover',
  operands: [],
  summary: 'Create a new cluster after the loss of a quorum, or when all replicas halt',
  notes:
    'Recovery can lose acknowledged writes. If a quorum of the replicas can still start, start them ' +
    'instead. To recover, stop all replicas and specify ALL readable directories with --dir, because each ' +
    'may hold writes that the others lack. These directories are not modified. Without --force, only ' +
    'reports what it would keep and what may be lost.\n' +
    'A replica halts when it cannot apply an entry of the log. If any replica has applied that entry, ' +
    'replace the halted replicas instead of running recover. If none can apply it, use --on-failure to ' +
    'choose which commands to drop. A transaction or script is dropped as a whole. When all replicas have ' +
    'halted, you should still specify all directories. If you can specify only one, choose the directory ' +
    'of the replica that got furthest in the log, because the others may lack acknowledged writes. ' +
    'paxosctl status names that replica.\n' +
    'A standby is recovered as a standby. A primary that was fenced or in a switchover is recovered as ' +
    'fenced, and accepts writes only after paxosctl promote. A shard is recovered on its own, and ' +
    'serves again after paxosctl shards join.',
  options: [
    {
      name: 'dir',
      value: 'DIR',
      help: 'directory of a surviving replica, intact or damaged (repeatable)',
      repeatable: true,
    },
    { name: 'into', value: 'DIR', help: 'directory of the new replica; must be empty or not exist yet' },
    {
      name: 'address',
      value: 'ADDRESS',
      help: 'address of the new replica, as for member add (default 127.0.0.1)',
    },
    { name: 'force', value: 'CLUSTER', help: 'recover now; CLUSTER is the ID of the old cluster' },
    ...SKIP_OPTIONS,
  ],
  async run({ line, output, signal }: Invocation): Promise<ExitCode> {
    const names = line.texts('dir');
    const into = line.text('into');
    const force = line.text('force');
    const rules = skipRulesOf(line);
    if (names.length === 0)
      throw new InvalidInput('--dir', undefined, 'must name the directory of each survivor');
    if (force !== undefined && into === undefined)
      throw new InvalidInput('--into', undefined, 'must be given with --force');
    const addressText = line.text('address');
    const addresses =
      addressText === undefined ? localAddress(0) : parseMemberAddress('--address', addressText);
    for (const name of names) requireDirectory(name);
    if (new Set(names.map((name) => realpathSync(name))).size < names.length) {
      throw new InvalidInput('--dir', names, 'must name each directory once');
    }
    if (into !== undefined && names.some((name) => path.resolve(name) === path.resolve(into))) {
      throw new InvalidInput(
        '--into',
        into,
        'must not be the directory of a survivor, which is never changed',
      );
    }
    const locks = names.map(lockOrRefuse);
    const progress = new Progress(output.streams, 'recover');
    try {
      await requireSurvivableReplay(names, rules, signal);
      const found = await examine(names, progress, rules);
      progress.end();
      if (into === undefined || force !== found.cluster)
        return tellOnly(found, { names, into, force, output, rules });
      requireEmptyDirectory(into);
      const made = await make(found, into, addresses, progress);
      progress.end();
      const { plan, state, consequences } = found;
      const next = made.revisions?.next;
      const continuation =
        next === undefined
          ? ''
          : ` Its revisions continue at ${next}, so that no revision known to clients is reused.`;
      output.result(
        {
          ...rowOf(found),
          done: true,
          newCluster: made.cluster,
          newReplica: replicaText(made.replica),
          into,
          revision: next ?? state.applier.store.state.revision,
        },
        `${consequences.join('\n')}\n\n${into}: replica ${replicaText(made.replica)} of the new cluster ${made.cluster}, ` +
          `${counted(state.applier.store.databases.size - found.omissions.omittedKeys.size, 'key')} at slot ${plan.through}.${continuation}\n` +
          'Start it, check the data, take a backup, then add replicas with empty directories.',
      );
      return EXIT.ok;
    } finally {
      progress.end();
      for (const lock of locks) lock.release();
    }
  },
};

function tellOnly(
  found: Found,
  {
    names,
    into,
    force,
    output,
    rules,
  }: Pick<Invocation, 'output'> & {
    readonly names: readonly string[];
    readonly into: string | undefined;
    readonly force: string | undefined;
    readonly rules: SkipRules;
  },
): ExitCode {
  const { cluster, consequences } = found;
  const directories = names.flatMap((name) => ['--dir', name]);
  const options = [...directories, ...skipOptions(rules), '--into', into ?? 'NEWDIR', '--force', cluster];
  output.result(
    { ...rowOf(found), done: false },
    `${consequences.join('\n')}\n\nNothing was changed. To recover: ${suggestedCommand(['paxosctl', 'recover', ...options])}`,
  );
  if (force === undefined) return EXIT.refused;
  throw refused(`--force ${force} is not the id of the cluster of these directories: ${cluster}`);
}

/** Writes the first replica of the new cluster into an empty directory. */
export async function make(
  { survivors, state, certainRevision, omissions, replication }: Found,
  into: string,
  addresses: Addresses,
  progress: Progress,
  cluster = newClusterId(),
): Promise<Seed> {
  const member = newVoter(addresses);
  const { revision } = state.applier.store.state;
  // A cluster that does not serve has issued no revisions of its own. A promotion raises them.
  // The target of a split may have served, and forgotten it.
  const isExact = replication?.ownership === null && omissions.dropped.length === 0;
  const seed = {
    replica: member.id,
    cluster,
    configuration: bootstrapConfiguration(state.active, [member]),
    round: highestRound([state.applier.epoch, ...survivors.map(({ highestBallot }) => highestBallot)]),
    replication,
    revisions: isExact ? undefined : { certain: certainRevision, next: revisionAfter(revision, Date.now()) },
    omittedKeys: omissions.omittedKeys,
  };
  makeDirectory(into);
  await writeSeed(new DiskFiles(into), seed, state.applier, (bytes) =>
    progress.show(undefined, `${into} ${bytesText(bytes)}`),
  );
  return seed;
}

function rowOf({ plan, cluster, consequences, omissions, replication }: Found) {
  const { base, certain, through, holes } = plan;
  return {
    cluster,
    role: replication?.role ?? 'primary',
    base: base.name,
    certainThrough: certain,
    through,
    holes,
    consequences,
    ...omissions.fields,
  };
}

/** The lock is held until the end, so that no replica starts in the meantime. */
export function lockOrRefuse(directory: string): DirectoryLock {
  try {
    return lockForReading(directory);
  } catch (error) {
    if (!(error instanceof DirectoryNotLocked)) throw error;
    throw refused(error.message, 'first stop all replicas of the old cluster');
  }
}
