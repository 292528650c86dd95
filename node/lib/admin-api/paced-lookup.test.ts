import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pacedLookup } from './paced-lookup.ts';

test('constant retries cause few lookups, and get no answer that is older than 5 s', async () => {
  let nowMs = 0;
  const lookup = pacedLookup(
    (_host, _options, done) => done(new Error(String(nowMs)), ''),
    () => nowMs,
  );
  const answeredAtMs = (): Promise<number> =>
    new Promise((resolve) => lookup('kv-0', {}, (error) => resolve(Number(error?.message))));
  const lookups = new Set<number>();
  for (; nowMs < 60_000; nowMs += 50) {
    const atMs = await answeredAtMs();
    assert.ok(nowMs - atMs <= 5_000);
    lookups.add(atMs);
  }
  assert.ok(lookups.size < 30, `${lookups.size} lookups`);
  for (nowMs of [80_000, 80_050]) assert.equal(await answeredAtMs(), nowMs);
});
