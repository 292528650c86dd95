/** What `npm test` prints, and the order in which it starts files. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { SLOW_FILES, slowestFirst } from '../../scripts/test-order.ts';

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

test('each file that is listed as slow exists', () => {
  assert.deepEqual(
    SLOW_FILES.filter((file) => !existsSync(path.join(root, file))),
    [],
  );
});

function npmTest(...args: string[]) {
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined, E2E_KUBECONFIG: undefined };
  return spawnSync(process.execPath, ['scripts/test.ts', ...args], { cwd: root, env, encoding: 'utf8' });
}

test('a filter that matches no file is an error, even if other filters match', () => {
  const { status, stderr } = npmTest('backoff', 'no-such-file');
  assert.equal(status, 1);
  assert.match(stderr, /No test file's path contains "no-such-file"/);
});

test('with --fail-on-skip, a skipped test fails the run and is named', () => {
  const file = 'test/kubernetes/runtime/runtime.test.ts';
  assert.equal(npmTest(file).status, 0);
  const { status, stderr } = npmTest(file, '--fail-on-skip');
  assert.equal(status, 1);
  assert.match(stderr, /the runtime against a real API server: E2E_KUBECONFIG/);
});
