/** Queries the replicas of all shards for `status`. */
import { setTimeout as pause } from 'node:timers/promises';
import type { ReplicaStatus } from '../../../node/lib/admin-api/replica-status.ts';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import { AdminPorts } from '../admin-ports.ts';
import type { Kubectl } from '../kubectl.ts';
import { leaderOf, type Replica } from '../survey.ts';
import { readShards, type Shard } from './shards.ts';

/** Each replica needs a kubectl process. */
const SHARDS_AT_ONCE = 4;
/** A handover normally takes less than this. */
const SAMPLE_MS = 1_000;

export interface SurveyedShard extends Shard {
  readonly replicas: readonly Replica[];
  /** The status of the leader a moment later, which shows the load and whether a handover advances. */
  readonly later: ReplicaStatus | undefined;
}

export async function surveyShards(kubectl: Kubectl, parent: PaxosCluster): Promise<SurveyedShard[]> {
  const shards = await readShards(kubectl, parent);
  const surveyed: SurveyedShard[] = [];
  while (shards.length > 0)
    surveyed.push(
      ...(await Promise.all(shards.splice(0, SHARDS_AT_ONCE).map((each) => survey(kubectl, each)))),
    );
  return surveyed;
}

async function survey(kubectl: Kubectl, shard: Shard): Promise<SurveyedShard> {
  if (shard.cluster === undefined) return { ...shard, replicas: [], later: undefined };
  const admin = new AdminPorts(kubectl, shard.cluster);
  const replicas = await admin.survey();
  const leader = leaderOf(replicas);
  if (leader === undefined) return { ...shard, replicas, later: undefined };
  await pause(SAMPLE_MS);
  return { ...shard, replicas, later: (await admin.replicaIn(leader.pod)).status };
}
