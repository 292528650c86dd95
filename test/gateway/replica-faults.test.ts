import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type RawClient, request } from '../../node/src/servers/resp/testing/raw-client.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { lines, ResumptionScene } from './testing/resumption-scene.ts';

/** Sends pipelines before, during and after `fault`, and checks every reply. */
async function countThrough(client: RawClient, fault: () => Promise<void>): Promise<void> {
  let count = 0;
  let last = Number.POSITIVE_INFINITY;
  const work = async (): Promise<void> => {
    for (; ; count += 1) {
      if (count === last) return;
      const replies = lines(`:${count}`, `:${count + 1}`, `:${count + 1}`, `:${count + 1}`);
      await client.ask(lines('LLEN list', 'RPUSH list x', 'LLEN list', 'INCR n'), replies);
    }
  };
  const disturb = async (): Promise<void> => {
    await eventually('the client counts', () => count > 5);
    await fault();
    last = count + 10;
  };
  await Promise.all([work(), disturb()]);
}

test('applications notice no fault of a replica', async (t) => {
  const scene = await ResumptionScene.start(t);
  const { links, cluster, gateway } = scene;

  for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
    await scene.test(`the leader gets ${signal}`, async (client) => {
      const leader = await cluster.leader();
      const worker = await scene.connect();
      worker.send(lines('BLPOP q 0'));
      await links.seesBlockedClient();
      await countThrough(client, async () => {
        cluster.signal(leader, signal);
        await cluster.ended(leader);
      });
      await client.ask(lines('RPUSH q job'), lines(':1'));
      await worker.expect(request('q', 'job'));
      cluster.restart(leader);
      await cluster.allReady();
    });
  }

  await scene.test('a paused replica takes nothing for a connection that has moved', async (worker) => {
    const leader = await cluster.leader();
    worker.send(lines('BLPOP q 0'));
    await links.seesBlockedClient();
    const client = await scene.connect();
    await countThrough(client, () => Promise.resolve(cluster.signal(leader, 'SIGSTOP')));
    await client.ask(lines('RPUSH q first second'), lines(':2'));
    await worker.expect(request('q', 'first'));
    cluster.signal(leader, 'SIGCONT');
    await cluster.allReady();
    assert.equal(await scene.direct('RPUSH q third', leader), 2);
    await worker.ask(lines('LPOP q 5'), request('second', 'third'));
  });

  await scene.test('requests wait while the replica has no quorum', async (client) => {
    const leader = await cluster.leader();
    const followers = cluster.indexes.filter((index) => index !== leader);
    await countThrough(client, async () => {
      const detached = await gateway.metric('moves_total', 'detached');
      await cluster.kill(...followers);
      await eventually(
        'the replica gives up',
        async () => (await gateway.metric('moves_total', 'detached')) > detached,
      );
      for (const index of followers) cluster.restart(index);
    });
  });

  await scene.test('all replicas are killed while a reply is lost', async (client) => {
    await scene.direct('RPUSH q first second');
    await scene.loseReplies(client, lines('LPOP q'), 'first');
    await cluster.kill(...cluster.indexes);
    links.cut();
    for (const index of cluster.indexes) cluster.restart(index);
    await client.ask(lines('LLEN q'), lines('$5', 'first', ':1'));
    await cluster.allReady();
  });
  await cluster.assertSameState();
});
