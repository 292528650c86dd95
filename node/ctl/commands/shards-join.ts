/** `paxosctl shards join`: lets restored or recovered shards serve as one cluster again. */
import { setTimeout as pause } from 'node:timers/promises';
import type { ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { CALLERS_ROUTE, parseShardCallers } from '../../lib/admin-api/shard-callers.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { type AbsentTarget, absentTarget } from '../../lib/sharding/absent-target.ts';
import { isRestored, type JoinStep, planJoin } from '../../lib/sharding/join-plan.ts';
import { SHARDS_MAX } from '../../lib/sharding/layout.ts';
import { rangeText } from '../../lib/sharding/ownership.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { Connections } from '../client/connections.ts';
import { parseEndpoints } from '../client/endpoint.ts';
import { shardNumberOf } from '../cluster/cluster-shards.ts';
import { ClusterLink, jsonOf } from '../replication/cluster-link.ts';
import { ReplicationClient } from '../replication/replication-client.ts';

const RETRY_MS = 200;
const NAME_ALL = 'name each shard of the cluster with one --group';

interface Group {
  readonly client: ReplicationClient;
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
  examples: ['--shards 2 --group 10.0.0.1,10.0.0.2,10.0.0.3 --group 10.0.1.1,10.0.1.2,10.0.1.3'],
  options: [
    { name: 'group', value: 'URL,...', help: 'admin endpoints of one shard (repeatable)', repeatable: true },
    { name: 'shards', value: 'N', help: 'number of shards, including the new shard of an unfinished split' },
    {
      name: 'without-target',
      help: 'confirm that the new shard of an unfinished split will never run again',
    },
    { name: 'wait', value: 'TIME', help: 'how long to wait for the shards', fallback: '30s' },
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { line, output, signal } = invocation;
    const clients = clientsOf(invocation);
    const count = line.has('shards') ? line.integer('shards', 1, SHARDS_MAX) : undefined;
    const deadlineMs = performance.now() + (line.durationMs('wait') ?? 0);
    for (;;) {
      const outcome = await advance(clients, count, invocation).catch((error: unknown) => {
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
async function advance(
  clients: readonly ReplicationClient[],
  count: number | undefined,
  { line, signal }: Invocation,
) {
  const groups = await Promise.all(
    clients.map(async (client) => ({
      client,
      endpoints: client.link.endpoints,
      status: await client.status(),
    })),
  );
  const plan = planJoin(groups);
  if (plan.kind === 'blocked') throw refused(`the shards cannot join: ${plan.reason}`, NAME_ALL);
  const statuses = groups.map(({ status }) => status);
  const absent = absentTarget(statuses);
  if (absent === undefined && plan.kind === 'done') return resultRows(groups, plan.discard);
  if (absent !== undefined && !line.has('without-target'))
    throw refused(
      `shard ${absent.split.shard}, the target of an unfinished split, may own the hash slots ${rangeText(absent.split.slots)}`,
      'name it with --group. If it will never run again, pass --without-target, which loses its writes',
    );
  requireShardCount(statuses, count);
  for (const group of groups) {
    const mayGainSlots = group.status.ownership?.needsJoin === true || group.status === absent?.source;
    const failure = mayGainSlots ? await checkCallers(group, statuses, signal) : undefined;
    if (failure !== undefined) return failure;
  }
  const planned = plan.kind === 'steps' ? plan.steps : [];
  const steps = absent?.handover.phase === 'given' ? [reclaimStep(absent, statuses)] : planned;
  for (const { group, cluster, step } of steps) {
    const { refusal } = await (clients[group] as ReplicationClient).submit(cluster, step);
    if (refusal !== null) return refused(`cluster ${cluster} refused the step ${step.step}: ${refusal}`);
  }
  return undefined;
}

/** If a forgotten shard is down, only a person can know that it exists. */
function requireShardCount(statuses: readonly ReplicationStatus[], count: number | undefined): void {
  const named = new Set(statuses.map(shardNumberOf)).size;
  if (count !== undefined && count !== named)
    throw refused(`--shards is ${count}, but the groups represent ${named}`, NAME_ALL);
  if (count === undefined && statuses.some(({ ownership }) => ownership?.needsJoin === true))
    throw refused(
      `a restored or recovered shard may have forgotten a split. If a shard ${named} exists, two shards would serve its keys`,
      'look up the number of shards in your deployment, or in the output of paxosctl restore, and pass it with --shards',
    );
}

/** A forgotten shard that is running still polls its source. Returns a failure until none can be doing so. */
async function checkCallers(
  { client, status }: Group,
  named: readonly ReplicationStatus[],
  signal: AbortSignal,
): Promise<CommandFailure | undefined> {
  const { results, failures } = await client.link.askAll({
    path: CALLERS_ROUTE,
    signal,
    parse: (answer) => jsonOf(answer, parseShardCallers),
  });
  if (results.length === 0) throw failures[0] as Error;
  const unnamed = results
    .flatMap(({ callers }) => callers)
    .find(
      ({ lineage, cluster }) => lineage === status.lineage && !named.some((each) => each.cluster === cluster),
    );
  if (unnamed !== undefined)
    return refused(
      `shard ${unnamed.shard} (cluster ${unnamed.cluster}) is running at ${unnamed.host}, but is not among the groups`,
      'name it with --group. If another group has replaced it, stop it',
    );
  // A copy of all shards gets a new lineage, so it need not wait for the shards of the original.
  const isCopy = named.every((each) => isRestored(each) || each.lineage !== status.lineage);
  if (isCopy || results.some(({ isComplete }) => isComplete)) return undefined;
  return refused(
    `shard ${shardNumberOf(status)} has only just started, and may not have heard from all other shards`,
    'repeat the command with a longer --wait',
  );
}

function reclaimStep({ source, handover }: AbsentTarget, statuses: readonly ReplicationStatus[]): JoinStep {
  const { number, to } = handover;
  const step = { step: 'reclaim', number, to, reason: 'the new shard was declared lost' } as const;
  return { group: statuses.indexOf(source), cluster: source.cluster, step };
}

function resultRows(groups: readonly Group[], discard: readonly number[]) {
  return groups.map(({ endpoints, status }, index) => ({
    shard: shardNumberOf(status),
    slots: status.target === null && status.ownership !== null ? rangeText(status.ownership.slots) : null,
    state: status.target === null ? 'serving' : discard.includes(index) ? 'unused' : 'following',
    cluster: status.cluster,
    endpoints,
  }));
}
