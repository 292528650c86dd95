/**
 * A replica that cannot use its directory says what to do, and its exit code shows whether a restart may
 * help.
 */
import assert from 'node:assert/strict';
import { spawnSync, type SpawnSyncOptions } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';

/** Only a failing test reaches this timeout. */
const TIMEOUT_MS = 30_000;
const isRoot = process.getuid?.() === 0;

function folder(t: TestContext): string {
  const made = mkdtempSync(path.join(tmpdir(), 'paxoskv-unusable-'));
  t.after(() => rmSync(made, { recursive: true, force: true }));
  return made;
}

function refusal(directory: string, options: SpawnSyncOptions = {}): string {
  const { status, stderr } = spawnSync(process.execPath, [REPLICA_PROGRAM, '--dir', directory], {
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
    ...options,
    env: { ...process.env, PAXOSKV_LOG_FORMAT: 'text', ...options.env },
    encoding: 'utf8',
  });
  return `${status}: ${stderr}`;
}

test('a replica that may not write its directory ends with code 1: it starts when it may', (t) => {
  const parent = folder(t);
  chmodSync(parent, 0o555);
  // Run as an unprivileged user, because root may write almost anywhere.
  const user = isRoot ? { uid: 65_534 } : {};
  assert.match(
    refusal(path.join(parent, 'data'), user),
    /^1: .*data cannot be used: EACCES: .*give the user of this process write permission, then restart/,
  );
});

test('a replica without the program flock ends with code 1, and names what to install', (t) => {
  assert.match(
    refusal(folder(t), { env: { PATH: '/nowhere' } }),
    /^1: .*the program flock was not found. Install util-linux/,
  );
});

test('a replica that finds a file where its directory should be ends with code 3', (t) => {
  const file = path.join(folder(t), 'file');
  writeFileSync(file, '');
  assert.match(refusal(file), /^3: .*EEXIST/);
});

test(
  'a replica whose disk is full at its first start ends with code 1',
  { skip: !isRoot && 'only root may mount a disk' },
  (t) => {
    const disk = folder(t);
    const mounted = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', disk]);
    if (mounted.status !== 0) return t.skip('nobody may mount a disk here');
    const ended = refusal(disk);
    spawnSync('umount', ['-l', disk]);
    assert.match(ended, /^1: .*ENOSPC: .*free some space on the disk/);
  },
);
