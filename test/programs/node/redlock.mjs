import { setTimeout as work } from 'node:timers/promises';
import Redlock from 'redlock';
import { connectIoredis, logError, serve } from './driver.mjs';

const redlock = new Redlock([connectIoredis()], { retryCount: 100, retryDelay: 50, retryJitter: 20 });

await serve(async () => {
  const lock = await redlock.lock('redlock', 4000);
  const fromMs = Date.now();
  await work(1000);
  const untilMs = Math.min(Date.now(), lock.expiration);
  await lock.unlock().catch(logError);
  return `${fromMs} ${untilMs}`;
});
