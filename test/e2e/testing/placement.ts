/** Where replicas run, and what happens to their volumes when they are replaced. */
import assert from 'node:assert/strict';
import { mustKubectl } from '../../testing/api-server.ts';
import type { Cluster } from './cluster.ts';
import type { KubeObject } from './kube.ts';
import { ON_CONTROL_PLANE } from './nodes.ts';
import { PRESENT } from './operator.ts';
import type { World } from './story.ts';
import { until } from './waiting.ts';

/** The shortest delay that the spec allows. */
export const QUICK_REPLACEMENT = { replacement: { afterSeconds: 60 } } as const;
export const REPLACED_MS = 150_000;

export interface Replica {
  readonly pod: string;
  readonly id: string;
  readonly volume: string;
}

/** Installs an operator that the faults of workers do not affect. */
export async function installOperator(
  { operator, namespace, context }: World,
  replaceMembers: boolean,
  rbac: object = {},
): Promise<void> {
  const role = `paxoskv-operator-${namespace.name}-replacement`;
  context.after(() => mustKubectl(['delete', 'clusterrole,clusterrolebinding', role, '--ignore-not-found']));
  await operator.install(PRESENT, {
    ...ON_CONTROL_PLANE,
    // Four nodes share the processors of one machine, so this amounts to the chart's 50m. With much less, the
    // operator cannot renew its Lease while replicas restart under load.
    resources: { requests: { cpu: '200m' } },
    rbac: { aggregateClusterRoles: false, replaceMembers, ...rbac },
  });
}

export async function nodesOf(cluster: Cluster): Promise<Set<string | undefined>> {
  return new Set((await cluster.pods()).map(({ spec }) => spec.nodeName));
}

export async function replicaOn(cluster: Cluster, node: string): Promise<Replica> {
  const pod = (await cluster.pods()).find(({ spec }) => spec.nodeName === node)?.metadata.name;
  const id = (await cluster.read()).status?.members?.find((member) => member.pod === pod)?.id;
  assert.ok(pod !== undefined && id !== undefined, `a member of ${cluster.name} runs on ${node}`);
  const { spec } = await cluster.namespace.get<KubeObject & { spec: { volumeName: string } }>(
    'pvc',
    `data-${pod}`,
  );
  return { pod, id, volume: spec.volumeName };
}

/** Returns the phase and the reclaim policy, or an empty string if the volume is gone. */
export function volumeState({ volume }: Replica): Promise<string> {
  const output = 'jsonpath={.status.phase} {.spec.persistentVolumeReclaimPolicy}';
  return mustKubectl(['get', 'pv', volume, '--ignore-not-found', '-o', output]);
}

/** Waits until a successor votes, and checks that the old volume is kept exactly until then. */
export async function replaced(cluster: Cluster, old: Replica): Promise<void> {
  await until(
    `${old.pod} is replaced`,
    REPLACED_MS,
    async () => {
      const state = await volumeState(old);
      const { members = [], message = '' } = (await cluster.read()).status ?? {};
      if (members.some(({ id, pod, role }) => pod === old.pod && id !== old.id && role !== 'Learner'))
        return { done: true };
      assert.match(state, /Bound|Retain/, 'the old volume is kept until the successor votes');
      return { yet: message };
    },
    2_000,
  );
  await cluster.healthy(REPLACED_MS);
  assert.doesNotMatch(await volumeState(old), /Retain/, 'the old volume has its reclaim policy again');
  const voters = (await cluster.replicas(old.pod)).filter(({ voter }) => voter === true);
  assert.equal(voters.filter(({ id }) => id !== old.id).length, 3);
}
