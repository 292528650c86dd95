import { Queue, Worker } from 'bullmq';
import { address as connection, done, logError, serve } from './driver.mjs';

new Worker('jobs', async ({ data }) => done(data.number), { connection })
  .on('error', logError)
  .on('stalled', (id) => logError(`job ${id} has stalled`));
const queue = new Queue('jobs', { connection }).on('error', logError);

await serve(async (number) => {
  await queue.add('job', { number });
});
