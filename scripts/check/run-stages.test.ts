import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { loadProgress, summaryOf } from './progress.ts';
import { type Run, runStages } from './run-stages.ts';
import type { Stage } from '../stages/stage.ts';

function setUp(t: TestContext, stages: readonly Stage[]) {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxoskv-check-'));
  t.after(() => rmSync(folder, { recursive: true }));
  t.mock.method(console, 'log', () => undefined);
  const log = path.join(folder, 'log');
  const controller = new AbortController();
  const run: Run = {
    stages,
    stopsAtFailure: true,
    environment: { LOG: log },
    revision: 'first',
    progressFile: path.join(folder, 'progress.json'),
    interruption: controller.signal,
  };
  const start = { seed: 7, stages: stages.map(({ name }) => name), results: {} };
  const logged = () => (existsSync(log) ? readFileSync(log, 'utf8').trim().split('\n') : []);
  return { run, start, log, logged, controller };
}

const note = (word: string): string => `echo ${word} >>"$LOG"`;
const STAGES: readonly Stage[] = [
  { name: 'a', commands: [note('a')] },
  { name: 'b', commands: ['test -e "$LOG.fixed"', note('b')] },
  { name: 'c', commands: [note('c')] },
];

test('the gate stops at the first failure, and names the command', async (t) => {
  const { run, start, logged } = setUp(t, STAGES);
  const end = await runStages(run, start);
  assert.deepEqual(logged(), ['a']);
  assert.match(summaryOf(end, 'first'), /^✔ a .* s\n✖ b .*"test -e .* exit code 1\.\n- c +not run\n/);
});

test('a continued run repeats only what has not passed, and says which commit passed the rest', async (t) => {
  const { run, start, log, logged } = setUp(t, STAGES);
  await runStages({ ...run, stopsAtFailure: false }, start);
  writeFileSync(`${log}.fixed`, '');
  const saved = loadProgress(run.progressFile);
  assert.equal(saved?.seed, 7);
  const end = await runStages({ ...run, revision: 'second' }, saved);
  assert.deepEqual(logged(), ['a', 'c', 'b']);
  assert.match(summaryOf(end, 'second'), /^✔ a .*\(at first\)\n✔ b .* s\n✔ c .*\(at first\)\n/);
});

test('only the selected stages run', async (t) => {
  const { run, start, logged } = setUp(t, STAGES);
  await runStages(run, { ...start, stages: ['c'] });
  assert.deepEqual(logged(), ['c']);
});

test('a missing tool fails its stage, and the failure says what to do', async (t) => {
  delete process.env['PAXOSKV_TEST_VALKEY'];
  const { run, start, logged } = setUp(t, [{ name: 'a', commands: [note('a')], needs: ['valkey'] }]);
  const { results } = await runStages(run, start);
  assert.match(results['a']?.failure ?? '', /"valkey" is missing: set PAXOSKV_TEST_VALKEY/);
  assert.deepEqual(logged(), []);
});

test('an interruption ends the run and removes the Kubernetes cluster', async (t) => {
  const waiting: Stage = { name: 'k', commands: [`${note('$KUBECONFIG')}; sleep 600`], images: [] };
  const { run, start, log, logged, controller } = setUp(t, [waiting, ...STAGES]);
  const provider = `#!/bin/sh
    case $1 in status) exit 1 ;; env) echo export KUBECONFIG=config ;; *) echo $1 >>'${log}' ;; esac`;
  writeFileSync(`${log}.sh`, provider, { mode: 0o755 });
  delete process.env['E2E_KUBECONFIG'];
  process.env['PAXOSKV_TEST_KUBERNETES'] = `${log}.sh`;
  const running = runStages({ ...run, stopsAtFailure: false }, start);
  await eventually('the stage runs', () => logged().includes('config'));
  controller.abort();
  assert.match((await running).results['k']?.failure ?? '', /SIGTERM/);
  assert.deepEqual(logged(), ['up', 'config', 'down']);
});
