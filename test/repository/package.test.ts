/** The package contains everything that it imports, and nothing else. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { PAXOSKV_VERSION } from '../../node/lib/release.ts';
import { shippedSources } from '../../scripts/dist.ts';

type Manifest = Record<
  'dependencies' | 'peerDependencies' | 'peerDependenciesMeta' | 'engines',
  Record<string, unknown>
> & { version: string };

const read = (file: string): string => readFileSync(path.join(import.meta.dirname, '../..', file), 'utf8');
const manifest = JSON.parse(read('package.json')) as Manifest;
const peers = Object.keys(manifest.peerDependencies);
const sources = shippedSources();
const imports = [...sources].flatMap(([file, text]) =>
  [...text.matchAll(/(?:^(?:import|export) (?!type )(?:[^';]* from )?|\bimport\()'([^']+)'/gm)].map(
    ([, target = '']) => ({ file, target }),
  ),
);

test('the package has each file that it imports', () => {
  // The launchers are shipped as they are, beside `dist`.
  const missing = imports
    .filter(({ target }) => !target.startsWith('../../node/bin/'))
    .filter(({ file, target }) => target.startsWith('.') && !sources.has(path.join(file, '..', target)));
  assert.deepEqual(missing, []);
});

test('the dependencies are the packages that it imports, and only traces import optional ones', () => {
  const named = imports.filter(({ target }) => !/^(?:\.|node:)/.test(target));
  const { traces = [], others = [] } = Object.groupBy(named, ({ file }) =>
    file.startsWith('src/observe/trace/') ? 'traces' : 'others',
  );
  assert.deepEqual(new Set(others.map(({ target }) => target)), new Set(Object.keys(manifest.dependencies)));
  assert.deepEqual(new Set(traces.map(({ target }) => target)), new Set(peers));
  for (const name of peers) assert.deepEqual(manifest.peerDependenciesMeta[name], { optional: true });
});

test('checkouts and images have the optional packages, in the versions that the package names', () => {
  const { dependencies } = JSON.parse(read('node/package.json')) as Manifest;
  assert.deepEqual(dependencies, Object.fromEntries(peers.map((name) => [name, '*'])));
});

test('the programs agree with package.json on the release and on the oldest Node.js', () => {
  assert.equal(manifest.version, PAXOSKV_VERSION);
  const [, major, minor] =
    /\[MAJOR, MINOR\] = \[(\d+), (\d+)\]/.exec(read('node/bin/require-node.mjs')) ?? [];
  assert.equal(manifest.engines['node'], `>=${major}.${minor}`);
});
