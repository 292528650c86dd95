/** Runs the code for macOS on Linux. `testing/like-macos.ts` imitates the differences between the systems. */
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { globSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { openOutputFile } from '../../node/lib/cli/output-file.ts';
import { freePortBase } from '../../node/local/free-ports.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const PROGRAM = path.join(import.meta.dirname, '../../node/bin/paxoskv.mjs');
const ON_LINUX = { skip: process.platform !== 'linux' };
/** A Mac has no `flock`. */
const LIKE_MACOS = {
  ...process.env,
  PATH: '/nonexistent',
  NODE_OPTIONS: `--import=${import.meta.resolve('./testing/like-macos.ts')}`,
};
const WRITES = 100;

/** Calls a function in another process, and returns what that process prints to standard error. */
function errorOf(file: string, name: string, argument: string): string {
  const url = import.meta.resolve(`../../node/${file}`);
  const code = `globalThis.result = await (await import(${JSON.stringify(url)})).${name}(process.argv[1])`;
  return spawnSync(process.execPath, ['--input-type=module', '--eval', code, argument], {
    env: LIKE_MACOS,
    encoding: 'utf8',
  }).stderr;
}

test(
  'on macOS, a cluster locks its directories without flock, and syncs every write',
  ON_LINUX,
  async (t) => {
    const directory = temporaryDirectory(t, 'paxoskv-macos');
    const syncs = path.join(directory, 'syncs');
    const options = ['--dir', path.join(directory, 'data'), '--port-base', `${await freePortBase(3)}`];
    const child = spawn(process.execPath, [PROGRAM, ...options], {
      env: { ...LIKE_MACOS, PAXOSKV_TEST_SYNCS: syncs },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const closed = once(child, 'close');
    t.after(() => child.kill('SIGKILL'));
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text));
    const [, port, origin] = await eventually(
      () => `the cluster is ready: ${output}`,
      () => /^(?=.*redis-cli -p (\d+)\s)(?=.*(http:\S+)\/console\/)/s.exec(output) ?? undefined,
    );
    assert.match(await (await fetch(`${origin}/metrics`)).text(), /^paxoskv_has_leader /m);

    const client = await RespConnection.open(Number(port));
    assert.match((await client.ask('INFO', 'server')) ?? '', /os:darwin/);
    const before = statSync(syncs).size;
    for (let count = 1; count <= WRITES; count += 1)
      assert.equal(await client.ask('INCR', 'count'), `:${count}\r\n`);
    client.close();
    assert.ok(statSync(syncs).size - before >= 2 * WRITES, 'a majority calls fdatasync for each write');

    const [lock = ''] = globSync(path.join(directory, 'data/*/lock'));
    const locking = (name: string): string => errorOf('src/storage/files/lock.ts', name, path.dirname(lock));
    assert.match(locking('lockDirectory'), /is in use by another process/);
    assert.match(locking('lockForReading'), /is in use by another process/);
    child.kill('SIGINT');
    assert.deepEqual(await closed, [0, null]);
    assert.equal(locking('lockDirectory'), '');
  },
);

test(
  'on macOS, an export refuses a partial file in use, and overwrites an abandoned one',
  ON_LINUX,
  async (t) => {
    const file = path.join(temporaryDirectory(t, 'paxoskv-macos'), 'export');
    const opening = (): string => errorOf('lib/cli/output-file.ts', 'openOutputFile', file);
    const other = await openOutputFile(file);
    assert.match(opening(), /another paxosctl is writing/);
    await other.discard();
    writeFileSync(`${file}.part`, 'abandoned');
    assert.equal(opening(), '');
    assert.equal(statSync(`${file}.part`).size, 0);
  },
);
