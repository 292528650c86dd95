import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { Progress } from './progress.ts';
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
    progress: new Progress(folder, 'first', 7),
    haveSourcesChanged: () => existsSync(`${log}.changed`),
    interruption: controller.signal,
  };
  const logged = () => (existsSync(log) ? readFileSync(log, 'utf8').trim().split('\n') : []);
  return { run, folder, log, logged, controller };
}

const note = (word: string): string => `echo ${word} >>"$LOG"`;
const STAGES: readonly Stage[] = [
  { name: 'a', commands: [note('a')] },
  { name: 'b', commands: ['test -e "$LOG.fixed"', note('b')] },
  { name: 'c', commands: [note('c')] },
];

const NAMES = ['a', 'b', 'c'];

test('the gate stops at the first failure, and names the command', async (t) => {
  const { run, logged } = setUp(t, STAGES);
  assert.equal(await runStages(run), false);
  assert.deepEqual(logged(), ['a']);
  assert.match(run.progress.summaryOf(NAMES), /^✔ a .* s\n✖ b .*"test -e .* exit code 1\.\n- c +not run\n/);
});

test('repeating one stage keeps the other results, and does not hide that it has failed', async (t) => {
  const { run, folder, log } = setUp(t, STAGES);
  assert.equal(await runStages({ ...run, stopsAtFailure: false }), false);
  writeFileSync(`${log}.fixed`, '');
  const progress = new Progress(folder, 'first', 7);
  assert.deepEqual(progress.failedStages, ['b']);
  assert.equal(await runStages({ ...run, stages: STAGES.slice(1, 2), progress }), true);
  assert.match(progress.summaryOf(NAMES), /^✔ a .* s\n✔ b .*failed in 1 of 2 attempts\)\n✔ c .* s\n/);
});

test('a result counts only for its revision and its seed', async (t) => {
  const { run, folder } = setUp(t, STAGES.slice(0, 1));
  await runStages(run);
  assert.equal(new Progress(folder, 'second', 7).hasPassed('a'), false);
  assert.equal(new Progress(folder, 'first', 8).hasPassed('a'), false);
  assert.equal(new Progress(folder, 'first', 7).hasPassed('a'), true);
});

test('a stage during which the sources change has no result, and ends the run', async (t) => {
  const { run, logged } = setUp(t, [{ name: 'edit', commands: ['touch "$LOG.changed"'] }, ...STAGES]);
  assert.equal(await runStages({ ...run, stopsAtFailure: false }), false);
  assert.equal(run.progress.hasPassed('edit'), false);
  assert.deepEqual(logged(), []);
});

test('a missing tool fails its stage, and the failure says what to do', async (t) => {
  delete process.env['PAXOSKV_TEST_VALKEY'];
  const { run, logged } = setUp(t, [{ name: 'a', commands: [note('a')], needs: ['valkey'] }]);
  await runStages(run);
  assert.match(run.progress.summaryOf(['a']), /"valkey" is missing: set PAXOSKV_TEST_VALKEY/);
  assert.deepEqual(logged(), []);
});

test('an interruption ends the run and removes the Kubernetes cluster', async (t) => {
  const waiting: Stage = { name: 'k', commands: [`${note('$KUBECONFIG')}; sleep 600`], images: [] };
  const { run, log, logged, controller } = setUp(t, [waiting, ...STAGES]);
  const provider = `#!/bin/sh
    case $1 in status) exit 1 ;; env) echo export KUBECONFIG=config ;; *) echo $1 >>'${log}' ;; esac`;
  writeFileSync(`${log}.sh`, provider, { mode: 0o755 });
  delete process.env['E2E_KUBECONFIG'];
  process.env['PAXOSKV_TEST_KUBERNETES'] = `${log}.sh`;
  const running = runStages({ ...run, stopsAtFailure: false });
  await eventually('the stage runs', () => logged().includes('config'));
  controller.abort();
  assert.equal(await running, false);
  assert.match(run.progress.summaryOf(['k']), /not run/);
  assert.deepEqual(logged(), ['up', 'config', 'down']);
});
