/** Finds all shards of a cluster from the endpoints of any one of them. */
import type { Handover, ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { shardOf } from '../../lib/admin-api/shards.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import type { KnownShard, SlotRange } from '../../lib/sharding/ownership.ts';
import { splitInProgress } from '../../src/replication/plan/growth.ts';
import type { Connections } from '../client/connections.ts';
import { isSameEndpoint } from '../client/endpoint.ts';
import { RetryingClient } from '../client/retrying-client.ts';
import { type Survey, survey } from '../client/cluster-status.ts';

export interface ReachedShard {
  readonly shard: number;
  readonly slots: SlotRange;
  readonly connections: Connections;
}

export type ShardState = Pick<ReplicationStatus, 'lineage' | 'ownership' | 'handover' | 'target'>;

/** The state of the replica that has applied the most. */
export function replicationOf({ reached }: Survey): ReplicationStatus | undefined {
  return reached.toSorted((a, b) => b.status.applied - a.status.applied)[0]?.status.replication;
}

/** The split whose range has been given and not yet dropped. Its keys may be in both shards. */
export function givenSplit(state: ShardState | undefined): Handover['split'] {
  return state?.handover?.phase === 'given' ? state.handover.split : null;
}

/** The shards that may own hash slots, as far as one of them knows. */
export function namedShards(state: ShardState): Omit<KnownShard, 'firstSlot'>[] {
  const given = givenSplit(state);
  return [...(state.ownership?.shards ?? []), ...(given === null ? [] : [given])];
}

/** Throws `CommandFailure` unless the state is that of the given shard, and the shard has joined. */
export function requireShard(
  state: ShardState | undefined,
  { shard, lineage }: { readonly shard: number; readonly lineage: string },
): asserts state is ShardState {
  if (state?.ownership?.needsJoin === true)
    throw refused(
      `shard ${shard} was restored or recovered, and has not joined the others yet`,
      'run paxosctl shards join',
    );
  if (shardOf(state) !== shard || state?.lineage !== lineage)
    throw refused(`another cluster was found in the place of shard ${shard}`);
}

/**
 * Returns the shards by their numbers, or none if the cluster is not sharded. It waits through elections and
 * the handover of a range. Throws `CommandFailure`.
 */
export async function shardsOf(connections: Connections, signal: AbortSignal): Promise<ReachedShard[]> {
  return await new RetryingClient(connections, signal).repeat(() => findShards(connections, signal));
}

/** Also visits the shards that splits create in the meantime. */
export async function visitShards(
  connections: Connections,
  signal: AbortSignal,
  visit: (shard: ReachedShard) => Promise<void>,
): Promise<void> {
  const visited = new Set<number>();
  for (;;) {
    const remaining = (await shardsOf(connections, signal)).filter(({ shard }) => !visited.has(shard));
    if (remaining.length === 0) return;
    for (const each of remaining) {
      await visit(each);
      visited.add(each.shard);
    }
  }
}

/** Throws `CommandFailure` if the cluster no longer has exactly these shards. */
export async function requireSameShards(
  shards: readonly ReachedShard[],
  connections: Connections,
  signal: AbortSignal,
): Promise<void> {
  if ((await shardsOf(connections, signal)).length === shards.length) return;
  throw new CommandFailure(
    EXIT.no,
    'the number of shards has changed since the command began',
    'repeat the command when no split is in progress',
  );
}

/** The endpoints may belong to several shards, as the default ones do in a small local cluster. */
export function withoutOtherShards(connections: Connections, status: ShardState): Connections {
  const { shard, shards = [] } = status.ownership ?? {};
  const others = [...shards.filter((each) => each.shard !== shard), splitInProgress(status)];
  const foreign = connections.withEndpoints(others.flatMap((each) => each?.endpoints ?? [])).endpoints;
  const own = connections.endpoints.filter((each) => !foreign.some((other) => isSameEndpoint(each, other)));
  return own.length > 0 ? connections.withEndpoints(own) : connections;
}

async function findShards(given: Connections, signal: AbortSignal): Promise<ReachedShard[]> {
  const first = replicationOf(await survey(given, signal));
  if (first === undefined || first.ownership === null) return [];
  const own = withoutOtherShards(given, first);
  const places = new Map(first.target === null ? [[first.ownership.shard, own]] : []);
  const learn = ({ ownership }: ShardState): void => {
    for (const { shard, endpoints } of ownership?.shards ?? [])
      if (!places.has(shard)) places.set(shard, given.withEndpoints(endpoints));
  };
  requireShard(first, { shard: (first.target ?? first.ownership).shard, lineage: first.lineage });
  learn(first);
  const shards: ReachedShard[] = [];
  for (const [shard, connections] of places) {
    const state = connections === own ? first : replicationOf(await survey(connections, signal));
    requireShard(state, { shard, lineage: first.lineage });
    if (state.ownership === null || state.target !== null || state.handover?.phase === 'given')
      throw new CommandFailure(
        EXIT.unreachable,
        `a split of shard ${shard} has not finished`,
        'paxosctl shards status shows why',
      );
    shards.push({ shard, slots: state.ownership.slots, connections });
    learn(state);
  }
  return shards.toSorted((a, b) => a.shard - b.shard);
}
