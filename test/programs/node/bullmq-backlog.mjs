/**
 * Works on a long BullMQ queue through a cluster client: `node bullmq-backlog.mjs PORT HASH_TAG JOBS`. It
 * prints `busy` once the queue is full, and replaces each completed job until its input ends. It then checks
 * that every job either ran once or is still waiting, and prints the pauses between completed jobs.
 */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';
import { Cluster } from 'ioredis';

const BULK = 100;
const JOBS_PER_SCRIPT = 1_000;
/** Running a million jobs takes longer than a test may, so the rest of a longer queue is read instead. */
const DRAINED_JOBS_MAX = 10_000;
const REPORTED_PAUSE_MS = 10;

/** Adds copies of the first job, which is many times faster than `addBulk`. A job's data is its ID. */
const COPY_JOBS = `
  local fields = redis.call('HGETALL', KEYS[1] .. '1')
  local last = redis.call('INCRBY', KEYS[1] .. 'id', ARGV[1])
  local ids, data = {}, 2
  while fields[data - 1] ~= 'data' do data = data + 2 end
  for id = last - ARGV[1] + 1, last do
    ids[#ids + 1], fields[data] = id, id
    redis.call('HSET', KEYS[1] .. id, unpack(fields))
  end
  redis.call('LPUSH', KEYS[1] .. 'wait', unpack(ids))`;
const READ_JOBS = `
  local jobs = redis.call('LRANGE', KEYS[1] .. 'wait', ARGV[1], ARGV[2])
  for index, id in ipairs(jobs) do jobs[index] = redis.call('HGET', KEYS[1] .. id, 'data') end
  return jobs`;

const [port, tag, backlog] = process.argv.slice(2);
const connection = new Cluster([{ host: '127.0.0.1', port: Number(port) }]);
const options = { connection, prefix: `{${tag}}` };
const queue = new Queue('backlog', options).on('error', assert.ifError);
const state = { added: 1, completed: 0, completedAtMs: Infinity };
const seen = new Set();
const pauses = [];

function see(number) {
  assert.ok(number >= 1 && number <= state.added, `job ${number} was never added`);
  assert.ok(!seen.has(number), `job ${number} is repeated`);
  seen.add(number);
}

await queue.add('job', state.added);
for (; state.added < Number(backlog); state.added += JOBS_PER_SCRIPT)
  await connection.eval(COPY_JOBS, 1, queue.toKey(''), JOBS_PER_SCRIPT);
assert.equal(await queue.getWaitingCount(), state.added);

const work = async ({ data }) => see(data);
const worker = new Worker('backlog', work, { ...options, concurrency: 100, removeOnComplete: { count: 0 } })
  .on('error', assert.ifError)
  .on('failed', (_, error) => assert.ifError(error))
  .on('completed', () => {
    const nowMs = Date.now();
    if (nowMs - state.completedAtMs >= REPORTED_PAUSE_MS) pauses.push([state.completedAtMs, nowMs]);
    state.completedAtMs = nowMs;
    state.completed += 1;
  });
await worker.waitUntilReady();
process.stdin.resume();
console.log('busy');

while (!process.stdin.readableEnded) {
  if (state.added - state.completed >= Number(backlog)) await pause(20);
  else await queue.addBulk(Array.from({ length: BULK }, () => ({ name: 'job', data: (state.added += 1) })));
}
const enough = state.completed + DRAINED_JOBS_MAX;
while (state.completed < enough && (await queue.getJobCountByTypes('waiting', 'active')) > 0) await pause(20);
await worker.close();

const waiting = await queue.getWaitingCount();
for (let first = 0; first < waiting; first += JOBS_PER_SCRIPT)
  for (const data of await connection.eval(READ_JOBS, 1, queue.toKey(''), first, first + JOBS_PER_SCRIPT - 1))
    see(Number(data));
assert.equal(seen.size, state.added, 'every job has run or is waiting');
const result = JSON.stringify({ completed: state.completed, waiting, pauses });
process.stdout.write(`done ${result}\n`, () => process.exit(0));
