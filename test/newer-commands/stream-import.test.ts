/** `paxosctl import --from` follows a Redis 8 that deletes from streams with a policy for their groups. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/src/testing/eventually.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { assertSameContents, call, connectTo } from '../testing/redis-contents.ts';
import { needs, startReference } from './testing/comparison.ts';

const DELETIONS = [
  'XDELEX @ % IDS 3 1 2 240',
  'XACKDEL @ g % IDS 3 1 2 150',
  'XTRIM @ MAXLEN 120 %',
  'XTRIM @ MINID 170 %',
  'XTRIM @ MAXLEN ~ 120 LIMIT 110 %',
  'XADD @ % MAXLEN 240 * f v',
  'XADD @ % MAXLEN ~ 120 * f v',
];

/** Group `g` has read 230 of the 250 entries, of which 2 and 150 are pending. */
const FILL = `
  redis.call('XGROUP', 'CREATE', KEYS[1], 'g', 0, 'MKSTREAM')
  for id = 1, 250 do redis.call('XADD', KEYS[1], id, 'f', 'v') end
  redis.call('XREADGROUP', 'GROUP', 'g', 'a', 'COUNT', 230, 'STREAMS', KEYS[1], '>')
  for id = 1, 230 do if id ~= 2 and id ~= 150 then redis.call('XACK', KEYS[1], 'g', id) end end`;

test('a live import repeats deletions from streams with each policy', needs('Redis 8'), async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const ours = await connectTo(t, cluster.address(0).redisPort);
  const port = await startReference(t, 'Redis 8', ['--repl-diskless-sync-delay', '0']);
  const redis = await connectTo(t, port);
  const requests = DELETIONS.flatMap((text) =>
    ['KEEPREF', 'DELREF', 'ACKED'].map((policy) => text.replace('%', policy)),
  ).map((text) => text.split(' ').map((word) => (word === '@' ? text : word)));
  for (const [, key = ''] of requests) await call(redis, 'EVAL', FILL, '1', key);
  const from = ['import', '--from', `redis://127.0.0.1:${port}`];
  let said = '';
  const ended = paxosctlAt(cluster, cluster.indexes, from, {
    onStart(child) {
      t.after(() => void child.kill('SIGKILL'));
      for (const output of [child.stdout, child.stderr]) output.on('data', (text: string) => (said += text));
    },
  });
  await eventually(
    () => `paxosctl follows: ${said}`,
    () => said.includes('following: lag'),
  );
  for (const request of requests) assert(!((await call(redis, ...request)) instanceof Error), request[1]);
  assert.equal(await Promise.race([call(redis, 'WAIT', '1', '0'), ended]), 1);
  succeeded(await paxosctlAt(cluster, cluster.indexes, [...from, '--switch']));
  assert.equal(await assertSameContents(ours, redis), requests.length);
});
