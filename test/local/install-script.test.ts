/** `scripts/install.mjs`, with the real npm in a project without dependencies. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';

test('an installation that hangs is ended with all of its processes, and the message says what to do', (t) => {
  const cwd = mkdtempSync(path.join(tmpdir(), 'paxoskv-install-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  for (const file of ['scripts/install.mjs', 'node/bin/require-node.mjs'])
    cpSync(path.join(import.meta.dirname, '../..', file), path.join(cwd, file));
  writeFileSync(
    path.join(cwd, 'package.json'),
    JSON.stringify({ scripts: { preinstall: 'flock held sleep 100' } }),
  );
  writeFileSync(path.join(cwd, 'package-lock.json'), JSON.stringify({ lockfileVersion: 3, packages: {} }));
  const env = {
    PATH: process.env['PATH'],
    npm_config_update_notifier: 'false',
    PAXOSKV_INSTALL_SECONDS: '3',
  };
  const { status, stderr } = spawnSync(process.execPath, ['scripts/install.mjs'], {
    cwd,
    env,
    encoding: 'utf8',
    timeout: 60_000,
  });
  assert.equal(status, 1);
  assert.match(stderr, /npm ci did not finish within 3 s.*PAXOSKV_INSTALL_SECONDS/s);
  assert.equal(spawnSync('flock', ['--wait=10', 'held', 'true'], { cwd }).status, 0);
});
