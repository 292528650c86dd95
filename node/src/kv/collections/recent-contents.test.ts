import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { RecentContents } from './recent-contents.ts';

test('the cache has the latest contents of a record or none', async () => {
  const ids = [0, 1, 1024, 1025];
  const changes = fc.array(fc.tuple(fc.constantFrom(...ids), fc.constantFrom(undefined, 10, 5000)));
  await fc.assert(
    fc.property(changes, (list) => {
      const recent = new RecentContents();
      const latest = new Map<number, string | undefined>();
      for (const [step, [id, length]] of list.entries()) {
        const contents = length === undefined ? undefined : `${step}`.padEnd(length);
        if (contents === undefined) recent.delete(id);
        else recent.set(id, contents);
        latest.set(id, contents);
        assert.equal(recent.get(id), contents);
        for (const each of ids) assert.ok([undefined, latest.get(each)].includes(recent.get(each) as string));
      }
    }),
  );
});

test('many databases share a bounded cache, and each finds only its own contents', () => {
  for (const length of [10, 5000]) {
    const caches = Array.from({ length: 1000 }, () => new RecentContents());
    for (const [index, cache] of caches.entries()) cache.set(1, `${index}`.padEnd(length));
    for (const [index, cache] of caches.entries()) assert.equal(Number(cache.get(1) ?? index), index);
    assert.ok(caches.filter((cache) => cache.get(1) !== undefined).length < 100);
  }
});
