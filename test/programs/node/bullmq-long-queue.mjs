/**
 * The BullMQ of test/memory/job-queues.test.ts: `node bullmq-long-queue.mjs client|worker`. For each line of
 * input, the client adds the jobs below that number.
 */
import { Queue, Worker } from 'bullmq';
import { address as connection, done, serve } from './driver.mjs';

const PAYLOAD_BYTES = 2 * 1024;
/** With the default of one job at a time, the test would mostly wait for round trips. */
const CONCURRENCY = 50;

const payloadOf = (number) => ''.padEnd(PAYLOAD_BYTES, `${number} `);
const fail = (error) => console.log(`@failed ${String(error)}`);

async function work({ data: { number, payload } }) {
  if (payload === payloadOf(number)) done(number);
  else fail(`job ${number} is damaged`);
}

if (process.argv[2] === 'worker') {
  new Worker('jobs', work, { connection, concurrency: CONCURRENCY }).on('error', fail);
} else {
  // By default, BullMQ keeps completed jobs, and so their space would never return.
  const queue = new Queue('jobs', { connection, defaultJobOptions: { removeOnComplete: true } });
  queue.on('error', fail);
  let added = 0;
  await serve(async (end) => {
    const numbers = Array.from({ length: end - added }, (_, index) => added + index);
    await queue.addBulk(
      numbers.map((number) => ({ name: 'job', data: { number, payload: payloadOf(number) } })),
    );
    added = end;
  });
}
