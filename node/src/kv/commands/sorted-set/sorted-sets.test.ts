import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { NULL_ARRAY, PairsReply, Double } from '../../../../lib/redis/reply.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { Caller } from '../../testing/caller.ts';

/** Members with their scores, flat. */
function pairs(reply: Reply): unknown[] {
  assert.ok(reply instanceof PairsReply);
  return reply.entries.flatMap(([member, score]) => [member, (score as Double).value]);
}

function fill(client: Caller, key: string, length: number): void {
  for (let first = 0; first < length; first += 1_000) {
    const words: string[] = [];
    for (let index = first; index < Math.min(first + 1_000, length); index += 1)
      words.push(String(index), `m${index}`);
    client.words('ZADD', key, ...words);
  }
}

describe('sorted sets', () => {
  it('order members by score, and by their bytes where scores are equal', () => {
    const client = new Caller();
    client.call('ZADD z 1 b 1 a -inf first inf last 0 zero -0.5 half 1 \xff');
    assert.deepEqual(client.call('ZRANGE z 0 -1'), ['first', 'half', 'zero', 'a', 'b', '\xff', 'last']);
    assert.deepEqual(pairs(client.call('ZRANGE z 0 1 WITHSCORES')), [
      'first',
      Number.NEGATIVE_INFINITY,
      'half',
      -0.5,
    ]);
  });

  it('take minus zero for zero', () => {
    const client = new Caller();
    client.call('ZADD z -0 b 0 a');
    assert.deepEqual(client.call('ZRANGE z 0 -1'), ['a', 'b']);
    assert.equal(client.call('ZADD z CH 0 b'), 0);
    assert.ok(Object.is((client.call('ZSCORE z b') as Double).value, 0));
  });

  it('are the same whatever their size: a naive twin agrees on ranks, ranges and scores', async () => {
    const change = fc.record({
      member: fc.integer({ min: 0, max: 400 }),
      score: fc.oneof(fc.integer({ min: -3, max: 3 }), fc.double({ noNaN: true })),
      isRemoved: fc.boolean(),
    });
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 600, size: 'max' }), (changes) => {
        const client = new Caller();
        const twin = new Map<string, number>();
        for (const { member, score, isRemoved } of changes) {
          const name = `m${member}`;
          if (isRemoved && twin.has(name)) {
            assert.equal(client.words('ZREM', 'z', name), 1);
            twin.delete(name);
          } else {
            client.words('ZADD', 'z', String(score), name);
            twin.set(name, score + 0);
          }
        }
        const expected = [...twin].toSorted(
          ([left, low], [right, high]) => (low === high ? 0 : low < high ? -1 : 1) || (left < right ? -1 : 1),
        );
        assert.deepEqual(pairs(client.call('ZRANGE z 0 -1 WITHSCORES')), expected.flat());
        for (const [rank, [member, score]] of expected.entries()) {
          assert.equal(client.words('ZRANK', 'z', member), rank);
          assert.deepEqual(client.words('ZREVRANK', 'z', member, 'WITHSCORE'), [
            expected.length - 1 - rank,
            new Double(score),
          ]);
        }
        const from1 = expected.filter(([, score]) => score >= 1 && score < 3).map(([member]) => member);
        assert.deepEqual(client.call('ZRANGEBYSCORE z 1 (3'), from1);
        assert.equal(client.call('ZCOUNT z 1 (3'), from1.length);
        client.call('DEL z');
        assert.equal(client.store.quota.usedBytes, 0);
      }),
      { numRuns: 10 },
    );
  });

  it('are the same whether members come in one command or one after the other', async () => {
    const entries = fc.array(fc.tuple(fc.integer({ min: -9, max: 9 }), fc.integer({ min: 0, max: 300 })), {
      minLength: 1,
      maxLength: 500,
      size: 'max',
    });
    const option = fc.constantFrom('NX', 'XX', 'GT', 'LT', 'CH');
    await fc.assert(
      fc.property(entries, entries, option, (first, second, word) => {
        const [together, single] = [new Caller(), new Caller()];
        for (const [options, added] of [
          [['CH'], first],
          [[word, 'CH'], second],
        ] as const) {
          const words = added.map(([score, member]) => [String(score), `m${member}`]);
          const count = together.words('ZADD', 'z', ...options, ...words.flat());
          const counts = words.map((pair) => single.words('ZADD', 'z', ...options, ...pair) as number);
          assert.equal(
            count,
            counts.reduce((total, each) => total + each, 0),
          );
        }
        for (const question of ['ZRANGE z 0 -1 WITHSCORES', 'ZMSCORE z m1 m2 m3', 'OBJECT ENCODING z'])
          assert.deepEqual(together.call(question), single.call(question));
        assert.equal(together.store.quota.usedBytes, single.store.quota.usedBytes);
      }),
      { numRuns: 20 },
    );
  });

  it('lose a range at either end, and nothing is left of what it took', () => {
    for (const [command, left] of [
      ['ZREMRANGEBYRANK z 0 -11', 10],
      ['ZREMRANGEBYRANK z 0 9', 990],
      ['ZREMRANGEBYSCORE z 5 (995', 10],
      ['ZREMRANGEBYRANK z 0 -1', 0],
    ] as const) {
      const client = new Caller();
      fill(client, 'z', 1_000);
      assert.equal(client.call(command), 1_000 - left);
      assert.equal(client.call('ZCARD z'), left);
      for (const member of client.call('ZRANGE z 0 -1') as string[])
        assert.deepEqual(client.words('ZSCORE', 'z', member), new Double(Number(member.slice(1))));
      assert.equal(client.call('ZSCORE z m7'), null);
      if (left > 0) client.words('ZREM', 'z', ...(client.call('ZRANGE z 0 -1') as string[]));
      assert.equal(client.call('EXISTS z'), 0);
      assert.equal(client.store.quota.usedBytes, 0);
    }
  });

  it('are popped from both ends, from the first key that has members', () => {
    const client = new Caller();
    fill(client, 'z', 300);
    assert.deepEqual(client.call('ZPOPMIN z'), ['m0', new Double(0)]);
    assert.deepEqual(pairs(client.call('ZPOPMAX z 2')), ['m299', 299, 'm298', 298]);
    assert.deepEqual(client.call('ZMPOP 2 none z MIN COUNT 2'), [
      'z',
      [
        ['m1', new Double(1)],
        ['m2', new Double(2)],
      ],
    ]);
    assert.equal(client.call('ZMPOP 1 none MAX'), NULL_ARRAY);
    assert.deepEqual(pairs(client.call('ZPOPMIN none 2')), []);
  });

  it('are stored in the place of what is there, with its expiry time', () => {
    const client = new Caller();
    for (const length of [3, 500]) {
      fill(client, 'z', length);
      for (const command of [
        'ZRANGESTORE to z 0 -1',
        'ZUNIONSTORE to 1 z',
        'ZINTERSTORE to 2 z z WEIGHTS 1 0',
      ]) {
        client.call('SET to text EX 100');
        assert.equal(client.call(command), length);
        assert.equal(client.call('TTL to'), -1);
        assert.deepEqual(client.call('ZRANGE to 0 -1'), client.call('ZRANGE z 0 -1'));
      }
      assert.equal(client.call('ZDIFFSTORE z 2 z to'), 0);
      assert.equal(client.call('EXISTS z'), 0);
      client.call('DEL to');
      assert.equal(client.store.quota.usedBytes, 0);
    }
  });
});
