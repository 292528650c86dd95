/** A real replica whose disk does not answer reads. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { FAULTY_REPLICA } from '../testing/machine-faults.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { askOnce, RespConnection } from '../testing/resp-connection.ts';
import { inject } from '../testing/sick-disks.ts';

const VALUE_BYTES = 20_000;
/** They take about twice the safe quota of 36 MiB. */
const KEYS = 3_500;
const BATCH_KEYS = 100;

const valueOf = (number: number): string => `${number}:`.padEnd(VALUE_BYTES, 'v');

test('a read that waits for the disk holds up only the later requests of its own client', async (t) => {
  const cluster = await RealCluster.start(t, 1, {
    program: FAULTY_REPLICA,
    memoryLimit: '256MiB',
    environment: { PAXOSKV_VOLUME_SIZE: '2GiB' },
  });
  const port = cluster.address(0).redisPort;
  await eventually('the quota is agreed', async () =>
    /^data_quota_volume:[1-9]/m.test(await askOnce(port, 'INFO', 'memory')),
  );
  const [cold, hot] = [await RespConnection.open(port), await RespConnection.open(port)];
  t.after(() => [cold.close(), hot.close()]);
  for (let first = 0; first < KEYS; first += BATCH_KEYS) {
    const numbers = Array.from({ length: BATCH_KEYS }, (_, index) => first + index);
    const replies = await hot.pipeline(numbers.map((number) => ['SET', `key:${number}`, valueOf(number)]));
    assert.deepEqual(new Set(replies), new Set(['+OK\r\n']));
  }
  // After this, no snapshot is running that could bring the first keys into the cache.
  assert.equal(await hot.ask('SAVE'), '+OK\r\n');

  await inject(cluster, 0, { holdsReads: true });
  const events: string[] = [];
  const replies = [cold.ask('GET', 'key:1'), cold.ask('GET', 'counter')];
  void Promise.any(replies).then(() => events.push('cold'));
  for (let count = 1; count <= 20; count += 1) {
    assert.equal(await hot.ask('INCR', 'counter'), `:${count}\r\n`);
    assert.equal(await hot.ask('STRLEN', 'key:1'), `:${VALUE_BYTES}\r\n`);
  }
  events.push('hot');
  await inject(cluster, 0, {});
  assert.deepEqual(await Promise.all(replies), [`$${VALUE_BYTES}\r\n${valueOf(1)}\r\n`, '$2\r\n20\r\n']);
  assert.deepEqual(events, ['hot', 'cold']);
});
