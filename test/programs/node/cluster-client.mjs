/** Each request increments a new key in a command, a transaction and a script. */
import { Cluster } from 'ioredis';
import { address, serve } from './driver.mjs';

const client = new Cluster([address]);
client.defineCommand('increment', { numberOfKeys: 1, lua: "return redis.call('INCR', KEYS[1])" });

await serve(async (number) => {
  const key = `ioredis:${number}`;
  await client.incr(key);
  const [[error]] = await client.multi().incr(key).exec();
  if (error !== null) throw error;
  return await client.increment(key);
});
