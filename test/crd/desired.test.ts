/**
 * A real API server accepts the objects that a cluster owns, leaves them unchanged when they are applied
 * again, and admits their pods under the restricted Pod Security Standard.
 */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { desiredObjects } from '../../operator/src/desired/desired-objects.ts';
import { podTemplate } from '../../operator/src/desired/pod-template.ts';
import { FULL_SPEC, inputExample } from '../../operator/src/desired/testing/input-example.ts';
import type { DesiredStateInput } from '../../operator/src/desired/desired-state-input.ts';
import { ACCEPTED_SPECS } from '../../operator/src/resource/testing/accepted-specs.ts';
import { SPLIT_TARGET } from '../../operator/src/resource/testing/shard-specs.ts';
import {
  apiServerMissing,
  applyDefinition,
  kubectl,
  makeNamespace,
  mustKubectl,
  removeNamespace,
  tryToApply,
  tryToCreate,
} from '../testing/api-server.ts';
import { droppedFields } from './dropped-fields.ts';

const missing = await apiServerMissing();
const CONCURRENCY = 4;
const FIELD_MANAGER = '--field-manager=paxoskv-operator';

describe(
  'the objects of a cluster on a real API server',
  { skip: missing ?? false, concurrency: CONCURRENCY },
  () => {
    let namespace = '';
    /** Kinds that the API server does not serve cannot be tested. */
    let served: DesiredStateInput['served'];
    before(async () => {
      await applyDefinition();
      namespace = await makeNamespace();
      await mustKubectl(['wait', '--for=create', '--namespace', namespace, 'serviceaccount/default']);
      const kinds = (await mustKubectl(['api-resources', '-o', 'name'])).split('\n');
      const knows = (name: string): boolean => kinds.some((kind) => kind.startsWith(`${name}.`));
      served = {
        serviceMonitor: knows('servicemonitors'),
        podMonitor: knows('podmonitors'),
        certificate: knows('certificates'),
      };
    });
    after(() => removeNamespace(namespace));

    const wantedHere = (
      name: string,
      spec: object,
      more: Partial<DesiredStateInput> = {},
    ): DesiredStateInput =>
      inputExample(spec, { metadata: { name, namespace, uid: 'nobody' }, served, ...more });

    for (const { what, spec } of [
      ...ACCEPTED_SPECS,
      SPLIT_TARGET,
      { what: 'everything at once', spec: FULL_SPEC },
    ]) {
      it(`takes what is made of a spec with ${what}`, async () => {
        const items = desiredObjects(wantedHere('tried', spec));
        const { accepted, stdout, stderr } = await tryToApply({ apiVersion: 'v1', kind: 'List', items });
        assert.ok(accepted, stderr);
        assert.deepEqual(droppedFields({ items }, JSON.parse(stdout)), []);
        // The oldest supported versions of Kubernetes accept only the deprecated name.
        assert.doesNotMatch(stderr, /Warning(?!: spec\.trafficDistribution: "PreferClose" is deprecated)/);
      });

      it(`takes a pod of a spec with ${what}, restricted as the namespace demands`, async () => {
        const { metadata, spec: pod } = podTemplate(wantedHere('tried', spec));
        const volumes = [...(pod.volumes ?? []), { name: 'data', emptyDir: {} }];
        // The API server looks up the service account and the priority class, but no other references.
        const plain = { ...pod, volumes, serviceAccountName: 'default', priorityClassName: undefined };
        const { accepted, stderr } = await tryToCreate({
          apiVersion: 'v1',
          kind: 'Pod',
          metadata: { ...metadata, name: 'tried-0', namespace },
          spec: plain,
        });
        assert.ok(accepted, stderr);
        assert.doesNotMatch(stderr, /Warning/);
      });
    }

    it('changes nothing when the same objects are applied again', async () => {
      const owner = JSON.parse(
        await mustKubectl(['apply', '--server-side', '-o', 'json', '-f', '-'], {
          apiVersion: 'paxoskv.dev/v1alpha1',
          kind: 'PaxosCluster',
          metadata: { name: 'kept', namespace },
          // Paused, so that an operator that happens to run here ignores the cluster.
          spec: { paused: true },
        }),
      ) as { metadata: { uid: string } };
      // No pods are created, because the image may not exist.
      const metadata = { name: 'kept', namespace, uid: owner.metadata.uid };
      const items = desiredObjects(wantedHere('kept', { paused: true }, { metadata, podCount: 0 }));
      const applyAll = async (): Promise<[string, string, number | undefined][]> => {
        const list = { apiVersion: 'v1', kind: 'List', items };
        const answer = JSON.parse(
          await mustKubectl(['apply', '--server-side', FIELD_MANAGER, '-o', 'json', '-f', '-'], list),
        ) as { items: { kind: string; metadata: { name: string; generation?: number } }[] };
        return answer.items.map(({ kind, metadata: { name, generation } }) => [kind, name, generation]);
      };
      const first = await applyAll();
      assert.equal(first.length, items.length);
      assert.deepEqual(await applyAll(), first);
      // Grow the volume, both with the original claim template and with a modified one, which is forbidden.
      const grown = { storage: { size: '20Gi' } };
      const setOf = (size: string | undefined): object | undefined =>
        desiredObjects(
          wantedHere('kept', grown, {
            metadata,
            podCount: 0,
            templateStorage: size === undefined ? undefined : { size, asked: { size } },
          }),
        ).find(({ kind }) => kind === 'StatefulSet');
      const apply = ['apply', '--server-side', FIELD_MANAGER, '--dry-run=server', '-f', '-'];
      const good = await kubectl(apply, setOf('10Gi'));
      assert.ok(good.accepted, good.stderr);
      const bad = await kubectl(apply, setOf(undefined));
      assert.match(bad.stderr, /updates to statefulset spec for fields other than/);
    });
  },
);
