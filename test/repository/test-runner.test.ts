/** What `npm test` prints, and the order in which it starts files. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { SLOW_FILES, slowestFirst } from '../../scripts/test-order.ts';
import { filesOfPart, FIRST_PART, PARTS } from '../../scripts/test-parts.ts';

const root = path.join(import.meta.dirname, '../..');

const FILES = {
  'passes.test.mjs': `
    test('a passing test', () => console.log('output of a passing file'));
    test('a skipped test', { skip: 'no such program' }, () => {});`,
  'fails.test.mjs': `
    test('parent', (t) => t.test('child', () => {
      console.error('output of a failing file');
      throw new Error('the error of the child');
    }));`,
  'crashes.test.mjs': `throw new Error('an error outside of any test');`,
};

test('the reporter prints failures with their output, and a summary', (t) => {
  const cwd = mkdtempSync(path.join(tmpdir(), 'paxoskv-reporter-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  for (const [file, text] of Object.entries(FILES))
    writeFileSync(path.join(cwd, file), `import { test } from 'node:test';${text}`);
  const reporter = `--test-reporter=${path.join(root, 'scripts/test-reporter.ts')}`;
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined };
  const { stdout } = spawnSync(process.execPath, ['--test', reporter], { cwd, env, encoding: 'utf8' });

  const [before = '', failures = ''] = stdout.split(/^✖ failing tests:$/m);
  assert.doesNotMatch(stdout, /passing/);
  assert.match(before, /^output of fails.test.mjs:\n {2}output of a failing file$/m);
  assert.match(before, /^ℹ tests 5\n.*\nℹ pass 1\nℹ fail 3$/m);
  assert.match(before, /^ℹ 1 skipped: no such program$/m);
  assert.match(
    failures,
    /^✖ parent › child \(fails.test.mjs:2, .*\n {2}Error: the error of the child\n +at /m,
  );
  assert.match(failures, /^✖ crashes.test.mjs .*\n.*exit code 1[^✖]*Error: an error outside of any test/m);
  assert.equal(failures.match(/^✖/gm)?.length, 2);
});

test('slow files start first, and the others in the order of their names', () => {
  const slow = 'node/simulation/simulate.test.ts';
  assert.deepEqual(slowestFirst(['z.test.ts', slow, 'a.test.ts']), [slow, 'a.test.ts', 'z.test.ts']);
});

test('each file is in exactly one part, and CI has a stage for each part', () => {
  const files = [
    'test/durability/kill.test.ts',
    'test/durability/halt.test.ts',
    ...Array.from('abcdefg', (name) => `${name}.ts`),
  ];
  const numbers = Array.from({ length: PARTS }, (_, index) => index + 1);
  const parts = numbers.map((part) => filesOfPart(files, part));
  assert.deepEqual(parts[0], ['test/durability/kill.test.ts']);
  assert.deepEqual(parts.flat().toSorted(), files.toSorted());
  const stages = readFileSync(path.join(root, '.ci/run'), 'utf8').matchAll(/test:cluster -- --part=(\d+)/g);
  assert.deepEqual(
    Array.from(stages, ([, part]) => Number(part)),
    numbers,
  );
});

test('each file that is listed as slow or in the first part exists', () => {
  assert.deepEqual(
    [...SLOW_FILES, ...FIRST_PART].filter((file) => !existsSync(path.join(root, file))),
    [],
  );
});
