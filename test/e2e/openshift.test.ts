/**
 * Two admission policies stand in for OpenShift: like the constraint `restricted-v2`, one requires users and
 * groups from the ranges of the namespace. Like `OwnerReferencesPermissionEnforcement`, the other requires
 * the right to delete an object to set its owner.
 */
import assert from 'node:assert/strict';
import { mustKubectl } from '../testing/api-server.ts';
import type { KubeObject } from './testing/kube.ts';
import { CREATION_TIMEOUT_MS, SMALL_DEFAULTS, story } from './testing/story.ts';
import { Cluster } from './testing/cluster.ts';
import { until } from './testing/waiting.ts';

const FIRST_ID = 1_000_680_000;
const ASSIGNED = {
  'openshift.io/sa.scc.uid-range': `${FIRST_ID}/10000`,
  'openshift.io/sa.scc.supplemental-groups': `${FIRST_ID}/10000`,
};
const REFUSED_MS = 60_000;

const POD_RULES = [
  `!has(object.spec.securityContext.runAsUser) || (object.spec.securityContext.runAsUser >= ${FIRST_ID} && object.spec.securityContext.runAsUser < ${FIRST_ID + 10_000})`,
  `!has(object.spec.securityContext.fsGroup) || object.spec.securityContext.fsGroup == ${FIRST_ID}`,
  `object.spec.containers.all(each, !has(each.securityContext.runAsUser) && each.securityContext.capabilities.drop == ['ALL'])`,
];
const OWNER_RULES = [
  `object.metadata.?ownerReferences.orValue([]) == oldObject.metadata.?ownerReferences.orValue([]) ||
    authorizer.group(request.resource.group).resource(request.resource.resource).namespace(request.namespace).name(request.name).check('delete').allowed()`,
];

story(
  'the operator works with the constraints of OpenShift',
  async (world) => {
    const { namespace, operator } = world;
    const policies = [
      policy(`${namespace.name}-users`, { operations: ['CREATE'], resources: ['pods'] }, POD_RULES),
      policy(`${namespace.name}-owners`, { operations: ['UPDATE'], resources: ['*'] }, OWNER_RULES),
    ];
    world.context.after(async () => {
      for (const { kind, metadata } of policies.flat())
        await mustKubectl(['delete', kind, metadata.name, '--ignore-not-found']);
    });
    for (const object of policies.flat()) await mustKubectl(['apply', '--server-side', '-f', '-'], object);
    await operator.install();

    // The namespace assigns no user yet, so the pods get that of the image.
    const cluster = new Cluster(namespace, 'demo');
    await cluster.apply({ ...SMALL_DEFAULTS, replicas: 3 });
    await until('a pod is refused', REFUSED_MS, async () => {
      const events = await namespace.events('FailedCreate');
      return events.some(({ message }) => message.includes('runAsUser'))
        ? { done: true }
        : { yet: `${events.length} events` };
    });
    await cluster.names('PodsMissing');
    assert.deepEqual(await cluster.pods(), []);
    await mustKubectl([
      'annotate',
      'namespace',
      namespace.name,
      ...Object.entries(ASSIGNED).map(([name, value]) => `${name}=${value}`),
    ]);
    await cluster.healthy(CREATION_TIMEOUT_MS);
    const ids = 'console.log(process.getuid(), process.getgid(), process.getgroups().join())';
    const [user, group, groups] = (
      await namespace.must('exec', 'demo-0', '--container=node', '--', 'node', '--eval', ids)
    ).split(/\s/);
    assert.deepEqual([user, group], [String(FIRST_ID), '0']);
    assert.ok(groups?.split(',').includes(String(FIRST_ID)));
    world.log(`replicas run as user ${user} with the groups ${groups}`);

    const load = await world.load(cluster);
    const uidsBefore = (await cluster.pods()).map(({ metadata }) => metadata.uid);
    await namespace.must('delete', 'paxosclusters.paxoskv.dev', 'demo', '--cascade=orphan');
    await cluster.apply({ ...SMALL_DEFAULTS, replicas: 3 });
    const { metadata } = await cluster.healthy(CREATION_TIMEOUT_MS);
    for (const kind of ['statefulset', 'service', 'configmap', 'serviceaccount', 'networkpolicy', 'pdb']) {
      const owned = (await namespace.list<Owned>(kind, 'paxoskv.dev/cluster=demo')).map(
        (object) => object.metadata.ownerReferences?.[0]?.uid,
      );
      assert.deepEqual(new Set(owned), new Set([metadata.uid]), kind);
    }
    const uids = (await cluster.pods()).map((pod) => pod.metadata.uid);
    assert.deepEqual(uids, uidsBefore, 'no pod was replaced');
    world.log('the new PaxosCluster owns the objects of the deleted one');
    world.log(await load.assertNothingLost());
  },
  { installed: false },
);

interface Owned extends KubeObject {
  readonly metadata: KubeObject['metadata'] & {
    readonly ownerReferences?: readonly { readonly uid: string }[];
  };
}

interface Policy {
  readonly kind: string;
  readonly metadata: { readonly name: string };
}

/** An admission policy, bound to the namespace with which its name begins. */
function policy(name: string, rule: object, expressions: readonly string[]): readonly Policy[] {
  const apiVersion = 'admissionregistration.k8s.io/v1';
  const namespace = name.slice(0, name.lastIndexOf('-'));
  return [
    {
      apiVersion,
      kind: 'ValidatingAdmissionPolicy',
      metadata: { name },
      spec: {
        failurePolicy: 'Fail',
        matchConstraints: {
          resourceRules: [{ apiGroups: ['*'], apiVersions: ['*'], scope: 'Namespaced', ...rule }],
        },
        validations: expressions.map((expression) => ({ expression })),
      },
    } as Policy,
    {
      apiVersion,
      kind: 'ValidatingAdmissionPolicyBinding',
      metadata: { name },
      spec: {
        policyName: name,
        validationActions: ['Deny'],
        matchResources: {
          namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
        },
      },
    } as Policy,
  ];
}
