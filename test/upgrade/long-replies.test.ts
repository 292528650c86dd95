/** Release 0.5.0 held the replies of a transaction as objects on every replica. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { execute } from '../testing/keys-of-all-types.ts';
import { readHashes, writeHash } from '../testing/long-transactions.ts';
import { SMALL_REPLICAS } from '../testing/real-cluster.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

const RELEASE = releaseNamed('0.5.0');
const skip = sourcesMissing(RELEASE);

test('a replica that a transaction has halted on 0.5.0 starts with the same memory', { skip }, async (t) => {
  const mixed = await MixedCluster.start(t, 1, programsOf(RELEASE).replica, SMALL_REPLICAS);
  const { cluster } = mixed;
  await writeHash(cluster.address(0).redisPort);
  await assert.rejects(readHashes(cluster.address(0).redisPort, 'write'), /closed/);
  const isHalted = (): boolean => cluster.lines(0).some((line) => line.includes('the process died here'));
  for (let starts = 0; !isHalted(); starts += 1) {
    assert.ok(starts < 6, 'release 0.5.0 halts after a few crashes');
    await cluster.ended(0);
    cluster.restart(0);
    await eventually('the replica has crashed or halted', () => !cluster.isRunning(0) || isHalted());
  }
  await cluster.kill(0);

  mixed.launch(0, REPLICA_PROGRAM);
  await cluster.allReady();
  assert.deepEqual(await execute(cluster, ['GET written', 'INCR later']), ['yes', 1]);
});
