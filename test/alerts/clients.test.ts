/** Alerts about writes with an unknown outcome, clients that hit a limit, and watchers that fall behind. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { prometheusMissing } from './testing/real-prometheus.ts';
import { watchedCluster } from './testing/watched-cluster.ts';

const skip = prometheusMissing();
const MIB = 1024 * 1024;
const WATCHERS = 6;
/** More than can be buffered for one watcher: 8 MiB in the replica, plus the kernel's socket buffers. */
const WATCHED_BYTES = 48 * MIB;
const VALUE_BYTES = 64 * 1024;
/** Together, these bodies exceed the limit of 256 MiB for incomplete requests. */
const UNFINISHED_BODIES = 300;
const BODY_BYTES = MIB;

test('a leader that is left alone with writes in flight', { skip }, async (t) => {
  const { cluster, prometheus } = await watchedCluster(t);
  const leader = await cluster.leader();
  const connection = await RespConnection.open(cluster.address(leader).redisPort);
  assert.equal(await connection.ask('SET', 'before', '1'), '+OK\r\n');
  const others = cluster.indexes.filter((index) => index !== leader);
  for (const index of others) cluster.signal(index, 'SIGSTOP');
  assert.match((await connection.ask('SET', 'during', '1')) ?? '', /^-UNKNOWNOUTCOME /);
  connection.close();
  await prometheus.fires('PaxosKVUnknownOutcomes');
  for (const index of others) cluster.signal(index, 'SIGCONT');
  await prometheus.resolves('PaxosKVUnknownOutcomes');
});

test('requests that never end, and watchers that do not read', { skip }, async (t) => {
  const { cluster, prometheus } = await watchedCluster(t, 1);
  const { httpPort, redisPort } = cluster.address(0);
  const sockets: Socket[] = [];
  const begin = async (text: string): Promise<Socket> => {
    const socket = connect({ port: httpPort, host: '127.0.0.1' });
    // The replica is expected to close the connection.
    socket.on('error', () => undefined);
    sockets.push(socket);
    await once(socket, 'connect');
    socket.write(text);
    return socket;
  };
  const cut = await prometheus.firesDuring(async () => {
    for (let index = 0; index < UNFINISHED_BODIES; index += 1) {
      // A larger body, or one of known length, would wait for memory instead of being refused.
      const socket = await begin(
        `PUT /v1/kv/k${index} HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n${BODY_BYTES.toString(16)}\r\n`,
      );
      socket.write(Buffer.alloc(BODY_BYTES));
    }
  }, 'PaxosKVClientsCut');
  assert.equal(cut.labels['reason'], 'http-bodies');
  for (const socket of sockets.splice(0)) socket.destroy();

  for (let index = 0; index < WATCHERS; index += 1) {
    await eventually('a watch begins', async () => {
      const socket = await begin(
        'GET /v1/watch?prefix=w HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\n\r\n',
      );
      const [answer] = (await once(socket, 'data')) as [Buffer];
      socket.pause();
      return answer.includes('event: created');
    });
  }
  const writer = await RespConnection.open(redisPort);
  await prometheus.firesDuring(async () => {
    for (let sent = 0; sent < WATCHED_BYTES; sent += VALUE_BYTES) {
      assert.equal(await writer.ask('SET', 'w', 'x'.repeat(VALUE_BYTES)), '+OK\r\n');
    }
  }, 'PaxosKVSlowWatchers');
  writer.close();
  for (const socket of sockets) socket.destroy();
  await prometheus.resolves('PaxosKVClientsCut', 'PaxosKVSlowWatchers');
});
