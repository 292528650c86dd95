/** The version of Node.js is imitated here. `test/package` uses real old releases. */
import assert from 'node:assert/strict';
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import path from 'node:path';
import { test } from 'node:test';

const PROGRAMS = ['paxoskv', 'paxoskv-replica', 'paxoskv-gateway', 'paxosctl'].map(
  (name) => `node/bin/${name}.mjs`,
);

function runOn(version: string, ...command: readonly [string, ...string[]]): SpawnSyncReturns<string> {
  const imitation = `Object.defineProperty(process.versions, 'node', { value: '${version}' })`;
  const [program, ...args] = command;
  return spawnSync(program, [...args, '--version'], {
    cwd: path.join(import.meta.dirname, '../..'),
    env: { ...process.env, NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(imitation)}` },
    encoding: 'utf8',
  });
}

test('on an old Node.js, every program and npm script says which release it needs, and does nothing else', () => {
  const results = [...PROGRAMS, 'scripts/install.mjs', 'scripts/prepare.mjs'].map((file) =>
    runOn('24.20.0', process.execPath, file),
  );
  for (const { status, stdout, stderr } of [
    ...results,
    runOn('24.20.0', 'operator/plugin/kubectl-paxoskv'),
  ]) {
    assert.match(
      stderr,
      /^PaxosKV needs Node\.js 26\.10 or newer, but .+ is 24\.20\.0\n {2}try: install .+\n$/,
    );
    assert.deepEqual({ status, stdout }, { status: 2, stdout: '' });
  }
});

test('the oldest supported release and later major releases are accepted', () => {
  const statuses = ['26.9.9', '26.10.0', '27.0.0'].map(
    (version) => runOn(version, process.execPath, 'node/bin/require-node.mjs').status,
  );
  assert.deepEqual(statuses, [2, 0, 0]);
});
