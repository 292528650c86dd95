/** `paxoskv/client` on a cluster that loses replicas. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { Client } from '../../node/client/client.ts';
import { eventually, inTime } from '../../node/lib/testing/eventually.ts';
import { execute } from '../testing/keys-of-all-types.ts';
import { RealCluster } from '../testing/real-cluster.ts';

const WORKERS = 3;
const TURNS = 15;

async function countUnderLock(client: Client): Promise<void> {
  for (let turn = 0; turn < TURNS;) {
    const lock = await client.lock('counting');
    const value = String(Number((await client.get('count'))?.value ?? 0) + 1);
    const { succeeded } = await client.transaction({
      compare: lock.conditions,
      success: [{ put: 'count', value }],
    });
    if (succeeded) turn += 1;
    await lock.release();
  }
}

test('the client library on a cluster', async (t) => {
  t.after(() => client.close());
  const cluster = await RealCluster.start(t);
  const leader = await cluster.leader();
  const endpoints = cluster.indexes.map(
    (index) => `http://127.0.0.1:${cluster.address((leader + index) % 3).httpPort}`,
  );
  const client = new Client({ endpoints });

  await t.test('logs in as a user, and is refused what the user may not do', async () => {
    await execute(cluster, ['ACL SETUSER shop on >secret ~shop/* +@all']);
    const shop = new Client({ endpoints, user: 'shop', password: 'secret' });
    await shop.lock('shop/lock');
    await assert.rejects(shop.put('other', ''), { message: /NOPERM/, outcome: 'not-done' });
    await shop.close();
    await assert.rejects(new Client({ endpoints, user: 'shop', password: 'wrong' }).get('shop/a'), {
      code: 'unauthorized',
    });
  });

  await t.test(
    'counts under a lock, and watches each count once, while the replica in use is killed',
    async () => {
      const changes = await client.watch({ key: 'count' });
      const workers = Promise.all(Array.from({ length: WORKERS }, () => countUnderLock(client)));
      for (let count = 1; count <= WORKERS * TURNS; count += 1) {
        assert.partialDeepStrictEqual(await inTime('a change comes', changes.next()), {
          value: { events: [{ value: String(count) }] },
        });
        if (count === TURNS) await cluster.kill(leader);
      }
      await workers;
      assert.equal((await client.get('count'))?.value, String(WORKERS * TURNS));
      assert.deepEqual(
        (await client.status()).map(({ ready }) => ready),
        [false, true, true],
      );
    },
  );

  await t.test(
    'elects the next candidate when a process dies, and steps down without a quorum',
    async (own) => {
      const leaders = client.observe('scheduler');
      assert.equal((await leaders.next()).value, undefined);
      const program = `const { Client } = await import('${import.meta.resolve('../../node/client/client.ts')}');
      await new Client(${JSON.stringify({ endpoints })}).campaign('scheduler', 'first', { ttlMs: 3000 });`;
      const other = spawn(process.execPath, ['--eval', program], { stdio: 'ignore' });
      own.after(() => other.kill('SIGKILL'));
      assert.partialDeepStrictEqual(await inTime('it leads', leaders.next()), { value: { value: 'first' } });
      const campaign = client.campaign('scheduler', 'second', { ttlMs: 3_000 });
      other.kill('SIGKILL');
      const { token, signal } = await inTime('the next one leads', campaign);
      const lost = once(signal, 'abort');
      assert.deepEqual((await leaders.next()).value, { value: 'second', token });
      assert.deepEqual(await client.leader('scheduler'), { value: 'second', token });
      await cluster.kill((leader + 1) % 3);
      await inTime('it steps down', lost);
      await eventually('the last replica knows no leader', async () =>
        (await client.status()).some((status) => 'leader' in status && status.leader === null),
      );
      cluster.restart(leader);
    },
  );
});
