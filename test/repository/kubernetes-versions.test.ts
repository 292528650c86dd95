/** The checks cover every version of Kubernetes that the charts and the documentation promise. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { KUBERNETES_VERSIONS } from '../api-servers/programs.ts';

const tested = KUBERNETES_VERSIONS.map((version) => Number(version.split('.')[1]));

function minorIn(file: string, pattern: RegExp): number {
  return Number(pattern.exec(readFileSync(path.join(import.meta.dirname, '../..', file), 'utf8'))?.[1]);
}

test('the charts and the documentation require the oldest tested version', () => {
  for (const chart of ['paxoskv-operator', 'paxoskv-cluster'])
    assert.equal(minorIn(`charts/${chart}/Chart.yaml`, /^kubeVersion: '>=1\.(\d+)/m), tested[0], chart);
  for (const page of ['README.md', 'docs/kubernetes/operator.md', 'docs/kubernetes/quickstart.md'])
    assert.equal(minorIn(page, /Kubernetes\s1\.(\d+)\sor\snewer/), tested[0], page);
});

test('no minor version is missing between the oldest one and that of the kind cluster', () => {
  const newest = minorIn('scripts/kubernetes/kind.sh', /kindest\/node:v1\.(\d+)/);
  assert.deepEqual(
    [...tested.slice(1), newest],
    tested.map((minor) => minor + 1),
  );
});
