/** `paxosctl shards join`: lets restored or recovered shards serve as one cluster again. */
import { setTimeout as pause } from 'node:timers/promises';
import { isInProgress, type ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { type JoinPlan, planJoin } from '../../lib/sharding/join-plan.ts';
import { rangeText } from '../../lib/sharding/ownership.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { Connections } from '../client/connections.ts';
import { parseEndpoints } from '../client/endpoint.ts';
import { shardNumberOf } from '../cluster/cluster-shards.ts';
import { ClusterLink } from '../replication/cluster-link.ts';
import { ReplicationClient } from '../replication/replication-client.ts';

const RETRY_MS = 200;

interface Group {
  readonly endpoints: readonly string[];
  readonly status: ReplicationStatus;
}

export const SHARDS_JOIN: Command = {
  name: 'shards join',
  operands: [],
  summary: 'Let restored or recovered shards serve as one cluster',
  notes:
    'A shard serves no key of database 0 after paxosctl restore or paxosctl recover, because it may have ' +
    'forgotten a split. Start it, and then name ALL shards, including the new shard of an unfinished split. ' +
    'The shards will reach each other at these addresses. The command is safe to repeat.',
  examples: ['--group 10.0.0.1,10.0.0.2,10.0.0.3 --group 10.0.1.1,10.0.1.2,10.0.1.3'],
  options: [
    { name: 'group', value: 'URL,...', help: 'admin endpoints of one shard (repeatable)', repeatable: true },
    {
      name: 'without-target',
      help: 'confirm that the new shard of an unfinished split will never run again',
    },
    { name: 'wait', value: 'TIME', help: 'how long to wait for the shards', fallback: '30s' },
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { line, output, signal } = invocation;
    const clients = clientsOf(invocation);
    const deadlineMs = performance.now() + (line.durationMs('wait') ?? 0);
    for (;;) {
      const outcome = await advance(clients, line.has('without-target')).catch((error: unknown) => {
        if (error instanceof CommandFailure && error.exitCode !== EXIT.refused) return error;
        throw error;
      });
      if (outcome instanceof CommandFailure) {
        if (performance.now() > deadlineMs) throw outcome;
        await pause(RETRY_MS, undefined, { signal });
      } else if (outcome !== undefined) {
        output.rows(outcome, [
          { field: 'shard' },
          { field: 'slots' },
          { field: 'state' },
          { field: 'endpoints' },
        ]);
        if (outcome.some(({ state }) => state === 'unused'))
          output.note('An unused group owns no hash slot. Stop its replicas, and delete their directories.');
        return EXIT.ok;
      }
    }
  },
};

function clientsOf({ line, connections, signal }: Invocation): ReplicationClient[] {
  if (!line.has('group')) throw new InvalidInput('--group', undefined, 'must be given, once for each shard');
  const scheme = connections.endpoints[0]?.startsWith('https:') === true ? 'https' : 'http';
  return line.texts('group').map((list) => {
    const own = new Connections(
      { like: connections, endpoints: parseEndpoints('--group', list, scheme) },
      {},
    );
    return new ReplicationClient(new ClusterLink(own), signal);
  });
}

/** Logs the next steps. Returns a failure that may pass, or the rows of the result if no step is left. */
async function advance(clients: readonly ReplicationClient[], isTargetGone: boolean) {
  const groups = await Promise.all(
    clients.map(async (client) => ({ endpoints: client.link.endpoints, status: await client.status() })),
  );
  const plan = planForAbsentTarget(groups, isTargetGone) ?? planJoin(groups);
  if (plan.kind === 'blocked')
    throw refused(
      `the shards cannot join: ${plan.reason}`,
      'name each shard of the cluster with one --group',
    );
  if (plan.kind === 'done')
    return groups.map(({ endpoints, status }, index) => ({
      shard: shardNumberOf(status),
      slots: status.target === null && status.ownership !== null ? rangeText(status.ownership.slots) : null,
      state: status.target === null ? 'serving' : plan.discard.includes(index) ? 'unused' : 'following',
      cluster: status.cluster,
      endpoints,
    }));
  for (const { group, cluster, step } of plan.steps) {
    const { refusal } = await (clients[group] as ReplicationClient).submit(cluster, step);
    if (refusal !== null) return refused(`cluster ${cluster} refused the step ${step.step}: ${refusal}`);
  }
  return undefined;
}

/** The planner relies on being shown every group, and a person can easily forget the target of a split. */
function planForAbsentTarget(groups: readonly Group[], isTargetGone: boolean): JoinPlan | undefined {
  for (const [group, { status }] of groups.entries()) {
    const { cluster, handover, target, ownership } = status;
    if (target !== null || !isInProgress(handover) || handover.split === null) continue;
    const { number, to, phase, split } = handover;
    if (groups.some((other) => shardNumberOf(other.status) === split.shard)) continue;
    if (isTargetGone && phase === 'given') {
      const step = { step: 'reclaim', number, to, reason: 'the new shard was declared lost' } as const;
      return { kind: 'steps', steps: [{ group, cluster, step }] };
    }
    const mayHaveGiven = phase === 'given' || ownership?.needsJoin === true;
    // A restore removes the addresses. The original's target does not matter to a copy of all shards.
    const isOriginal =
      split.endpoints.length > 0 ||
      groups.some(
        (other) => other.status.lineage === status.lineage && other.status.ownership?.needsJoin === false,
      );
    if (!isTargetGone && mayHaveGiven && isOriginal)
      throw refused(
        `shard ${split.shard}, the target of an unfinished split, may own the hash slots ${rangeText(split.slots)}`,
        'name it with --group. If it will never run again, pass --without-target, which loses its writes',
      );
  }
  return undefined;
}
