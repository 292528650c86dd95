/** Asks every replica of every shard which requests sharding affects. */
import {
  FINDINGS_ROUTE,
  type FindingsAnswer,
  NO_FINDINGS_ROUTE,
  parseReplicaFindings,
} from '../../lib/admin-api/sharding-findings.ts';
import { shardOf } from '../../lib/admin-api/shards.ts';
import { type Survey, survey } from '../client/cluster-status.ts';
import type { Connections } from '../client/connections.ts';
import type { Endpoint } from '../client/endpoint.ts';
import { replicationOf } from '../cluster/cluster-shards.ts';
import { attempt } from '../replication/attempt.ts';
import { jsonOf } from '../replication/cluster-link.ts';

/** `found` is the survey of the group at the endpoints. */
export async function collectFindings(
  connections: Connections,
  found: Survey,
  signal: AbortSignal,
): Promise<FindingsAnswer[]> {
  const own = replicationOf(found);
  const others = (own?.ownership?.shards ?? [])
    .filter(({ shard }) => shard !== shardOf(own))
    .map(async ({ shard, endpoints }): Promise<FindingsAnswer[]> => {
      const group = connections.withEndpoints(endpoints);
      const other = await attempt(survey(group, signal));
      return other instanceof Error
        ? [{ replica: `shard ${shard}`, problem: problemText(other) }]
        : await askGroup(group, other, signal);
    });
  return (await Promise.all([askGroup(connections, found, signal), ...others])).flat();
}

async function askGroup(
  connections: Connections,
  { reached, unreached }: Survey,
  signal: AbortSignal,
): Promise<FindingsAnswer[]> {
  const asked = reached.map(async ({ endpoint }) => {
    const answer = await attempt(askReplica(connections, endpoint, signal));
    return answer instanceof Error ? { replica: endpoint, problem: problemText(answer) } : answer;
  });
  // The default endpoints name more replicas than a small cluster has.
  const silent = unreached.filter(({ member }) => member !== undefined);
  return [
    ...(await Promise.all(asked)),
    ...silent.map(({ endpoint, failure }) => ({ replica: endpoint, problem: problemText(failure) })),
  ];
}

async function askReplica(
  connections: Connections,
  endpoint: Endpoint,
  signal: AbortSignal,
): Promise<FindingsAnswer> {
  const response = await connections.send('admin', endpoint, { path: FINDINGS_ROUTE, signal });
  if (response.status === 404) return { replica: endpoint, problem: NO_FINDINGS_ROUTE };
  return { replica: endpoint, ...jsonOf({ ...response, endpoint }, parseReplicaFindings) };
}

function problemText({ message }: Error): string {
  return message.replaceAll(/\s*\n\s*/g, ' ');
}
