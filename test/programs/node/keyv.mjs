/** Each request fills a cache, and reads, deletes and clears many entries at once. */
import KeyvRedis from '@keyv/redis';
import { Keyv } from 'keyv';
import { address, serve } from './driver.mjs';

const ENTRIES = 200;

const cache = new Keyv(new KeyvRedis(`redis://${address.host}:${address.port}`));
/** Keyv reports a failed command only with an event, and returns as if the keys were missing. */
const errors = [];
cache.on('error', (error) => errors.push(String(error)));

async function expect(after, keys, valueOf) {
  const values = await cache.getMany(keys);
  const wrong = keys.filter((key, index) => values[index] !== valueOf(key));
  if (wrong.length === 0 && errors.length === 0) return;
  const events = [...new Set(errors.splice(0))].join(', ') || 'none';
  throw new Error(
    `after ${after}, getMany returned ${wrong.length} of ${keys.length} keys wrongly; error events: ${events}`,
  );
}

const absent = () => undefined;

await serve(async (number) => {
  const keys = Array.from({ length: ENTRIES }, (_, index) => `user:${index}`);
  const tagged = keys.map((key) => `{team:${number}}${key}`);
  const stored = (key) => `${key} of request ${number}`;
  await Promise.all([...keys, ...tagged].map((key) => cache.set(key, stored(key))));
  await expect('set', [...keys, ...tagged], stored);

  // deleteMany is a transaction, so with shards its keys need one hash tag.
  await cache.deleteMany(tagged);
  await expect('deleteMany with a hash tag', tagged, absent);
  const half = keys.slice(0, ENTRIES / 2);
  const deleted = await cache.deleteMany(half);
  const isRefused = !deleted.includes(true) && errors.some((error) => error.includes('CROSSSLOT'));
  if (isRefused) errors.length = 0;
  await expect(isRefused ? 'a refused deleteMany' : 'deleteMany', half, isRefused ? stored : absent);

  await cache.clear();
  await expect('clear', keys, absent);
  return `deleteMany across hash slots ${isRefused ? 'is refused' : 'works'}`;
});
