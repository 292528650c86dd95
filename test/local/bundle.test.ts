/** The single-file build of the replica, which a checkout makes on demand. */
import assert from 'node:assert/strict';
import { isAscii } from 'node:buffer';
import { execFile, spawnSync } from 'node:child_process';
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { PAXOSKV_VERSION } from '../../node/lib/release.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { REPLICA_SOURCE } from '../testing/real-cluster.ts';

const ROOT = path.join(import.meta.dirname, '../..');

test('tests run a replica that is one ASCII file, with the licences of its packages beside it', () => {
  const bytes = readFileSync(REPLICA_PROGRAM);
  assert.ok(isAscii(bytes));
  assert.deepEqual(bytes.toString().match(/^import .* from ["'](?!node:).*/gm), null);
  const licences = readFileSync(path.join(REPLICA_PROGRAM, '../../THIRD-PARTY-LICENSES.txt'), 'utf8');
  for (const name of ['express', 'prom-client', 'ws']) assert.ok(licences.includes(`= ${name} `), name);
});

test('a crash is logged with the same positions as when the sources run', (t) => {
  const bug = '--import=data:text/javascript,process.constrainedMemory=null';
  const [bundled, original] = [REPLICA_PROGRAM, REPLICA_SOURCE].map((program) => {
    const args = [bug, program, `--dir=${temporaryDirectory(t, 'crash')}`];
    const { stderr } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 60_000 });
    assert.match(
      stderr,
      /stopping after an unexpected error.*node\/lib\/memory-limit\.ts.*node\/src\/main\.ts/,
    );
    return stderr.match(/node\/(?:src|lib)\/[\w/-]+\.ts:\d+:\d+/g);
  });
  assert.deepEqual(bundled, original);
});

test('a checkout always runs its current sources, also when two replicas start at once', async (t) => {
  const copy = temporaryDirectory(t, 'checkout');
  for (const name of ['package.json', 'node', 'scripts/build-servers.ts'])
    cpSync(path.join(ROOT, name), path.join(copy, name), { recursive: true });
  symlinkSync(path.join(ROOT, 'node_modules'), path.join(copy, 'node_modules'));
  const args = [path.join(copy, 'node/bin/paxoskv-replica.mjs'), '--version'];
  const version = async (): Promise<string> => {
    const { stdout, stderr } = await promisify(execFile)(process.execPath, args);
    return stdout + stderr;
  };
  for (const text of await Promise.all([version(), version()]))
    assert.equal(text, `paxoskv ${PAXOSKV_VERSION}\n`);

  const file = path.join(copy, 'node/lib/release.ts');
  const source = readFileSync(file, 'utf8');
  writeFileSync(file, 'export const = 1;');
  await assert.rejects(version(), /release\.ts/);
  writeFileSync(file, source.replace(PAXOSKV_VERSION, '9.9.9'));
  assert.equal(await version(), 'paxoskv 9.9.9\n');
  writeFileSync(path.join(copy, 'scripts/build-servers.ts'), 'throw new Error("no bundler");');
  const { stdout, stderr } = await promisify(execFile)(process.execPath, args);
  assert.equal(stdout, 'paxoskv 9.9.9\n');
  assert.match(stderr, /Running the sources.*no bundler/s);
});
