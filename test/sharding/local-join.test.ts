/** `npm start` on a shard that was recovered from a copy that is older than its split. */
import assert from 'node:assert/strict';
import { cpSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { clusterStatus } from '../../node/local/cluster-watch.ts';
import { freePortBase } from '../../node/local/free-ports.ts';
import { addressesOf } from '../../node/local/options.ts';
import { Start } from '../local/testing/start.ts';
import { addressesFor, paxosctl, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { incrementSpreadKeys } from './testing/spread-keys.ts';

test('a recovered local shard does not take the range of a shard outside its directory', async (t) => {
  const [directory, survivor, outside] = [scratchDirectory(), scratchDirectory(), scratchDirectory()];
  const [replica, sibling] = [path.join(directory, 'replica-0'), path.join(directory, 'shard-1')];
  const portBase = await freePortBase(2);
  const launch = (...options: string[]): Start =>
    new Start(t, [`--dir=${directory}`, `--port-base=${portBase}`, '--replicas=1', ...options]);
  const assertOutcome = async (expected: RegExp, ...options: string[]): Promise<void> => {
    const started = launch(...options);
    const [line] = await started.line(
      /^The (?:cluster is ready|shards are not ready yet: .*(?:exists|represent|is running at)).*/,
    );
    assert.equal(await started.interrupt(), 0);
    assert.match(line, expected);
  };

  const first = launch('--shards=1');
  await first.line(/^The cluster is ready/);
  await incrementSpreadKeys(portBase - 1_000, 1);
  const [status] = await clusterStatus([addressesOf(portBase, 0)]);
  await first.interrupt();
  cpSync(replica, survivor, { recursive: true });
  await assertOutcome(/with 2 shards/, '--shards=2');
  rmSync(replica, { recursive: true });
  const recover = ['recover', `--dir=${survivor}`, `--into=${replica}`, `--force=${status?.cluster}`];
  succeeded(await paxosctl([...recover, ...addressesFor(portBase, 1)]));

  renameSync(sibling, outside);
  await assertOutcome(/If a shard 1 exists/);
  await assertOutcome(/--shards is 2, but the groups represent 1/, '--shards=2');
  const running = await RealCluster.start(t, 1, { directory: outside, portBase: portBase + 1 });
  await assertOutcome(/shard 1 .* is running at/, '--shards=1');
  await running.kill(0);

  renameSync(outside, sibling);
  const joined = launch('--shards=2');
  await joined.line(/^The cluster is ready .* with 2 shards/);
  await incrementSpreadKeys(portBase - 1_000, 2);
  assert.equal(await joined.interrupt(), 0);
});
