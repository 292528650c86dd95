/** What every kind of destination must do. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { type Destination, MissingFile } from '../../../../node/ctl/archive/destination.ts';
import { inOrder } from '../../../../node/ctl/archive/in-order.ts';
import { replyOf } from '../../../standby/testing/single-requests.ts';
import { paxosctl, succeeded } from '../../../testing/paxosctl.ts';
import { RealCluster } from '../../../testing/real-cluster.ts';
import { scratchDirectory } from '../../../testing/scratch-directory.ts';
import { destinationAt, replyAt } from './past-state.ts';
import { RunningArchiver } from './running-archiver.ts';

const MEBIBYTE = 1024 * 1024;
const LARGE = randomBytes(9 * MEBIBYTE);

function* breakingOff(): Iterable<Buffer> {
  yield LARGE;
  throw new Error('broke off');
}

export async function keepsFilesWhole(destination: Destination): Promise<void> {
  for (const size of [0, 5, 8 * MEBIBYTE, LARGE.length]) {
    const bytes = LARGE.subarray(0, size);
    await destination.write('a/file', [bytes.subarray(0, 3), bytes.subarray(3)]);
    assert.ok(bytes.equals(await buffer(destination.read('a/file'))), `${size} bytes`);
  }
  await assert.rejects(destination.write('a/broken', breakingOff()), /broke off/);
  await destination.removeUnfinished('a/');
  assert.deepEqual(
    [await destination.list(''), await destination.list('a/'), await destination.list('b/')],
    [['a'], ['file'], []],
  );
  await destination.remove('a/file');
  await destination.remove('a/file');
  await assert.rejects(buffer(destination.read('a/file')), MissingFile);
}

/** `count` should exceed the size of the server's pages. */
export async function listsManyFiles(destination: Destination, count: number): Promise<void> {
  const names = Array.from({ length: count }, (_, index) => String(index)).toSorted();
  await Array.fromAsync(inOrder(names, (name) => destination.write(`many/${name}`, [])));
  assert.deepEqual((await destination.list('many/')).toSorted(), names);
  assert.deepEqual((await destination.list('many/', '0')).toSorted(), names.slice(1));
}

/** Runs an archiver that keeps one backup, and restores from its archive. `options` configure the store. */
export async function archivesAndRestores(
  t: TestContext,
  url: string,
  options: readonly string[],
  environment: Readonly<Record<string, string>>,
): Promise<void> {
  const cluster = await RealCluster.start(t, 1);
  const archiver = await RunningArchiver.start(
    t,
    cluster,
    ['--to', url, '--keep=1', '--keep-days=0', ...options],
    environment,
  );
  await archiver.caughtUp();
  // The next backup has several parts.
  for (let offset = 0; offset < LARGE.length; offset += MEBIBYTE)
    await replyOf(cluster, ['SET', `large:${offset}`, LARGE.toString('latin1', offset, offset + MEBIBYTE)]);
  await archiver.backUp('large');
  await archiver.until('the first backup is removed', ({ backups }) => backups.length === 1);
  await replyOf(cluster, ['SET', 'key', 'in the log']);
  const { log } = await archiver.caughtUp();
  assert.doesNotMatch(await archiver.metrics(), /^paxoskv_archive_failures_total.* [^0]/m, archiver.printed);
  assert.equal(await archiver.stop('SIGTERM'), 0, archiver.printed);
  assert.equal(await replyAt(destinationAt(url, environment, ...options), {}, 'GET', 'key'), 'in the log');
  const run = async (...command: string[]): Promise<string> =>
    succeeded(await paxosctl([...command, ...options], { environment })).error;
  await run('archive', 'list', '--from', url);
  await run('seed', '--archive', url, '--dir', scratchDirectory());
  await run('export', '--format=rdb', '--from', url, path.join(scratchDirectory(), 'dump.rdb'));
  assert.match(await run('restore', '--from', url, '--dir', scratchDirectory()), /: 10 keys\b/);
  await replyOf(cluster, ['DEL', 'key']);
  const endpoint = `--endpoints=127.0.0.1:${cluster.address(0).adminPort}`;
  await run('restore-keys', '--from', url, `--time=${log?.time}`, '--match=key', '--yes', endpoint);
  assert.match(String(await replyOf(cluster, ['GET', 'key'])), /in the log/);
}
