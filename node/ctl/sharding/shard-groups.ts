/** Reads the current state of every shard, also in the middle of a split, and logs a driver's steps. */
import type { ReplicationStatus, ReplicationStep } from '../../lib/admin-api/replication.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import type { ShardStart } from '../../lib/sharding/ownership.ts';
import { type ShardStatus, splitInProgress } from '../../src/replication/plan/growth.ts';
import { splittingStep } from '../../src/replication/plan/next-split-step.ts';
import type { Connections } from '../client/connections.ts';
import { requireShard, withoutOtherShards } from '../cluster/cluster-shards.ts';
import { attempt, throughElection } from '../replication/attempt.ts';
import { ClusterLink } from '../replication/cluster-link.ts';
import { ReplicationClient } from '../replication/replication-client.ts';

export interface Group {
  readonly connections: Connections;
  readonly status: ReplicationStatus;
}

export interface ShardGroup extends Group {
  readonly status: ReplicationStatus & ShardStatus;
}

export function clientOf(connections: Connections, signal: AbortSignal): ReplicationClient {
  return new ReplicationClient(new ClusterLink(connections), signal);
}

export async function readGroup(connections: Connections, signal: AbortSignal): Promise<Group> {
  return { connections, status: await throughElection(() => clientOf(connections, signal).status(), signal) };
}

/** Visits the shards, starting from any one. Yields a failure for one that is unavailable. */
export async function* eachShard(
  given: Connections,
  signal: AbortSignal,
): AsyncGenerator<ShardGroup | Error> {
  const first = await readGroup(given, signal);
  const { lineage, ownership: known, target } = first.status;
  if (known === null) throw refused('the cluster is not sharded', 'run paxosctl shards enable first');
  const places = new Map(target === null ? [[known.shard, withoutOtherShards(given, first.status)]] : []);
  const learn = ({ shards }: typeof known): void => {
    for (const { shard, endpoints } of shards)
      if (!places.has(shard) && endpoints.length > 0) places.set(shard, given.withEndpoints(endpoints));
  };
  learn(known);
  for (const [shard, connections] of places) {
    const group = await attempt(readGroup(connections, signal));
    if (group instanceof Error) {
      const message = `shard ${shard} is unavailable: ${group.message}`;
      yield new CommandFailure(EXIT.unreachable, message, 'check it with paxosctl status', { cause: group });
      continue;
    }
    const { status } = group;
    requireShard(status, { shard, lineage });
    const { ownership } = status;
    if (ownership === null || status.target !== null)
      throw refused(`the group at the addresses of shard ${shard} owns no hash slots`);
    learn(ownership);
    yield { connections, status: { ...status, ownership } };
  }
}

/** Returns the shards by their numbers. Throws `CommandFailure` unless all of them are available. */
export async function readShards(given: Connections, signal: AbortSignal): Promise<Map<number, ShardGroup>> {
  const shards = new Map<number, ShardGroup>();
  for await (const group of eachShard(given, signal)) {
    if (group instanceof Error) throw group;
    shards.set(group.status.ownership.shard, group);
  }
  return shards;
}

/** A step that is sent twice is refused the second time, so `isDone` judges the resulting status instead. */
export async function requireStep(
  { connections, status: { cluster } }: Group,
  step: ReplicationStep,
  isDone: (status: ReplicationStatus) => boolean,
  signal: AbortSignal,
): Promise<void> {
  const submit = (): ReturnType<ReplicationClient['submit']> =>
    clientOf(connections, signal).submit(cluster, step);
  const { refusal, status } = await throughElection(submit, signal);
  if (refusal !== null && !isDone(status)) throw refused(`the step ${step.step} was refused: ${refusal}`);
}

/** `endpoints` are the admin addresses of the cluster's own replicas. */
export async function enableSharding(
  group: Group,
  endpoints: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  await requireStep(group, { step: 'enable', endpoints }, ({ ownership }) => ownership !== null, signal);
}

export async function openSplit(
  source: Group,
  start: ShardStart,
  endpoints: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const isOpen = (status: ReplicationStatus): boolean =>
    splitInProgress(status)?.endpoints.join() === endpoints.join();
  await requireStep(source, splittingStep(source.status, start, endpoints), isOpen, signal);
}
