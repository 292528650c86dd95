/** The `switchover` command transfers leadership to another pod. */
import { EXIT } from '../../../node/lib/cli/exit-code.ts';
import { refused } from '../../../node/lib/cli/failure.ts';
import { AdminPorts } from '../admin-ports.ts';
import { readAwakeCluster } from '../cluster.ts';
import { CLUSTER_NAME, type Command } from '../command.ts';
import { isReady, namedPod } from '../pods.ts';
import { type Answering, joined, leaderOf, unavailable } from '../survey.ts';
import { readShardOfPod, SHARD_OPTION } from '../sharding/shards.ts';

export const SWITCHOVER: Command = {
  name: 'switchover',
  operands: [CLUSTER_NAME, { name: 'POD', optional: true }],
  summary: 'Make another replica the leader',
  notes:
    'POD is a pod name or ordinal. The default is the most up-to-date ready voter. No pod restarts, and clients keep their connections. To make a standby cluster the primary, use "standby switchover".',
  examples: ['demo', 'demo demo-2'],
  options: [SHARD_OPTION],
  async run(invocation) {
    const { kubectl, operands, output } = invocation;
    const [wanted] = operands;
    const cluster = await readShardOfPod(
      invocation,
      await readAwakeCluster(kubectl, invocation.name),
      wanted,
    );
    const { name } = cluster.metadata;
    const admin = new AdminPorts(kubectl, cluster);
    const replicas = await admin.survey();
    const pod =
      wanted === undefined
        ? undefined
        : namedPod(
            'POD',
            wanted,
            replicas.map((each) => each.pod),
          );
    const leader = leaderOf(replicas);
    if (leader === undefined) throw unavailable(kubectl, replicas, name, `${name} has no leader`);
    const target = joined(replicas).find(
      (each) => mayLead(each, leader) && (pod === undefined ? each !== leader : each.pod === pod),
    );
    if (target === undefined) {
      const why = pod === undefined ? 'no other voter is ready' : `${pod.metadata.name} is not a ready voter`;
      throw refused(`${why}: ${leader.name} remains the leader`, kubectl.suggestStatus(name));
    }
    if (target !== leader) await admin.ask(leader.name, '/v1/transfer', { to: target.status.id });
    output.result(
      { leader: target.name, formerLeader: leader.name },
      target === leader
        ? `${leader.name} is already the leader`
        : `${target.name} has replaced ${leader.name} as the leader`,
    );
    return EXIT.ok;
  },
};

function mayLead({ pod, status }: Answering, leader: Answering): boolean {
  return isReady(pod) && leader.status.members.some(({ id, voter }) => voter && id === status.id);
}
