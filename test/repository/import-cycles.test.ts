/** Files in an import cycle cannot be read in order. Types that both files need belong in a separate file. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';

const root = path.join(import.meta.dirname, '../..');

type Imports = Readonly<Record<string, readonly string[]>>;

/** The files that a source imports by a relative path, in any form and including type imports. */
function importsOf(file: string, text: string): string[] {
  return [...text.matchAll(/\b(?:from |import |import\(\s*)'(\.[^']+)'/g)].map(([, target = '']) =>
    path.join(path.dirname(file), target),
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

test('findCycle() finds a cycle, and none where two files import the same one', () => {
  assert.deepEqual(findCycle({ a: ['b', 'c'], b: ['c'], c: [] }), []);
  assert.deepEqual(findCycle({ a: ['b', 'c'], b: ['c'], c: ['b'] }), ['b', 'c', 'b']);
});

test('importsOf() finds every form of import, also across folders', () => {
  const lines = [
    "import type { A } from './a.ts';",
    "export {\n  b,\n} from '../y/b.ts';",
    "import './c.ts';",
    "await import('./d.ts');",
    "/** @import { E } from './e.js' */",
    "import path from 'node:path';",
  ];
  assert.deepEqual(importsOf('x/main.ts', lines.join('\n')), [
    'x/a.ts',
    'y/b.ts',
    'x/c.ts',
    'x/d.ts',
    'x/e.js',
  ]);
});

test('no source file of the repository is part of an import cycle', () => {
  const files = globSync('**/*.{ts,js,mjs}', { cwd: root, exclude: ['**/node_modules', 'data', 'dist'] });
  for (const file of ['node/src/main.ts', 'operator/src/main.ts', 'scripts/install.mjs'])
    assert.ok(files.includes(file), file);
  const imports = Object.fromEntries(
    files.map((file) => [file, importsOf(file, readFileSync(path.join(root, file), 'utf8'))]),
  );
  assert.deepEqual(findCycle(imports), []);
});
