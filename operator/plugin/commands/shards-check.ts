/** The `shards check` command merges what the replicas of all shards know about their clients. */
import { jsonObject } from '../../../node/ctl/client/problem.ts';
import {
  CHECK_NOTES,
  CHECK_SUMMARY,
  notBeforeMsOf,
  printFindings,
  SINCE_OPTION,
} from '../../../node/ctl/sharding/findings-report.ts';
import { MalformedResponse } from '../../../node/lib/admin-api/response-fields.ts';
import {
  FINDINGS_ROUTE,
  type FindingsAnswer,
  mergeFindings,
  parseReplicaFindings,
} from '../../../node/lib/admin-api/sharding-findings.ts';
import { podName } from '../../src/desired/names.ts';
import { AdminPorts } from '../admin-ports.ts';
import { readAwakeCluster } from '../cluster.ts';
import { CLUSTER_NAME, type Command } from '../command.ts';
import { asFailure, type Kubectl } from '../kubectl.ts';
import { type Pod, replicaPods, whyNotRunning } from '../pods.ts';
import { NO_RESOURCE, noteSingleShard, readShards, type Shard } from '../sharding/shards.ts';

export const SHARDS_CHECK: Command = {
  name: 'shards check',
  operands: [CLUSTER_NAME],
  summary: CHECK_SUMMARY,
  notes: CHECK_NOTES,
  examples: ['demo', 'demo --since 60m -o json'],
  options: [SINCE_OPTION],
  async run(invocation) {
    const { kubectl, name, line, output } = invocation;
    const notBeforeMs = notBeforeMsOf(line);
    const cluster = await readAwakeCluster(kubectl, name);
    noteSingleShard(invocation, cluster);
    const answers: FindingsAnswer[] = [];
    // Each replica needs a kubectl process, so the shards are asked one at a time.
    for (const shard of await readShards(kubectl, cluster))
      if (!shard.isNew) answers.push(...(await askShard(kubectl, shard)));
    return printFindings(mergeFindings(answers, notBeforeMs), output);
  },
};

async function askShard(kubectl: Kubectl, { name, cluster }: Shard): Promise<FindingsAnswer[]> {
  if (cluster === undefined) return [{ replica: name, problem: NO_RESOURCE }];
  const admin = new AdminPorts(kubectl, cluster);
  const pods = await replicaPods(kubectl, name);
  const absent = Array.from({ length: cluster.spec.replicas }, (_, ordinal) => podName(name, ordinal))
    .filter((replica) => !pods.some(({ metadata }) => metadata.name === replica))
    .map((replica) => ({ replica, problem: 'the pod does not exist' }));
  return [...(await Promise.all(pods.map((pod) => askPod(admin, pod)))), ...absent];
}

async function askPod(admin: AdminPorts, pod: Pod): Promise<FindingsAnswer> {
  const replica = pod.metadata.name;
  const problem = whyNotRunning(pod);
  if (problem !== undefined) return { replica, problem };
  try {
    return { replica, ...parseReplicaFindings(jsonObject(await admin.ask(replica, FINDINGS_ROUTE))) };
  } catch (error) {
    return { replica, problem: (error instanceof MalformedResponse ? error : asFailure(error)).message };
  }
}
