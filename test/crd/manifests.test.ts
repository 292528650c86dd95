/**
 * A real API server accepts the manifests for installing without Helm, gives no warnings, and interprets them
 * as intended.
 */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { parsePaxosCluster } from '../../operator/src/resource/paxos-cluster.ts';
import { type Manifest, objectsIn } from '../testing/helm.ts';
import {
  apiServerMissing,
  applyDefinition,
  kubectl,
  makeNamespace,
  mustKubectl,
  removeNamespace,
} from '../testing/api-server.ts';

const missing = await apiServerMissing();
const ROOT = path.join(import.meta.dirname, '../..');
const WITHOUT_EFFECT = ['--server-side', '--force-conflicts', '--dry-run=server', '--validate=strict'];

async function apply(what: string, args: readonly string[], object?: unknown): Promise<string> {
  const answer = await kubectl(['apply', ...WITHOUT_EFFECT, ...args], object);
  assert.ok(answer.accepted, `${what}: ${answer.stderr}`);
  assert.doesNotMatch(answer.stderr, /Warning/, what);
  return answer.stdout;
}

describe('the manifests on a real API server', { skip: missing ?? false }, () => {
  let namespace = '';
  before(async () => {
    await applyDefinition();
    namespace = await makeNamespace();
  });
  after(() => removeNamespace(namespace));

  for (const file of globSync('manifests/samples/*.yaml', { cwd: ROOT }).toSorted()) {
    it(`takes ${file}`, async () => {
      const stored = JSON.parse(
        await apply(file, [
          '--namespace',
          namespace,
          '--output',
          'json',
          '--filename',
          path.join(ROOT, file),
        ]),
      ) as Manifest;
      // A dry run assigns no resourceVersion.
      const metadata = { resourceVersion: '1', uid: 'u', ...stored.metadata };
      assert.equal(parsePaxosCluster({ ...stored, metadata }).kind, 'parsed');
    });
  }

  it('takes the pod of manifests/operator.yaml in a restricted namespace', async () => {
    const objects = objectsIn(readFileSync(path.join(ROOT, 'manifests/operator.yaml'), 'utf8'));
    const deployment = objects.find(({ kind }) => kind === 'Deployment') as Manifest & {
      readonly spec: { readonly template: { readonly spec: object } };
    };
    const spec = { ...deployment.spec.template.spec, serviceAccountName: 'default' };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'operator', namespace }, spec };
    await mustKubectl(['wait', '--for=create', '--namespace', namespace, 'serviceaccount/default']);
    await apply('the pod', ['--filename', '-'], pod);
  });
});
