/** Bull with many jobs and its default settings: `node bull-at-scale.mjs clean JOBS`. */
import assert from 'node:assert/strict';
import Queue from 'bull';

const JOBS_PER_BULK = 1000;

const [name, size] = process.argv.slice(2);
assert.equal(name, 'clean');
const count = Number(size);
const queue = new Queue('jobs', { redis: { host: '127.0.0.1', port: Number(process.env.REDIS_PORT) } });
queue.on('error', assert.ifError);

for (let first = 0; first < count; first += JOBS_PER_BULK) {
  const length = Math.min(JOBS_PER_BULK, count - first);
  await queue.addBulk(Array.from({ length }, (_, index) => ({ data: { number: first + index } })));
}
assert.equal(await queue.getWaitingCount(), count);
// One script removes all jobs that are older than the call.
assert.equal(new Set(await queue.clean(-1000, 'wait')).size, count);
assert.equal(await queue.getWaitingCount(), 0);
assert.deepEqual(await queue.client.keys('bull:jobs:[0-9]*'), []);
await queue.close();
