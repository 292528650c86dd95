import { RateLimiterRedis, RateLimiterRes } from 'rate-limiter-flexible';
import { connectIoredis, serve } from './driver.mjs';

const limiter = new RateLimiterRedis({ storeClient: connectIoredis(), points: 20, duration: 3600 });

await serve(async (number) => {
  const user = Math.floor(number / 30);
  try {
    await limiter.consume(user);
    return `${user} 1`;
  } catch (error) {
    if (error instanceof RateLimiterRes) return `${user} 0`;
    throw error;
  }
});
