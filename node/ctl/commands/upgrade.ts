/** `paxosctl upgrade finish`: raises the cluster version, after which the previous release cannot return. */
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import { type UpgradeObstacle, upgradeObstacles } from '../../lib/upgrade/obstacles.ts';
import { firstReleaseWith } from '../../lib/upgrade/releases.ts';
import { VERSION, VERSION_SERVED_MIN } from '../../src/paxos/cluster-version.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { sendWithRedirects } from '../client/admin-call.ts';
import { type Reached, survey } from '../client/cluster-status.ts';
import type { Connections } from '../client/connections.ts';
import { shardsOf } from '../cluster/cluster-shards.ts';
import { versionRequest } from '../cluster/member-requests.ts';
import { changeTimeoutMs } from './member.ts';

/** A cluster without shards, or one shard. */
interface Group {
  /** Empty without shards. */
  readonly prefix: string;
  readonly connections: Connections;
  readonly leader: Reached;
  readonly reached: readonly Reached[];
}

export const UPGRADE_FINISH: Command = {
  name: 'upgrade finish',
  operands: [],
  summary: 'Enable the newest cluster version; the previous release cannot return afterwards',
  notes:
    'An upgrade finishes by itself after 24 hours without an obstacle. Run this to finish it earlier, ' +
    'when you no longer need to roll back. It restarts nothing. ' +
    'It checks all shards first, and changes none if any has an obstacle. Standbys follow by ' +
    'themselves. If the command fails or is interrupted, repeat it.',
  options: [
    { name: 'dry-run', help: 'only check whether the upgrade can be finished' },
    { name: 'force', help: 'finish although a standby or an archiver may stop until it is upgraded' },
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { line, output, signal } = invocation;
    const groups = await groupsOf(invocation);
    const version = versionFor(groups);
    const behind = groups.filter(({ leader }) => (leader.status.version ?? 0) < version);
    if (behind.length === 0) {
      output.result({ version, done: true, already: true }, `the cluster already uses version ${version}`);
      return EXIT.ok;
    }
    const obstacles = behind.flatMap((group) => obstaclesOf(group, version));
    requireNone(line.has('force') ? obstacles.filter(({ canBeForced }) => !canBeForced) : obstacles);
    for (const { text } of obstacles) output.note(`Ignored because of --force: ${text}.`);
    const oldest = `release ${firstReleaseWith(version) ?? groups[0]?.leader.status.release} or later`;
    if (line.has('dry-run')) {
      const text = `the upgrade can be finished: the cluster would use version ${version}, and need ${oldest}`;
      output.result({ version, done: false, already: false }, text);
      return EXIT.ok;
    }
    const request = { ...versionRequest(version), timeoutMs: changeTimeoutMs(invocation), signal };
    for (const { connections, leader } of behind)
      await sendWithRedirects(connections, leader.endpoint, request);
    const text = `finished the upgrade: the cluster uses version ${version}, and needs ${oldest}`;
    output.result({ version, done: true, already: false }, text);
    return EXIT.ok;
  },
};

function versionFor(groups: readonly Group[]): number {
  // The upgrade to the previous release must be finished before a rolling upgrade to this one can begin.
  if (groups.some(({ leader }) => (leader.status.version ?? 0) < VERSION_SERVED_MIN))
    return VERSION_SERVED_MIN;
  const supported = groups.flatMap(({ reached }) => reached.map(({ status }) => status.supports));
  return Math.max(VERSION, ...supported);
}

async function groupsOf({ connections, signal }: Invocation): Promise<Group[]> {
  // Unlike the search for shards, this fails at once if the endpoints are wrong.
  const first = await groupAt(connections, '', signal);
  if ((first.leader.status.replication?.ownership ?? null) === null) return [first];
  const shards = await shardsOf(connections, signal);
  return await Promise.all(shards.map((each) => groupAt(each.connections, `shard ${each.shard}: `, signal)));
}

async function groupAt(connections: Connections, prefix: string, signal: AbortSignal): Promise<Group> {
  const { leader, reached } = await survey(connections, signal);
  if (leader !== undefined) return { prefix, connections, leader, reached };
  throw new CommandFailure(
    EXIT.unreachable,
    `${prefix}no reachable replica is the leader`,
    'wait a second and repeat the command; paxosctl status shows the replicas',
  );
}

function obstaclesOf({ prefix, leader, reached }: Group, version: number): UpgradeObstacle[] {
  const statuses = reached.map(({ status }) => status);
  return upgradeObstacles(version, leader.status, statuses).map((each) => ({
    ...each,
    text: prefix + each.text,
  }));
}

function requireNone(obstacles: readonly UpgradeObstacle[]): void {
  if (obstacles.length === 0) return;
  throw refused(
    `the upgrade cannot be finished yet, and nothing was changed:\n  ${obstacles.map(({ text }) => text).join('\n  ')}`,
    obstacles.every(({ canBeForced }) => canBeForced)
      ? 'remove these obstacles, or pass --force; a standby or archiver of an older release then stops until it is upgraded'
      : 'remove these obstacles, and repeat the command',
  );
}
