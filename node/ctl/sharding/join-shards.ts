/** Joins restored or recovered shards, unless a shard that was left out may own some of their hash slots. */
import { isFenced, type ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { CALLERS_ROUTE, parseShardCallers, type ShardCaller } from '../../lib/admin-api/shard-callers.ts';
import { shardOf } from '../../lib/admin-api/shards.ts';
import { type CommandFailure, refused } from '../../lib/cli/failure.ts';
import { type AbsentTarget, absentTarget } from '../../lib/shard-status/absent-target.ts';
import { FENCED_REMEDY } from '../../lib/shard-status/displacement.ts';
import { type JoinStep, planJoin } from '../../lib/shard-status/join-plan.ts';
import { rangeText } from '../../lib/sharding/ownership.ts';
import { jsonOf } from '../replication/cluster-link.ts';
import type { ReplicationClient } from '../replication/replication-client.ts';

const NAME_ALL = 'name each shard of the cluster with one --group';

interface Group {
  readonly client: ReplicationClient;
  readonly endpoints: readonly string[];
  readonly status: ReplicationStatus;
}

/** What only a person can know. */
export interface Confirmed {
  readonly count: number | undefined;
  /** Whether the target of an unfinished split will never run again. */
  readonly isTargetLost: boolean;
  /** Whether fenced shards get their hash slots back from the shards that serve them now. */
  readonly reinstates?: boolean;
}

export interface Joined {
  readonly groups: readonly Group[];
  /** The indexes of the groups that will never own anything. */
  readonly discard: readonly number[];
}

/**
 * Logs the next steps, and returns undefined if there were any. It returns a refusal that may pass, and
 * throws any other `CommandFailure`.
 */
export async function advanceJoin(
  clients: readonly ReplicationClient[],
  { count, isTargetLost, reinstates = false }: Confirmed,
  signal: AbortSignal,
): Promise<Joined | CommandFailure | undefined> {
  const groups = await Promise.all(
    clients.map(async (client) => ({
      client,
      endpoints: client.link.endpoints,
      status: await client.status(),
    })),
  );
  const plan = planJoin(groups, reinstates);
  if (plan.kind === 'blocked') {
    const needsDecision = groups.some(({ status }) => isFenced(status));
    throw refused(`the shards cannot join: ${plan.reason}`, needsDecision ? FENCED_REMEDY : NAME_ALL);
  }
  const statuses = groups.map(({ status }) => status);
  const absent = absentTarget(statuses);
  if (absent === undefined && plan.kind === 'done') return { groups, discard: plan.discard };
  if (absent !== undefined && !isTargetLost)
    throw refused(
      `shard ${absent.split.shard}, the target of an unfinished split, may own the hash slots ${rangeText(absent.split.slots)}`,
      'name it with --group. If it will never run again, pass --without-target, which loses its writes',
    );
  requireShardCount(statuses, count);
  const joining = statuses.filter(({ ownership }) => ownership?.needsJoin === true).map(shardOf);
  // The old group of a restored shard polls only the other shards.
  const isReplaced = ({ shard, isFenced: hasStopped }: ShardCaller): boolean =>
    joining.includes(shard) && !hasStopped;
  for (const group of groups) {
    const mayGainSlots = group.status.ownership?.needsJoin === true || group.status === absent?.source;
    // So does a shard that has taken the range of a fenced one in a later split.
    const objects = mayGainSlots || reinstates ? () => true : isReplaced;
    const failure = await checkCallers(group, statuses, objects, signal);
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
  const named = new Set(statuses.map(shardOf)).size;
  if (count !== undefined && count !== named)
    throw refused(`--shards is ${count}, but the groups represent ${named}`, NAME_ALL);
  if (count === undefined && statuses.some(({ ownership }) => ownership?.needsJoin === true))
    throw refused(
      `a restored or recovered shard may have forgotten a split. If a shard ${named} exists, two shards would serve its keys`,
      'look up the number of shards in your deployment, or in the output of paxosctl restore, and pass it with --shards',
    );
}

/**
 * A group that was left out still polls the shards that it knows. Returns a failure until no group for which
 * `objects` holds can be doing so.
 */
async function checkCallers(
  { client, status }: Group,
  named: readonly ReplicationStatus[],
  objects: (caller: ShardCaller) => boolean,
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
    .filter(objects)
    .find(
      ({ lineage, cluster }) => lineage === status.lineage && !named.some((each) => each.cluster === cluster),
    );
  if (unnamed !== undefined)
    return refused(
      `shard ${unnamed.shard} (cluster ${unnamed.cluster}) is running at ${unnamed.host}, but is not among the groups`,
      'name it with --group. If another group has replaced it, stop it',
    );
  if (results.some(({ isComplete }) => isComplete)) return undefined;
  return refused(
    `shard ${shardOf(status)} has only just started, and may not have heard from all other shards`,
    'repeat the command with a longer --wait',
  );
}

function reclaimStep({ source, handover }: AbsentTarget, statuses: readonly ReplicationStatus[]): JoinStep {
  const { number, to } = handover;
  const step = { step: 'reclaim', number, to, reason: 'the new shard was declared lost' } as const;
  return { group: statuses.indexOf(source), cluster: source.cluster, step };
}
