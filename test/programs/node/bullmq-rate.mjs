/**
 * The BullMQ load of `npm run bench`: `node bullmq-rate.mjs PORT JOBS`. It adds the jobs to a new queue, lets
 * one worker complete them, and prints how many seconds both took.
 */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { Queue, Worker } from 'bullmq';

const JOBS_PER_BULK = 200;
const CONCURRENCY = 100;

const [port, jobs] = process.argv.slice(2).map(Number);
const connection = { host: '127.0.0.1', port };
const name = randomUUID().slice(0, 8);
const queue = new Queue(name, { connection }).on('error', assert.ifError);
await queue.waitUntilReady();

const startedAt = performance.now();
for (let first = 0; first < jobs; first += JOBS_PER_BULK) {
  const length = Math.min(JOBS_PER_BULK, jobs - first);
  await queue.addBulk(
    Array.from({ length }, (_, index) => ({ name: 'job', data: { number: first + index } })),
  );
}
const worker = new Worker(name, async ({ data }) => data.number, { connection, concurrency: CONCURRENCY });
await new Promise((resolve, reject) => {
  let completed = 0;
  worker.on('error', reject);
  worker.on('failed', (_, error) => reject(error));
  worker.on('completed', () => {
    completed += 1;
    if (completed === jobs) resolve();
  });
});
const seconds = (performance.now() - startedAt) / 1000;

assert.equal(await queue.getCompletedCount(), jobs);
await Promise.all([worker.close(), queue.close()]);
console.log(seconds);
