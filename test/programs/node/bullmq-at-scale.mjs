/** BullMQ with many jobs and its default settings: `node bullmq-at-scale.mjs CASE JOBS`. */
import assert from 'node:assert/strict';
import { FlowProducer, Queue, Worker } from 'bullmq';
import { Redis } from 'ioredis';

const JOBS_PER_BULK = 1000;
const CONCURRENCY = 100;
const KEPT_JOBS = 100;
const LARGE_JOB = { text: 'x'.repeat(100_000) };
const NO_JOBS = { waiting: 0, active: 0, completed: 0, failed: 0, delayed: 0 };

const connection = { host: '127.0.0.1', port: Number(process.env.REDIS_PORT) };
const redis = new Redis(connection).on('error', assert.ifError);
const queue = new Queue('jobs', { connection }).on('error', assert.ifError);

function numbers(count, first = 0) {
  return Array.from({ length: count }, (_, index) => first + index);
}

async function add(count, opts = {}) {
  for (let first = 0; first < count; first += JOBS_PER_BULK) {
    const bulk = numbers(Math.min(JOBS_PER_BULK, count - first), first);
    await queue.addBulk(bulk.map((number) => ({ name: 'job', data: { number }, opts })));
  }
}

/** Runs a worker until it has completed that many jobs, and returns their results by job ID. */
async function complete(count, processor = async ({ data }) => data.number) {
  const results = new Map();
  const worker = new Worker('jobs', processor, { connection, concurrency: CONCURRENCY });
  await new Promise((resolve, reject) => {
    worker.on('error', reject);
    worker.on('failed', (_, error) => reject(error));
    worker.on('stalled', (id) => reject(new Error(`job ${id} has stalled`)));
    worker.on('completed', ({ id }, result) => {
      if (results.has(id)) reject(new Error(`job ${id} was completed twice`));
      if (results.set(id, result).size === count) resolve();
    });
  });
  await worker.close();
  return results;
}

/** Checks the queue's counts, and that no job has left its hash behind. */
async function assertJobs(counts) {
  assert.deepEqual(await queue.getJobCounts(...Object.keys(NO_JOBS)), { ...NO_JOBS, ...counts });
  const total = Object.values(counts).reduce((sum, count) => sum + count, 0);
  assert.equal((await redis.keys('bull:jobs:[0-9]*')).length, total);
}

/** Adds large jobs until the server refuses one, and returns their number. */
async function fill() {
  for (let count = 0; ; count += 1) {
    try {
      await queue.add('job', LARGE_JOB, { removeOnComplete: true });
    } catch (error) {
      assert.match(error.message, /^OOM /);
      return count;
    }
  }
}

/** Unlike `complete`, this tolerates `OOM`, which the worker's periodic check for stalled jobs may get. */
async function drainFullStore(count, processor) {
  const worker = new Worker('jobs', processor, { connection });
  let completed = 0;
  await new Promise((resolve, reject) => {
    worker.on('error', (error) => error.message.startsWith('OOM ') || reject(error));
    worker.on('failed', (_, error) => reject(error));
    worker.on('completed', () => (completed += 1) === count && resolve());
  });
  await worker.close();
}

const CASES = {
  async drain(count) {
    await add(count);
    await assertJobs({ waiting: count });
    await queue.drain();
    await assertJobs({});
  },

  async obliterate(count) {
    await add(count / 2);
    await add(count / 2, { delay: 3_600_000 });
    await assertJobs({ waiting: count / 2, delayed: count / 2 });
    await queue.obliterate();
    assert.equal(await redis.dbsize(), 0);
  },

  async clean(count) {
    await add(count);
    await complete(count);
    await assertJobs({ completed: count });
    assert.equal(new Set(await queue.clean(0, 0)).size, count);
    await assertJobs({});
  },

  /** The first job with the option removes the whole backlog, in the script that completes it. */
  async removeOnComplete(count) {
    await add(count);
    await complete(count);
    await assertJobs({ completed: count });
    await add(10, { removeOnComplete: KEPT_JOBS });
    await complete(10);
    await assertJobs({ completed: KEPT_JOBS });
  },

  /** The connections of the workers are spread over all replicas. */
  async getWorkers(count) {
    const workers = numbers(count).map(() =>
      new Worker('jobs', async () => {}, { connection }).on('error', assert.ifError),
    );
    await Promise.all(workers.map((worker) => worker.waitUntilReady()));
    const listed = await queue.getWorkers();
    assert.equal(new Set(listed.map(({ id }) => id)).size, count);
    await Promise.all(workers.map((worker) => worker.close()));
  },

  async flow(count) {
    const producer = new FlowProducer({ connection }).on('error', assert.ifError);
    const children = numbers(count).map((number) => ({ name: 'child', queueName: 'jobs', data: { number } }));
    const { job: parent } = await producer.add({ name: 'parent', queueName: 'jobs', children });
    const results = await complete(count + 1, async (job) => {
      if (job.name === 'child') return job.data.number;
      return Object.values(await job.getChildrenValues()).reduce((sum, value) => sum + value, 0);
    });
    assert.equal(results.get(parent.id), (count * (count - 1)) / 2);
    await parent.remove();
    await assertJobs({});
    await producer.close();
  },

  /** The quota leaves room for about that many jobs. Redis counts its own overhead towards `maxmemory`. */
  async 'full store'(count) {
    const info = await redis.info('memory');
    const isRedis = !info.includes('data_quota');
    const overhead = isRedis ? /^used_memory:(\d+)/m.exec(info)[1] : 0;
    await redis.config('SET', 'maxmemory', Number(overhead) + count * LARGE_JOB.text.length);
    try {
      const added = await fill();
      assert(added > count / 2, `only ${added} jobs were added`);
      // A long job renews its lock. Redis refuses that whenever its buffers take it over the limit.
      await drainFullStore(
        added,
        async (job, token) => isRedis || assert.equal(await job.extendLock(token, 30_000), 1),
      );
      await assertJobs({});
      await queue.add('job', LARGE_JOB);
    } finally {
      await redis.config('SET', 'maxmemory', 0);
    }
  },
};

const [name, size] = process.argv.slice(2);
await CASES[name](Number(size));
await queue.close();
redis.disconnect();
