/** A short hash stays packed even if some of its values are long. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MapReply } from '../../../../lib/redis/reply.ts';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { Caller } from '../../testing/caller.ts';

const LATER_MS = Date.UTC(2100, 0, 1);
const FIELDS = ['a', 'b', 'c', 'd'];

/** The lengths surround the limit of Redis, that of a one-byte prefix, and that of the whole hash. */
const value = fc
  .tuple(fc.constantFrom('x', '\x80', '\xff'), fc.constantFrom(0, 1, 64, 65, 127, 128, 255, 256, 900, 2_049))
  .map(([letter, length]) => letter.repeat(length));
const step = fc.tuple(
  fc.constantFrom('HSET', 'HSET', 'HDEL', 'HPEXPIREAT', 'HPERSIST', 'RESTORE'),
  fc.constantFrom(...FIELDS),
  value,
);

test('a hash holds what a map holds, whatever the lengths of its values and their TTLs', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 25 }), (steps) => {
      const client = new Caller();
      const model = new Map<string, { text: string; expiry: number }>();
      for (const [command, field, text] of steps) {
        const known = model.get(field);
        if (command === 'HSET') {
          client.words(command, 'h', field, text);
          model.set(field, { text, expiry: -1 });
        } else if (command === 'HDEL') {
          client.words(command, 'h', field);
          model.delete(field);
        } else if (known === undefined) continue;
        else if (command === 'RESTORE')
          client.words(command, 'h', '0', client.words('DUMP', 'h') as string, 'REPLACE');
        else {
          known.expiry = command === 'HPERSIST' ? -1 : LATER_MS + text.length;
          client.call(`${command} h ${known.expiry < 0 ? '' : `${known.expiry} `}FIELDS 1 ${field}`);
        }
        assert.deepEqual(
          [
            client.words('HMGET', 'h', ...FIELDS),
            client.words('HPEXPIRETIME', 'h', 'FIELDS', '4', ...FIELDS),
          ],
          [
            FIELDS.map((each) => model.get(each)?.text ?? null),
            FIELDS.map((each) => model.get(each)?.expiry ?? -2),
          ],
        );
        assert.equal(client.call('HLEN h'), model.size);
      }
      client.call('DEL h');
      assert.equal(client.store.quota.usedBytes, 0);
    }),
  );
});

for (const [version, length, isPacked] of [
  [7, 500, true],
  [7, 3_000, false],
  [6, 500, false],
] as const) {
  test(`at version ${version}, a value of ${length} bytes leaves a hash ${isPacked ? 'packed' : 'large'}`, () => {
    const client = new Caller();
    client.store.state.agreedVersion = version;
    const fields = 'hgfedcba'
      .split('')
      .map((name): [string, string] => [name, name.repeat(name === 'e' ? length : 1)]);
    client.words('HSET', 'job', ...fields.flat());

    // Only a packed hash is scanned at once, and keeps the order of its fields.
    const [cursor] = client.call('HSCAN job 0 COUNT 1') as unknown[];
    assert.equal(cursor === '0', isPacked);
    if (isPacked) assert.deepEqual(client.call('HGETALL job'), new MapReply(fields));
    assert.equal(client.call('OBJECT ENCODING job'), 'hashtable');
  });
}
