/** Properties of collections of every type, both small and large. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { OUT_OF_MEMORY } from '../error-replies.ts';
import { elementsOf, type ReplyPart } from '../keyspace/lazy-reply.ts';
import { Caller } from '../testing/caller.ts';

/** For each type, the commands that add the element `#` to the key `$`, remove it, and read all elements. */
const TYPES = {
  hash: { add: 'HSET $ # v', remove: 'HDEL $ #', read: 'HKEYS $' },
  set: { add: 'SADD $ #', remove: 'SREM $ #', read: 'SMEMBERS $' },
  list: { add: 'RPUSH $ #', remove: 'LREM $ 1 #', read: 'LRANGE $ 0 -1' },
  'sorted set': { add: 'ZADD $ # #', remove: 'ZREM $ #', read: 'ZRANGE $ 0 -1' },
  stream: { add: 'XADD $ # f v', remove: 'XDEL $ #', read: 'XRANGE $ - +' },
};

const step = fc.record({
  kind: fc.constantFrom('add', 'add', 'remove', 'COPY', 'RESTORE', 'DEL'),
  keys: fc.constantFrom(['a', 'b'], ['b', 'a']),
  count: fc.oneof(fc.integer({ min: 1, max: 5 }), fc.integer({ min: 1, max: 600 })),
});

function line(template: string, key: string, element = 1): string {
  return template.replace('$', key).replaceAll('#', String(element));
}

for (const [type, { add, remove, read }] of Object.entries(TYPES)) {
  describe(`a ${type}`, () => {
    it('holds what an array holds after the same changes and copies, and gives back all its bytes', async () => {
      await fc.assert(
        fc.property(fc.array(step, { maxLength: 12 }), (steps) => {
          const client = new Caller();
          const twin = { a: [] as number[], b: [] as number[] };
          let newest = 0;
          for (const {
            kind,
            keys: [key, other],
            count,
          } of steps) {
            if (kind === 'add') {
              for (let index = 0; index < count; index += 1) {
                newest += 1;
                twin[key].push(newest);
                client.call(line(add, key, newest));
              }
            } else if (kind === 'remove') {
              for (const element of twin[key].splice(count % 7, count))
                assert.equal(client.call(line(remove, key, element)), 1);
            } else if (kind === 'DEL') {
              twin[key] = [];
              client.words('DEL', key);
            } else if (twin[key].length > 0) {
              twin[other] = [...twin[key]];
              if (kind === 'COPY') client.words('COPY', key, other, 'REPLACE');
              else client.words('RESTORE', other, '0', client.words('DUMP', key) as string, 'REPLACE');
            }
            client.store.reclaimer.reclaim();
            for (const each of [key, other]) {
              const found = elementsOf(client.call(line(read, each)) as ReplyPart).map((element) =>
                Number.parseInt([element].flat()[0] as string, 10),
              );
              assert.deepEqual(
                type === 'hash' || type === 'set' ? found.toSorted((left, right) => left - right) : found,
                twin[each],
              );
            }
          }
          client.call('DEL a b');
          assert.equal(client.store.quota.usedBytes, 0);
        }),
        { numRuns: 25 },
      );
    });

    it('grows up to the quota, and again when elements are removed', () => {
      const client = new Caller();
      client.store.state.growth = { quotaBytes: 10_000, diskFull: false };
      let added = 0;
      while (added < 2_000 && client.call(line(add, 'a', added + 1)) !== OUT_OF_MEMORY) added += 1;
      assert.ok(added > 200 && added < 2_000);
      assert.equal(client.words('RESTORE', 'b', '0', client.call('DUMP a') as string), OUT_OF_MEMORY);
      assert.equal(client.call(line(remove, 'a', added)), 1);
      assert.notEqual(client.call(line(add, 'a', added + 1)), OUT_OF_MEMORY);
    });
  });
}
