/**
 * A BullMQ load without an end: `node bullmq-steady.mjs PORT[:PREFIX]...`, with one argument for each queue.
 * Each line of its input sets the number of jobs per second and queue, which may be `Infinity`. It answers
 * with the number of jobs that it has completed so far, and exits at the end of its input.
 */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const QUEUES = process.argv.slice(2);
const CONCURRENCY = Math.ceil(100 / QUEUES.length);
const TICK_MS = 20;
/** The producer waits for the worker, so that the queue stays short. */
const UNFINISHED_MAX = 3 * CONCURRENCY;

let jobsPerSecond = 0;

async function open(argument) {
  const [port, prefix = 'bull'] = argument.split(':');
  const place = { connection: { host: '127.0.0.1', port: Number(port) }, prefix };
  const name = randomUUID().slice(0, 8);
  const load = { queue: new Queue(name, place).on('error', assert.ifError), completed: 0 };
  const options = { ...place, concurrency: CONCURRENCY, removeOnComplete: { count: 1000 } };
  const worker = new Worker(name, async ({ data }) => data.number, options)
    .on('error', assert.ifError)
    .on('failed', (_, error) => assert.ifError(error))
    .on('completed', () => {
      load.completed += 1;
    });
  await worker.waitUntilReady();
  return load;
}

async function produce(load) {
  let [due, added] = [0, 0];
  for (let lastMs = performance.now(); ;) {
    await pause(TICK_MS);
    const nowMs = performance.now();
    due = Math.min(due + (jobsPerSecond * (nowMs - lastMs)) / 1000, load.completed + UNFINISHED_MAX);
    lastMs = nowMs;
    const length = Math.floor(due) - added;
    if (length === 0) continue;
    await load.queue.addBulk(
      Array.from({ length }, (_, index) => ({ name: 'job', data: { number: added + index } })),
    );
    added += length;
  }
}

const loads = await Promise.all(QUEUES.map(open));
createInterface({ input: process.stdin })
  .on('line', (line) => {
    jobsPerSecond = Number(line);
    console.log(loads.reduce((sum, { completed }) => sum + completed, 0));
  })
  .on('close', () => process.exit(0));
await Promise.all(loads.map(produce));
