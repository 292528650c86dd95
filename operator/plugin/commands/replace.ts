/** The `replace` command asks the operator to replace a member, and waits until the successor votes. */
import { EXIT } from '../../../node/lib/cli/exit-code.ts';
import { refused } from '../../../node/lib/cli/failure.ts';
import { InvalidInput } from '../../../node/lib/errors.ts';
import { quorumOf } from '../../src/plan/cluster-view.ts';
import { REPLACE_MEMBER_ANNOTATION } from '../../src/resource/annotations.ts';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import { REPLACEMENT_FORBIDDEN } from '../../src/resource/status/replacement.ts';
import { conditionOf, holds, patchCluster, readAwakeCluster, requireUnpaused } from '../cluster.ts';
import { CLUSTER_NAME, type Command } from '../command.ts';
import { WAIT_OPTIONS, waiterOf } from '../waiting.ts';
import { readShardOfPod, SHARD_OPTION } from '../sharding/shards.ts';
import type { Kubectl } from '../kubectl.ts';

export const REPLACE: Command = {
  name: 'replace',
  operands: [CLUSTER_NAME, { name: 'POD' }],
  summary: 'Replace a replica with a new one on a new volume',
  notes:
    'POD is a pod name or ordinal. The other replicas must have a quorum. The old volume is retained until the new replica votes, and then follows its reclaim policy.',
  examples: ['demo demo-2'],
  options: [SHARD_OPTION, ...WAIT_OPTIONS],
  async run(invocation) {
    const {
      kubectl,
      operands: [wanted = ''],
      line,
      output,
    } = invocation;
    const shard = await readShardOfPod(invocation, await readAwakeCluster(kubectl, invocation.name), wanted);
    const { name } = shard.metadata;
    const wait = waiterOf({ ...invocation, name });
    const pod = /^\d+$/.test(wanted) ? `${name}-${wanted}` : wanted;
    const id = replaceableMember(kubectl, shard, pod);
    const request = (value: string | null): Promise<unknown> =>
      patchCluster(kubectl, name, { metadata: { annotations: { [REPLACE_MEMBER_ANNOTATION]: value } } });
    await request(id);
    const done = !line.has('no-wait');
    if (done) {
      await wait(async (cluster) => {
        const degraded = conditionOf(cluster, 'Degraded');
        if (degraded?.reason !== REPLACEMENT_FORBIDDEN) return progressOf(cluster, pod, id);
        // The request must not take effect unexpectedly when the permissions are granted.
        await request(null);
        throw refused(degraded.message, kubectl.suggestStatus(name));
      });
    }
    output.result({ name, pod, formerReplica: id, done }, `${pod} ${done ? 'has been' : 'will be'} replaced`);
    return EXIT.ok;
  },
};

/** Returns the id of the member in the pod. The operator checks the quorum again before each step. */
export function replaceableMember(kubectl: Kubectl, cluster: PaxosCluster, pod: string): string {
  const { members = [], replacement } = cluster.status;
  const hint = kubectl.suggestStatus(cluster.metadata.name);
  requireUnpaused(kubectl, cluster);
  if (!holds(cluster, 'QuorumAvailable'))
    throw refused('the operator reports no quorum, and every volume may be needed to restore it', hint);
  if (conditionOf(cluster, 'MembersSpread') === undefined)
    throw refused('the installed operator cannot replace members', 'upgrade the operator');
  // Repeating the command only waits. It must not discard a successor that is copying the data.
  if (replacement?.phase === 'Running') {
    if (replacement.pod !== pod)
      throw refused(`${replacement.pod} is being replaced, and only one member is replaced at a time`, hint);
    const failed = members.find(
      (each) => each.pod === pod && each.role === 'Learner' && each.unreachableSince !== undefined,
    );
    return failed?.id ?? replacement.replicaId;
  }
  const member = members.find((each) => each.pod === pod);
  if (member === undefined)
    throw new InvalidInput(
      'POD',
      pod,
      `must be one of ${members.flatMap((each) => each.pod ?? []).join(', ')}`,
    );
  const voters = members.filter(({ role }) => role !== 'Learner');
  if (voters.filter((each) => each.ready && each !== member).length < quorumOf(voters.length))
    throw refused(`the cluster would have no quorum of ready voters without ${pod}`, hint);
  return member.id;
}

function progressOf(cluster: PaxosCluster, pod: string, formerId: string): string | undefined {
  const { members = [], replacement } = cluster.status;
  const here = members.filter((member) => member.pod === pod);
  const hasSuccessor = here.length > 0 && here.every(({ id, role }) => id !== formerId && role !== 'Learner');
  if (hasSuccessor && (replacement?.phase !== 'Running' || replacement.pod !== pod)) return undefined;
  const progressing = conditionOf(cluster, 'Progressing');
  return progressing?.status === 'True' ? progressing.message : 'waiting for the operator';
}
