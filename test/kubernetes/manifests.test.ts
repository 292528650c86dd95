/** The generated manifests have the right contents. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import {
  CLUSTER_PERMISSIONS,
  REFUSAL_PERMISSIONS,
  REPLACEMENT_PERMISSIONS,
} from '../../operator/src/controller/permissions.ts';
import { INSTALL_MANIFEST } from '../../scripts/generate/install-manifest.ts';
import { bundleFiles } from '../../scripts/operator-bundle.ts';
import { leaseRules, rulesOf } from '../../scripts/generate/operator-chart.ts';
import { objectsIn } from '../testing/helm.ts';

const root = path.join(import.meta.dirname, '../..');
const install = readFileSync(path.join(root, INSTALL_MANIFEST), 'utf8');

test(`${INSTALL_MANIFEST} holds the rights that the operator uses and no others`, () => {
  const objects = objectsIn(install);
  const named = (kind: string, name: string) =>
    objects.find((object) => object.kind === kind && object.metadata.name === name);
  assert.deepEqual(
    named('ClusterRole', 'paxoskv-operator')?.['rules'],
    rulesOf([...CLUSTER_PERMISSIONS, ...REPLACEMENT_PERMISSIONS, ...REFUSAL_PERMISSIONS]),
  );
  assert.deepEqual(named('Role', 'paxoskv-operator-lease')?.['rules'], leaseRules('paxoskv-operator'));
});

test("the bundle names the publisher's images, also as the default for clusters, and no namespace", () => {
  const all = bundleFiles('registry.example/kv')
    .map(({ text }) => text)
    .join('');
  assert.match(all, /image: registry\.example\/kv\/operator:/);
  assert.match(all, /default: registry\.example\/kv\/node:/);
  assert.doesNotMatch(all, /paxoskv\/(?:node|operator)|paxoskv-system/);
});
