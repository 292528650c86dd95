/** A Celery worker gets no job while a replica closes the connection on which it would record that job. */
import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { REAL_LOOP } from '../../../../flow/event-loop.ts';
import type { QueryHandler } from '../../../../replica/replica-api.ts';
import type { RespServer } from '../../../redis-port/server.ts';
import { RawClient } from '../../testing/raw-client.ts';
import { runServer } from '../../testing/running-server.ts';
import { ScriptedReplica } from '../../testing/scripted-replica.ts';
import { ClusterClients } from '../cluster-clients.ts';
import { JobDeliveries } from './job-deliveries.ts';

const JOB = '{"body": "e30=", "properties": {"delivery_tag": "1"}}';
const JOB_REPLY = `*2\r\n$1\r\nq\r\n$${JOB.length}\r\n${JOB}\r\n`;

async function connect(t: TestContext, server: RespServer): Promise<RawClient> {
  const client = await RawClient.open(server.port);
  t.after(() => client.close());
  await client.ask('PING\n', '+PONG\r\n');
  return client;
}

interface Peers {
  readonly replica: ScriptedReplica;
  readonly leaving: RespServer;
  readonly staying: RespServer;
  readonly deliverQuery: () => void;
}

/** Two servers, whose queries wait until the test delivers them. */
async function startPeers(t: TestContext): Promise<Peers> {
  const handlers = new Map<string, QueryHandler>();
  const queries: (() => void)[] = [];
  const replica = new ScriptedReplica();
  const start = (): Promise<RespServer> =>
    runServer(t, replica, {
      clusterClients: new ClusterClients(Date.now, {
        peers: [2],
        handle: (name, handler) => void handlers.set(name, handler),
        ask: (_peer, [name = '', ...words], done) =>
          void queries.push(() => done(handlers.get(name)?.(words, done) as string[])),
      }),
    });
  const leaving = await start();
  const staying = await start();
  return { replica, leaving, staying, deliverQuery: () => queries.shift()?.() };
}

it('a job waits until the connections of the other replica have ended, unlike other elements', async (t) => {
  const { replica, leaving, staying, deliverQuery } = await startPeers(t);
  const [pooled, celery, other] = await Promise.all([
    connect(t, leaving),
    connect(t, staying),
    connect(t, staying),
  ]);
  for (const [index, client] of [celery, other].entries()) {
    client.send('BRPOP q 1\n');
    await replica.called(index + 1);
  }
  const order: string[] = [];
  celery.socket.once('data', () => order.push('job'));
  other.socket.once('data', () => order.push('element'));
  pooled.socket.once('end', () => order.push('end'));
  const disconnected = leaving.disconnectClients();
  deliverQuery();
  replica.settle(0, ['q', JOB]);
  replica.settle(1, ['q', 'x']);
  await celery.expect(JOB_REPLY);
  await disconnected;
  assert.deepEqual(order, ['element', 'end', 'job']);
});

it('a server that closes sends the jobs that it has withheld', async (t) => {
  const { replica, staying } = await startPeers(t);
  const celery = await connect(t, staying);
  celery.send('BRPOP q 1\n');
  await replica.called(1);
  t.mock.getter(staying.clusterClients.jobs, 'areDelayed', () => true);
  replica.settle(0, ['q', JOB]);
  await connect(t, staying);
  assert.equal(celery.received, '');
  t.mock.timers.enable({ apis: ['setInterval'] });
  staying.close(() => undefined);
  await celery.expect(JOB_REPLY);
});

it('overlapping delays withhold a job for at most three seconds', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const jobs = new JobDeliveries({ ...REAL_LOOP, nowMs: () => Date.now() });
  const releasedAtMs: number[] = [];
  jobs.delay();
  assert.ok(jobs.withholds('brpop', ['q', JOB], () => releasedAtMs.push(Date.now())));
  for (let second = 0; second < 6; second += 1) {
    t.mock.timers.tick(1_000);
    jobs.delay();
  }
  assert.deepEqual(releasedAtMs, [3_000]);
});

for (const cause of ['a peer has not answered', 'a pop is in flight']) {
  it(`an idle connection stays open while ${cause}`, async (t) => {
    const { replica, leaving, deliverQuery } = await startPeers(t);
    const pooled = await connect(t, leaving);
    const isPopping = cause === 'a pop is in flight';
    if (isPopping) {
      (await connect(t, leaving)).send('BRPOP q 1\n');
      await replica.called(1);
    }
    t.mock.timers.enable({ apis: ['setInterval'] });
    const clock = t.mock.method(performance, 'now', () => 0);
    leaving.close(() => undefined);
    if (isPopping) deliverQuery();
    t.mock.timers.tick(250);
    clock.mock.restore();
    await pooled.ask('PING\n', '+PONG\r\n');
  });
}
