/**
 * Two Socket.IO servers have a client each, and each client is in half of the rooms. A request broadcasts to
 * every room from the other server, and lists the clients: socket-io-rooms.mjs classic|sharded|cluster.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { createAdapter, createShardedAdapter } from '@socket.io/redis-adapter';
import { Cluster } from 'ioredis';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';
import { address, connectIoredis, listen, logError, serve } from './driver.mjs';

const ROOMS = 300;
/** Only a failing request reaches this timeout. */
const WAIT_MS_MAX = 30_000;

const mode = process.argv[2];
const [adapterOf, connect] = {
  classic: [createAdapter, connectIoredis],
  sharded: [createShardedAdapter, connectIoredis],
  cluster: [createAdapter, () => new Cluster([address]).on('error', logError)],
}[mode];
const rooms = Array.from({ length: ROOMS }, (_, index) => `room:${index}`);
/** The number of broadcasts that have arrived in each room. */
const arrived = new Map(rooms.map((room) => [room, 0]));
const problems = new Set();
// The adapters do not handle a command that fails.
process.on('unhandledRejection', (error) =>
  problems.add(`a command of the adapter failed: ${String(error)}`),
);

function receive(room, number) {
  const expected = arrived.get(room);
  if (number !== expected) problems.add(`${room} got broadcast ${number} instead of ${expected}`);
  arrived.set(room, number + 1);
}

async function waitUntil(isDone, describe) {
  const endMs = performance.now() + WAIT_MS_MAX;
  for (;;) {
    if (problems.size > 0) throw new Error([...problems].slice(0, 5).join('; '));
    if (await isDone()) return;
    if (performance.now() > endMs) throw new Error(`after ${WAIT_MS_MAX} ms, ${describe()}`);
    await pause(20);
  }
}

async function startServer(half) {
  const subscriber = connect();
  // Each mode has its own namespace, because the adapters use the same prefix for their channels.
  const server = new Server(createServer(), { adapter: adapterOf(connect(), subscriber) }).of(`/${mode}`);
  server.on('connection', (socket) => socket.join(rooms.filter((_, index) => index % 2 === half)));
  const client = io(`${await listen(server.server.httpServer)}/${mode}`, { transports: ['websocket'] });
  await once(client.on('news', receive), 'connect');
  await subscriber.ping();
  return server;
}

const servers = [await startServer(0), await startServer(1)];

await serve(async (number) => {
  // A cluster client subscribes on a connection of its own, which the PING above does not wait for.
  if (number === 0) {
    const isSubscribed = async () => (await servers[0].adapter.serverCount()) >= servers.length;
    await waitUntil(isSubscribed, () => 'the adapter does not count both servers');
  }
  for (const [index, room] of rooms.entries()) servers[1 - (index % 2)].to(room).emit('news', room, number);
  const waiting = () => rooms.filter((room) => arrived.get(room) <= number);
  await waitUntil(
    () => waiting().length === 0,
    () => `broadcast ${number} is missing in ${waiting().length} of ${ROOMS} rooms, such as ${waiting()[0]}`,
  );
  const server = servers[number % 2];
  const found = await server.fetchSockets().then(({ length }) => length, String);
  if (found !== servers.length) {
    const counted = await server.adapter.serverCount();
    throw new Error(
      `fetchSockets() gave "${found}" instead of 2 clients; the adapter now counts ${counted} of 2 servers`,
    );
  }
});
