import { connectIoredis, serve } from './driver.mjs';

const client = connectIoredis();

await serve(() => client.incr('counter:ioredis'));
