/** Files in an import cycle cannot be read in order. Types that both files need belong in a separate file. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';

const root = path.join(import.meta.dirname, '../..');

const FOLDERS = [
  'auth',
  'http',
  'kv',
  'link',
  '../lib/logging',
  'observe',
  'paxos',
  'redis',
  'replica',
  'resp',
  'storage',
  'tls',
  'trace',
];

type Imports = Readonly<Record<string, readonly string[]>>;

/** For each file, its imports from the same folder, including type imports. */
function importsWithin(folder: string): Imports {
  const files = globSync(`${folder}/**/*.ts`, { cwd: root }).filter(
    (file) => !/\.test\.ts$|\/testing\//.test(file),
  );
  return Object.fromEntries(
    files.map((file) => {
      const text = readFileSync(path.join(root, file), 'utf8');
      const targets = [...text.matchAll(/\bfrom '(\.[^']+)'/g)].map(([, target = '']) =>
        path.join(path.dirname(file), target),
      );
      return [file, targets.filter((target) => files.includes(target))];
    }),
  );
}

/** The files of one cycle in import order, or an empty list if there is no cycle. */
function findCycle(imports: Imports): readonly string[] {
  const finished = new Set<string>();
  const search = (file: string, trail: readonly string[]): readonly string[] => {
    if (trail.includes(file)) return [...trail.slice(trail.indexOf(file)), file];
    if (finished.has(file)) return [];
    for (const target of imports[file] ?? []) {
      const cycle = search(target, [...trail, file]);
      if (cycle.length > 0) return cycle;
    }
    finished.add(file);
    return [];
  };
  for (const file of Object.keys(imports)) {
    const cycle = search(file, []);
    if (cycle.length > 0) return cycle;
  }
  return [];
}

test('findCycle() finds a circle, and none where two files import the same one', () => {
  assert.deepEqual(findCycle({ a: ['b', 'c'], b: ['c'], c: [] }), []);
  assert.deepEqual(findCycle({ a: ['b', 'c'], b: ['c'], c: ['b'] }), ['b', 'c', 'b']);
});

for (const folder of FOLDERS) {
  test(`no files of node/src/${folder} import each other in a circle`, () => {
    const imports = importsWithin(`node/src/${folder}`);
    assert.ok(Object.keys(imports).length > 0);
    assert.deepEqual(findCycle(imports), []);
  });
}
