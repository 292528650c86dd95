import { subscribe } from 'node:diagnostics_channel';
import { Queue, Worker } from 'bullmq';
import { done, logError, serve } from './driver.mjs';

const connection = { url: process.env.REDIS_URL };
const payload = 'x'.repeat(Number(process.env.PAYLOAD_BYTES));

subscribe('net.client.socket', ({ socket }) => socket.once('close', () => console.log('@closed')));

// With two shards, each has two of these queues.
const queues = ['{a}', '{b}', '{c}', '{d}'].map((name) => {
  new Worker(name, async ({ data }) => done(data.number), { connection }).on('error', logError);
  return new Queue(name, { connection }).on('error', logError);
});

await serve(async (number) => {
  const options = { removeOnComplete: true, delay: number % 11 === 1 ? 1_000 : 0 };
  await queues[number % queues.length].add('job', { number, payload }, options);
});
