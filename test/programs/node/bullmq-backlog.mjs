/**
 * Works on a long BullMQ queue through a cluster client: `node bullmq-backlog.mjs PORT HASH_TAG JOBS`. It
 * prints `busy` once the queue is full, and replaces each completed job until its input ends. It then drains
 * the queue, checks that every job ran once, and prints the longest time between two jobs while it was busy.
 */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';
import { Cluster } from 'ioredis';

const BULK = 500;

const [port, tag, backlog] = process.argv.slice(2);
const connection = new Cluster([{ host: '127.0.0.1', port: Number(port) }]);
const options = { connection, prefix: `{${tag}}` };
const queue = new Queue('backlog', options).on('error', assert.ifError);
const runs = [];
const state = { isBusy: true, completed: 0, completedAtMs: undefined, pauseMsMax: 0 };

async function refill() {
  while (state.isBusy && runs.length - state.completed < Number(backlog)) {
    const numbers = Array.from({ length: BULK }, () => runs.push(0) - 1);
    await queue.addBulk(numbers.map((number) => ({ name: 'job', data: { number } })));
  }
}

await refill();
const work = async ({ data }) => void (runs[data.number] += 1);
const worker = new Worker('backlog', work, { ...options, concurrency: 100, removeOnComplete: { count: 0 } })
  .on('error', assert.ifError)
  .on('failed', (_, error) => assert.ifError(error))
  .on('completed', () => {
    const nowMs = performance.now();
    if (state.isBusy) state.pauseMsMax = Math.max(state.pauseMsMax, nowMs - (state.completedAtMs ?? nowMs));
    state.completedAtMs = nowMs;
    state.completed += 1;
    if (process.stdin.readableEnded) state.isBusy = false;
  });
await worker.waitUntilReady();
process.stdin.resume();
console.log('busy');

while (state.isBusy || (await queue.getJobCountByTypes('waiting', 'active')) > 0) {
  await refill();
  await pause(20);
}
assert.deepEqual(new Set(runs), new Set([1]), 'every job has run once');
console.log(`done: ${runs.length} jobs, with a longest pause of ${Math.round(state.pauseMsMax)} ms`);
process.exit(0);
