/** What the clients of a server see when its replica starts or shuts down. */
import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { Failure } from '../../../replica/replica-api.ts';
import { eventually } from '../../../../lib/testing/eventually.ts';
import { RawClient } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';
import { ScriptedReplica } from '../testing/scripted-replica.ts';
import type { RespServer } from '../../redis-port/server.ts';

const NOT_DONE = new Failure('notDone', 'no leader is known');

interface Scene {
  readonly replica: ScriptedReplica;
  readonly server: RespServer;
  readonly client: RawClient;
  readonly close: () => Promise<void>;
}

async function start(t: TestContext, requests: string, calls: number): Promise<Scene> {
  const replica = new ScriptedReplica();
  const server = await runServer(t, replica);
  const client = await RawClient.open(server.port);
  t.after(() => client.close());
  client.send(requests);
  await replica.called(calls);
  return { replica, server, client, close: () => new Promise((resolve) => server.close(resolve)) };
}

async function rest(client: RawClient): Promise<string> {
  await client.expectClosed();
  return client.received;
}

describe('a server that closes', { concurrency: true }, () => {
  it('answers the requests before a blocked one, and executes none after it', async (t) => {
    const { replica, client, close } = await start(t, 'INCR a\nBLPOP l 0\nINCR b\n', 2);
    const closed = close();
    replica.settle(0, 1);
    replica.calls[1]?.block();
    assert.equal(await rest(client), ':1\r\n');
    assert.equal(replica.calls.length, 2);
    await closed;
  });

  it('delivers an element that is being taken', async (t) => {
    const { replica, client, close } = await start(t, 'BLPOP l 0\n', 1);
    replica.calls[0]?.block(() => true);
    const closed = close();
    replica.settle(0, ['l', 'x']);
    assert.equal(await rest(client), '*2\r\n$1\r\nl\r\n$1\r\nx\r\n');
    await closed;
  });

  it('does not execute a paused request', async (t) => {
    const { replica, server, client, close } = await start(t, 'CLIENT PAUSE 600000 WRITE\nINCR a\n', 0);
    await eventually('the client is paused', () => server.statistics.blockedClients === 1);
    await close();
    assert.equal(await rest(client), '+OK\r\n');
    assert.equal(replica.calls.length, 0);
  });

  it('sends a refusal only if a later request may have been executed', async (t) => {
    const { replica, client, close } = await start(t, 'INCR a\nINCR b\nINCR c\nPING\n', 3);
    const closed = close();
    replica.settle(0, NOT_DONE);
    replica.settle(1, new Failure('unknown', 'timed out'));
    replica.settle(2, NOT_DONE);
    assert.match(await rest(client), /^-CLUSTERDOWN .*\r\n-UNKNOWNOUTCOME .*\r\n$/);
    await closed;
  });

  it('does not need the client to close its side', async (t) => {
    const { server, client } = await start(t, 'PING\n', 0);
    await client.expect('+PONG\r\n');
    client.socket.allowHalfOpen = true;
    await new Promise<void>((resolve) => server.close(resolve, () => () => undefined));
  });
});

it('a server that closes lets a busy worker finish its job, and gives it no further one', async (t) => {
  // Without sweeps, only the pop can end the connection.
  t.mock.timers.enable({ apis: ['setInterval'] });
  const { replica, client, close } = await start(t, 'BLMOVE l taken LEFT RIGHT 0\n', 1);
  const closed = close();
  replica.settle(0, 'x');
  await client.expect('$1\r\nx\r\n');
  await client.ask('MULTI\nBLPOP l 0\nDISCARD\n', '+OK\r\n+QUEUED\r\n+OK\r\n');
  client.send('LREM taken 1 x\nBLMOVE l taken LEFT RIGHT 0\n');
  await replica.called(2);
  replica.settle(1, 1);
  assert.equal(await rest(client), ':1\r\n');
  assert.equal(replica.calls.length, 2);
  await closed;
});

it('a server holds requests for data until its replica has started', async (t) => {
  const replica = new ScriptedReplica();
  const listeners: (() => void)[] = [];
  const server = await runServer(t, replica, {
    availability: {
      isStarting: true,
      onStarted: (listener) => listeners.push(listener),
      onCutOff: () => undefined,
    },
  });
  const client = await RawClient.open(server.port);
  await client.ask('PING\nINCR a\n', '+PONG\r\n');
  const gone = await RawClient.open(server.port);
  gone.socket.end('BLPOP l 0\n');
  await gone.expectClosed();
  assert.equal(replica.calls.length, 0);
  for (const listener of listeners) listener();
  assert.deepEqual(await replica.called(1), ['write a']);
});
