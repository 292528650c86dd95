/** The requests of Celery and RQ wait for a quorum, and the requests of other clients fail as before. */
import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { NO_LEADER, NO_QUORUM } from '../../../replica/quorum-failures.ts';
import { Failure } from '../../../replica/replica-api.ts';
import { RawClient } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';
import { ScriptedReplica } from '../testing/scripted-replica.ts';

const REFUSED = new Failure('notDone', NO_LEADER);
const EVENT = `PUBLISH /0.celeryev/worker.heartbeat '{"delivery_tag":"1"}'`;

async function connect(t: TestContext): Promise<{ replica: ScriptedReplica; client: RawClient }> {
  const replica = new ScriptedReplica();
  const client = await RawClient.open((await runServer(t, replica)).port);
  t.after(() => client.close());
  return { replica, client };
}

for (const request of [
  'ZREM unacked_index 1',
  'ZREVRANGEBYSCORE shop:unacked_index 5 0',
  'LLEN "celery\\x06\\x163"',
  'DEL celery-task-meta-1',
  EVENT,
  'HSET rq:worker:1 state idle',
  'LMOVE rq:queue:default rq:queue:default:intermediate LEFT RIGHT',
  'HGETALL rq:job:1',
]) {
  it(`${request} is sent again until it is executed, and then the next request follows`, async (t) => {
    const { replica, client } = await connect(t);
    client.send(`${request}\n`);
    await replica.called(1);
    replica.settle(0, REFUSED);
    client.send('INCR other\n');
    await replica.called(2);
    replica.settle(1, REFUSED);
    const [first, ...others] = await replica.called(3);
    assert.deepEqual(others, [first, first]);
    replica.settle(2, 1);
    await replica.called(4);
    replica.settle(3, 2);
    await client.ask('', ':1\r\n:2\r\n');
  });
}

for (const request of ['ZADD unacked_index 1 1', EVENT]) {
  it(`${request} ends its connection instead of reporting an unknown outcome`, async (t) => {
    const { replica, client } = await connect(t);
    client.send(`${request}\n`);
    await replica.called(1);
    replica.settle(0, new Failure('unknown', NO_QUORUM));
    await client.expectClosed();
    assert.equal(client.received, '');
  });
}

for (const request of [
  'HSET alert status unacked',
  'GET alerts:unacked',
  'GET rq:17',
  'SET image "\\x89\\x06\\x161"',
]) {
  it(`${request} belongs to another program, and fails`, async (t) => {
    const { replica, client } = await connect(t);
    client.send(`${request}\n`);
    await replica.called(1);
    replica.settle(0, REFUSED);
    await client.expectMatch(/^-CLUSTERDOWN no leader/);
  });
}

it('a transaction that enqueues a job of RQ waits only if it is that of a worker', async (t) => {
  const { replica, client } = await connect(t);
  client.send('MULTI\nHSET rq:job:1 status queued\nRPUSH rq:queue:default 1\nEXEC\n');
  await replica.called(1);
  replica.settle(0, REFUSED);
  await client.expectMatch(/QUEUED\r\n-CLUSTERDOWN no leader.*\r\n$/);
  client.send('MULTI\nHINCRBY rq:worker:1 successful_job_count 1\nRPUSH rq:queue:default 2\nEXEC\n');
  await replica.called(2);
  replica.settle(1, REFUSED);
  const [, first, second] = await replica.called(3);
  assert.equal(second, first);
});

it('a request fails if a later one of its client may already have been executed', async (t) => {
  const { replica, client } = await connect(t);
  client.send('ZREM unacked_index 1\nINCR other\n');
  await replica.called(2);
  replica.settle(1, 1);
  replica.settle(0, REFUSED);
  await client.expectMatch(/^-CLUSTERDOWN no leader/);
});
