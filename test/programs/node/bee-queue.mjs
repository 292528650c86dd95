import Queue from 'bee-queue';
import { address, done, logError, serve } from './driver.mjs';

const queue = new Queue('jobs', { redis: address }).on('error', logError);
queue.process(async (job) => done(job.data.number));
queue.checkStalledJobs(5000, (error) => error && logError(error));

await serve(async (number) => {
  await queue.createJob({ number }).setId(`job-${number}`).save();
});
