/**
 * A BullMQ load without an end: `node bullmq-steady.mjs PORT`. Each line of its input sets the number of jobs
 * per second, which may be `Infinity`. It answers with the number of jobs that it has completed so far, and
 * exits at the end of its input.
 */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const CONCURRENCY = 100;
const TICK_MS = 20;
/** The producer waits for the worker, so that the queue stays short. */
const UNFINISHED_MAX = 300;

const connection = { host: '127.0.0.1', port: Number(process.argv[2]) };
const name = randomUUID().slice(0, 8);
const queue = new Queue(name, { connection }).on('error', assert.ifError);
let [jobsPerSecond, due, added, completed] = [0, 0, 0, 0];
const options = { connection, concurrency: CONCURRENCY, removeOnComplete: { count: 1000 } };
const worker = new Worker(name, async ({ data }) => data.number, options)
  .on('error', assert.ifError)
  .on('failed', (_, error) => assert.ifError(error))
  .on('completed', () => {
    completed += 1;
  });
await worker.waitUntilReady();

createInterface({ input: process.stdin })
  .on('line', (line) => {
    jobsPerSecond = Number(line);
    console.log(completed);
  })
  .on('close', () => process.exit(0));

for (let lastMs = performance.now(); ;) {
  await pause(TICK_MS);
  const nowMs = performance.now();
  due = Math.min(due + (jobsPerSecond * (nowMs - lastMs)) / 1000, completed + UNFINISHED_MAX);
  lastMs = nowMs;
  const length = Math.floor(due) - added;
  if (length === 0) continue;
  await queue.addBulk(
    Array.from({ length }, (_, index) => ({ name: 'job', data: { number: added + index } })),
  );
  added += length;
}
