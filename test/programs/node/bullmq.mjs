import { Queue, Worker } from 'bullmq';
import { address as connection, done, logError, serve } from './driver.mjs';

async function work({ data: { number }, attemptsMade }) {
  if (number % 7 === 3 && attemptsMade === 0) throw new Error('this job needs a second attempt');
  done(number);
}

const recovery = { lockDuration: 10_000, stalledInterval: 5000, maxStalledCount: 10 };
new Worker('jobs', work, { connection, ...recovery }).on('error', logError);
const queue = new Queue('jobs', { connection }).on('error', logError);

await serve(async (number) => {
  const delay = number % 5 === 1 ? 300 : 0;
  await queue.add('job', { number }, { jobId: `job-${number}`, attempts: 5, priority: number % 3, delay });
});
