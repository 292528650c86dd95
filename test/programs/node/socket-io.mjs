import { once } from 'node:events';
import { createServer } from 'node:http';
import { createAdapter } from '@socket.io/redis-adapter';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';
import { connectIoredis, done, listen, logError, serve } from './driver.mjs';

// The adapter does not handle a PUBLISH that fails.
process.on('unhandledRejection', logError);

async function startServer() {
  const [publisher, subscriber] = [connectIoredis(), connectIoredis()];
  const server = new Server(createServer(), { adapter: createAdapter(publisher, subscriber) });
  await subscriber.ping();
  return server;
}

// A message is sent at one server, to the room of a client of the other.
const [sender, receiver] = [await startServer(), await startServer()];
receiver.on('connection', (socket) => socket.join('room'));
const client = io(await listen(receiver.httpServer), { transports: ['websocket'] }).on('news', done);
await once(client, 'connect');

await serve(async (number) => {
  sender.to('room').emit('news', number);
  // The adapter counts the servers with PUBSUB NUMSUB, and waits for a response from each.
  if ((await sender.in('room').fetchSockets()).length === 0)
    throw new Error('the other server is not subscribed');
});
