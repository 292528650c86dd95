/** Replicas of 0.6.0 send messages around the log, and later ones do not. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { PushClient } from '../testing/push-client.ts';
import type { RealCluster } from '../testing/real-cluster.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

const OLDER = releaseNamed('0.6.0');

async function transferTo(cluster: RealCluster, index: number): Promise<void> {
  for (let leader = await cluster.leader(); leader !== index; leader = await cluster.leader()) {
    const body = JSON.stringify({ to: (await cluster.status(index))?.id });
    const headers = { 'Content-Type': 'application/json' };
    const url = `http://127.0.0.1:${cluster.address(leader).adminPort}/v1/transfer`;
    const response = await fetch(url, { method: 'POST', headers, body });
    assert.notEqual(response.status, 400, await response.text());
  }
}

test(
  'messages pass between the releases during a rolling upgrade, whichever of them leads',
  { skip: sourcesMissing(OLDER) },
  async (t) => {
    const mixed = await MixedCluster.start(t, 3, programsOf(OLDER).replica);
    const { cluster } = mixed;
    for (const upgraded of [0, 1]) {
      await mixed.restart(upgraded, REPLICA_PROGRAM);
      const clients = await Promise.all(cluster.addresses.map((each) => PushClient.open(t, each.redisPort)));
      const channel = `news${upgraded}`;
      for (const client of clients) await client.ask(`SUBSCRIBE ${channel}`);
      for (const leader of [2, upgraded]) {
        await transferTo(cluster, leader);
        for (const [index, client] of clients.entries())
          assert.equal(await client.ask(`PUBLISH ${channel} ${index}`), 3);
        const pushes = cluster.indexes.map((index) => `message ${channel} ${index}`);
        for (const client of clients) assert.deepEqual(await client.through(`message ${channel} 2`), pushes);
      }
    }
    await cluster.assertSameState();
  },
);

test(
  'a leader that has been upgraded first makes the others log their messages, and cannot pause them',
  { skip: sourcesMissing(OLDER) },
  async (t) => {
    const mixed = await MixedCluster.start(t, 3, programsOf(OLDER).replica);
    const { cluster } = mixed;
    await mixed.restart(0, REPLICA_PROGRAM);
    await transferTo(cluster, 0);
    const subscriber = await PushClient.open(t, cluster.address(1).redisPort);
    await subscriber.ask('SUBSCRIBE news');
    assert.equal(await (await PushClient.open(t, cluster.address(2).redisPort)).ask('PUBLISH news first'), 1);
    assert.deepEqual(await subscriber.through('message news first'), ['message news first']);
    const refusal = await (
      await RespConnection.open(cluster.address(0).redisPort)
    ).pipeline([['CLIENT', 'PAUSE', '1'], ['QUIT']]);
    assert.match(refusal[0] ?? '', /^-CLUSTERDOWN .*version/);
  },
);
