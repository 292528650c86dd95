/** Exports, imports, backups and restores with `paxosctl`, through files and pipes. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { startCutOffLeader } from '../testing/cut-off-leader.ts';
import { jsonOf, paxosctl, paxosctlAt, type RunOptions, succeeded } from '../testing/paxosctl.ts';
import { withoutMarks } from '../testing/exported-lines.ts';
import { RealCluster } from '../testing/real-cluster.ts';

const CENTURY_MS = Date.UTC(2126, 0, 1);

test('paxosctl import restores an export: bytes, TTLs and keys of any name; it can be repeated', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const run = (args: readonly string[], options: RunOptions = {}) => paxosctlAt(cluster, [0], args, options);
  const base = `http://127.0.0.1:${cluster.address(0).httpPort}/v1/kv?`;
  const put = async (query: string, body: string | Uint8Array<ArrayBuffer>): Promise<void> => {
    assert.ok((await fetch(`${base}${query}`, { method: 'PUT', body })).ok);
  };
  await put('key=..', 'two dots');
  await put('key=', 'no name');
  await put('key=%FF', new Uint8Array([0, 255, 10]));
  await put('key=session&ttl=1000', 'ends');
  // An expiry time that Redis clients can set, but that is too distant for a TTL.
  await put(`key=century&expiresAtMs=${CENTURY_MS}`, 'ends late');
  const listing = async (): Promise<unknown[]> => {
    const { items } = (await (await fetch(`${base}values=true&deadlines=true`)).json()) as {
      items: { revision?: number; expiresAtMs?: number }[];
    };
    return items.map((item) => ({ ...item, revision: undefined }));
  };
  const before = await listing();
  const file = path.join(temporaryDirectory(t, 'export'), 'keys');
  assert.equal(succeeded(await run(['export', file])).out, 'exported 5 keys\n');
  const piped = succeeded(await run(['export', '--prefix', 'session']));
  assert.match(withoutMarks(piped.out), /^\{"key":"session","value":"ends","expiresAtMs":\d+\}\n$/);
  assert.equal(piped.error, 'exported 1 key\n');

  for (const key of ['..', '', '%FF', 'century']) await fetch(`${base}key=${key}`, { method: 'DELETE' });
  await put('key=session&ttl=1000', 'changed');
  assert.deepEqual(jsonOf(succeeded(await run(['import', file, '--existing', 'skip', '--output', 'json']))), {
    created: 4,
    replaced: 0,
    skipped: 1,
    expired: 0,
  });
  const late =
    '{"key":"late","value":"x","expiresAtMs":1}\n{"key":"a","value":"1"}\n{"key":"a","value":"2"}\n';
  const again = await run(['import', '--existing=replace'], {
    input: `${late}${readFileSync(file, 'utf8')}`,
  });
  assert.equal(succeeded(again).out, '1 key created, 6 replaced, 0 skipped, 1 expired\n');
  assert.equal(await (await fetch(`${base}key=a`)).text(), '2', 'the last line counts');
  await fetch(`${base}key=a`, { method: 'DELETE' });
  assert.deepEqual(await listing(), before);

  writeFileSync(file, '{"key":"never","value":"x"}\n{"key":');
  const refused = await run(['import', file]);
  assert.equal(refused.code, 1);
  assert.match(refused.error, /line 2 cannot be imported/);
  assert.equal(
    (await fetch(`${base}key=never`)).status,
    404,
    'a file is checked before the first key is set',
  );
});

test('paxosctl backup replaces an interrupted one, waits for no other writer, and writes to pipes', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const run = (args: readonly string[], options: RunOptions = {}) => paxosctlAt(cluster, [0], args, options);
  const directory = temporaryDirectory(t, 'backup');
  const file = path.join(directory, 'monday');
  writeFileSync(`${file}.part`, 'x'.repeat(100_000));
  if (spawnSync('flock', ['--version']).error === undefined) {
    // Another process that is writing the file holds the lock.
    const other = spawn('flock', [`${file}.part`, 'sh', '-c', 'echo held; cat'], {
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    await new Promise((resolve) => other.stdout.once('data', resolve));
    const refused = await run(['backup', file]);
    assert.equal(refused.code, 4);
    assert.match(refused.error, /another paxosctl is writing .*monday/);
    other.stdin.end();
    await new Promise((resolve) => other.once('close', resolve));
  }
  succeeded(await run(['backup', file]));
  assert.deepEqual(readdirSync(directory), ['monday']);

  const piped = succeeded(await run(['backup', '-'], { cwd: directory }));
  assert.match(piped.error, /^-: 0 keys at slot/);
  assert.deepEqual(readdirSync(directory), ['monday']);
  const input = Buffer.from(piped.out, 'latin1');
  const restored = path.join(directory, 'restored');
  const damaged = await paxosctl(['restore', '-', '--dir', restored], { input: input.subarray(0, -1) });
  assert.equal(damaged.code, 1);
  assert.match(damaged.error, /standard input is damaged or is not a backup/);
  assert.ok(!existsSync(restored));
  succeeded(await paxosctl(['restore', '-', '--dir', restored], { input }));
  assert.ok(readdirSync(restored).length > 1);
});

test('paxosctl backup fails when no quorum confirms a replica that takes itself for the leader', async (t) => {
  const endpoint = `127.0.0.1:${await startCutOffLeader(t)}`;
  const directory = temporaryDirectory(t, 'backup');
  const command = ['backup', path.join(directory, 'nightly'), '--endpoints', endpoint];
  const refused = await paxosctl(command);
  assert.equal(refused.code, 4);
  assert.match(refused.error, /may lack acknowledged writes\n.*--allow-stale/);
  assert.deepEqual(readdirSync(directory), []);
  const { error } = succeeded(await paxosctl([...command, '--allow-stale']));
  assert.match(error, /no contact with a quorum, so the backup from \w+ may lack acknowledged writes/);
});
