/**
 * Validates our objects with the libraries of Flux, Argo CD and OperatorHub. Go downloads and builds them,
 * which takes two minutes the first time.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { load } from 'js-yaml';
import { writtenStatus } from '../../operator/src/controller/status-record.ts';
import { inputExample } from '../../operator/src/desired/testing/input-example.ts';
import { UNOBSERVED_STATUS } from '../../operator/src/resource/custom-resource-definition.ts';
import { API_VERSION, KIND } from '../../operator/src/resource/release.ts';
import { HEALTH_EXAMPLES } from '../../operator/testing/health-examples.ts';

const root = path.join(import.meta.dirname, '../..');
const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-ecosystem-'));
const program = path.join(directory, 'evaluators');
const patch = load(readFileSync(path.join(root, 'manifests/argo-cd-health.yaml'), 'utf8')) as {
  data: Record<string, string>;
};
const script = patch.data['resource.customizations.health.paxoskv.dev_PaxosCluster'] ?? '';
const PENDING = { flux: 'InProgress', argoCd: 'Progressing' };

before(() => {
  // Unoptimized code compiles faster.
  execFileSync('go', ['build', '-buildvcs=false', '-gcflags=all=-N -l -dwarf=false', '-o', program], {
    cwd: path.join(import.meta.dirname, 'evaluators'),
    env: { ...process.env, CGO_ENABLED: '0' },
  });
});
after(() => rmSync(directory, { recursive: true }));

function evaluate(args: readonly string[], objects?: readonly object[]): unknown {
  return JSON.parse(execFileSync(program, args, { input: JSON.stringify(objects), encoding: 'utf8' }));
}

for (const [what, observed, flux, argoCd] of HEALTH_EXAMPLES) {
  test(`a cluster that ${what} is ${flux} for Flux and ${argoCd} for Argo CD, once the operator has seen it`, () => {
    const { generation } = observed;
    const { spec, metadata: names } = inputExample({ replicas: observed.spec.replicas });
    const metadata = { ...names, generation, resourceVersion: '1', annotations: {} };
    const seen = {
      apiVersion: API_VERSION,
      kind: KIND,
      metadata,
      spec,
      status: writtenStatus(observed.status, { metadata, spec }),
    };
    const created = { ...seen, status: UNOBSERVED_STATUS };
    const changed = { ...seen, metadata: { ...metadata, generation: generation + 1 } };
    assert.deepEqual(evaluate(['health', script], [created, seen, changed]), [
      PENDING,
      { flux, argoCd },
      PENDING,
    ]);
  });
}

test('the validators of OperatorHub have neither errors nor warnings for the bundle, but notice a fault', () => {
  const bundle = path.join(directory, 'bundle');
  execFileSync(process.execPath, [path.join(root, 'scripts/bundle.ts'), bundle, 'registry.example/kv']);
  assert.deepEqual(evaluate(['bundle', bundle]), []);
  const file = path.join(bundle, 'manifests/paxoskv-operator.clusterserviceversion.yaml');
  writeFileSync(file, readFileSync(file, 'utf8').replace('categories: Database', 'categories: Cooking'));
  assert.match(JSON.stringify(evaluate(['bundle', bundle])), /Cooking/);
});
