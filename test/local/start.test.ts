/** `npm start` as a user runs it, with real replicas, terminal signals and a persistent directory. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { PROGRAM, ROOT, Start } from './testing/start.ts';
import { isRunning } from '../testing/is-running.ts';

/** The command as a user types it, including npm and its shell. npm gets its own process group. */
const NPM: readonly [string, string[]] = ['npm', ['start', '--']];

test('npm start serves, announces deaths, starts again, ends on Ctrl-C and keeps the data', async (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-start-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const portBase = await freePortBase(3);
  const options = ['--dir', directory, '--port-base', `${portBase}`];

  const first = new Start(t, options);
  await first.line(/^The cluster is ready on 127\.0\.0\.1:$/);
  const [, port] = await first.line(/^Connect with redis-cli: redis-cli -p (\d+)$/);
  await first.line(/^ {2}[012] .* leader$/);
  const [, address = ''] = await first.line(/^Open the console: (http:\/\/127\.0\.0\.1:\d+\/console\/)$/);
  assert.match(await (await fetch(address)).text(), /^<!doctype html>/);
  const client = await RespConnection.open(Number(port));
  assert.equal(await client.ask('SET', 'greeting', 'hello'), '+OK\r\n');
  client.close();

  const [, victim, pid] = await first.line(/^replica (\d) started, pid (\d+)$/);
  process.kill(Number(pid), 'SIGKILL');
  await first.line(new RegExp(`^replica ${victim} \\(pid ${pid}\\) died: SIGKILL$`));
  await eventually('it is started again', () =>
    first.lines.filter((line) => line.startsWith(`replica ${victim} started`)).length === 2
      ? true
      : undefined,
  );
  assert.equal(await first.interrupt(), 0);
  assert.equal(first.pids.length, 5);
  assert.ok(!first.pids.some(isRunning));

  const second = new Start(t, options);
  const [, newPort] = await second.line(/^Connect with redis-cli: redis-cli -p (\d+)/);
  const reader = await RespConnection.open(Number(newPort));
  assert.equal(await reader.ask('GET', 'greeting'), '$5\r\nhello\r\n');
  reader.close();
  assert.equal(await second.interrupt(), 0);
});

for (const [how, kill] of [
  ['SIGTERM to npm alone, as docker stop sends it', (npm: number) => process.kill(npm, 'SIGTERM')],
  ['SIGTERM to the whole process group', (npm: number) => process.kill(-npm, 'SIGTERM')],
  ['SIGKILL to npm', (npm: number) => process.kill(npm, 'SIGKILL')],
] as const) {
  test(`npm start leaves no process behind after ${how}`, async (t) => {
    const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-start-'));
    t.after(() => rmSync(directory, { recursive: true, force: true }));
    const options = ['--dir', directory, '--port-base', `${await freePortBase(1)}`, '--replicas=1'];
    const started = new Start(t, options, NPM);
    await started.line(/^The cluster is ready/);
    kill(started.pid);
    await eventually('its replica and its gateway end', () => !started.pids.some(isRunning) || undefined);
    assert.equal(started.pids.length, 2);
  });
}

test('npm start refuses options that npm takes for its own, and says where they go', () => {
  const { status, stderr } = spawnSync('npm', ['start', '--replicas=5'], { cwd: ROOT, encoding: 'utf8' });
  assert.equal(status, 2);
  assert.match(stderr, /^npm start must have -- before its options, .*: npm start -- --replicas=5: /m);
});

test('npm start says that it may not write where the data should be, without a stack', (t) => {
  const parent = mkdtempSync(path.join(tmpdir(), 'paxoskv-start-'));
  t.after(() => rmSync(parent, { recursive: true, force: true }));
  chmodSync(parent, 0o555);
  const directory = path.join(parent, 'data');
  // Run as an unprivileged user, because root may write almost anywhere.
  const user = process.getuid?.() === 0 ? { uid: 65_534 } : {};
  const { status, stderr } = spawnSync(process.execPath, [PROGRAM, '--dir', directory], {
    ...user,
    encoding: 'utf8',
  });
  assert.equal(status, 2);
  assert.match(stderr, /^--dir must be a writable directory \(EACCES: .*\): it is ".*data"\n$/);
});

test('npm start refuses a bad option by its name, value and rule, with exit code 2', () => {
  const { status, stderr, stdout } = spawnSync(process.execPath, [PROGRAM, '--replicas', '2'], {
    encoding: 'utf8',
  });
  assert.equal(status, 2);
  assert.equal(stdout, '');
  assert.match(stderr, /^--replicas must be odd, .*: it is 2\n/);
});
