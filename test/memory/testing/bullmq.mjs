/** `node bullmq.mjs fill|drain PORT`, in a directory where BullMQ is installed. */
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import path from 'node:path';

const { Queue, Worker } = createRequire(path.resolve('package.json'))('bullmq');

const JOB = { text: 'x'.repeat(100_000) };
/** Far more than the quota holds. */
const JOBS_MAX = 1000;

const [action, port] = process.argv.slice(2);
const connection = { host: '127.0.0.1', port: Number(port) };

async function fill() {
  const queue = new Queue('jobs', { connection }).on('error', assert.ifError);
  await assert.rejects(async () => {
    for (let count = 0; count < JOBS_MAX; count += 1) await queue.add('job', JOB, { removeOnComplete: true });
  }, /OOM /);
  await queue.close();
}

async function renewLock(job, token) {
  assert.equal(await job.extendLock(token, 30_000), 1);
}

async function drain() {
  const worker = new Worker('jobs', renewLock, { connection });
  await new Promise((resolve, reject) => {
    // As in Redis, the periodic check for stalled jobs is refused while the store is full.
    worker.on('error', (error) => error.message.startsWith('OOM ') || reject(error));
    worker.on('failed', (_, error) => reject(error));
    worker.on('drained', resolve);
  });
  await worker.close();
  const queue = new Queue('jobs', { connection }).on('error', assert.ifError);
  assert.equal(await queue.getJobCountByTypes('waiting', 'active', 'failed', 'delayed'), 0);
  await queue.close();
}

await (action === 'fill' ? fill() : drain());
