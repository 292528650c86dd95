import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { WRONG_TYPE } from '../../error-replies.ts';
import { ErrorReply, NULL_ARRAY, OK } from '../../../../lib/redis/reply.ts';
import { Caller } from '../../testing/caller.ts';

const element = fc.oneof(
  fc.integer({ min: 0, max: 9 }).map(String),
  fc.integer({ min: 0, max: 400 }).map((length) => 'x'.repeat(length)),
);
const position = fc.integer({ min: -50, max: 50 });

type Step =
  | { readonly kind: 'push'; readonly end: 'LPUSH' | 'RPUSH'; readonly elements: readonly string[] }
  | { readonly kind: 'pop'; readonly end: 'LPOP' | 'RPOP'; readonly count: number }
  | { readonly kind: 'set'; readonly at: number; readonly element: string }
  | { readonly kind: 'trim'; readonly from: number; readonly to: number }
  | { readonly kind: 'remove'; readonly element: string };

const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant('push' as const),
      end: fc.constantFrom('LPUSH' as const, 'RPUSH' as const),
      elements: fc.array(element, { minLength: 1, maxLength: 60 }),
    }),
  },
  fc.record({
    kind: fc.constant('pop' as const),
    end: fc.constantFrom('LPOP' as const, 'RPOP' as const),
    count: fc.integer({ min: 1, max: 30 }),
  }),
  fc.record({ kind: fc.constant('set' as const), at: position, element }),
  fc.record({ kind: fc.constant('trim' as const), from: position, to: fc.integer({ min: 50, max: 900 }) }),
  fc.record({ kind: fc.constant('remove' as const), element }),
);

/** Applies the same step to a plain array. */
function applyTo(twin: readonly string[], each: Step): string[] {
  switch (each.kind) {
    case 'push':
      return each.end === 'LPUSH' ? [...each.elements.toReversed(), ...twin] : [...twin, ...each.elements];
    case 'pop':
      return each.end === 'LPOP'
        ? twin.slice(each.count)
        : twin.slice(0, Math.max(0, twin.length - each.count));
    case 'set':
      return twin.at(each.at) === undefined ? [...twin] : twin.with(each.at, each.element);
    case 'trim':
      return twin.slice(each.from, each.to + 1);
    case 'remove':
      return twin.filter((present) => present !== each.element);
  }
}

function send(client: Caller, each: Step): void {
  switch (each.kind) {
    case 'push':
      client.words(each.end, 'l', ...each.elements);
      break;
    case 'pop':
      client.words(each.end, 'l', String(each.count));
      break;
    case 'set':
      client.words('LSET', 'l', String(each.at), each.element);
      break;
    case 'trim':
      client.words('LTRIM', 'l', String(each.from), String(each.to));
      break;
    case 'remove':
      client.words('LREM', 'l', '0', each.element);
  }
}

function numbersBelow(end: number): string[] {
  return Array.from({ length: end }, (_, index) => String(index));
}

describe('lists', () => {
  it('hold what an array holds after the same steps, small or large, and leave nothing behind', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40, size: 'max' }), (steps) => {
        const client = new Caller();
        let twin: string[] = [];
        for (const each of steps) {
          send(client, each);
          twin = applyTo(twin, each);
          assert.equal(client.call('LLEN l'), twin.length);
        }
        assert.deepEqual(client.call('LRANGE l 0 -1'), twin);
        assert.deepEqual(client.call('LRANGE l 3 -4'), twin.slice(3, Math.max(0, twin.length - 3)));
        client.call('LTRIM l 1 0');
        assert.equal(client.call('EXISTS l'), 0);
        assert.equal(client.store.quota.usedBytes, 0);
      }),
      { numRuns: 200 },
    );
  });

  it('are queues: who adds at one end and takes at the other gets all in their order', () => {
    const client = new Caller();
    for (let index = 0; index < 3_000; index += 1) client.call(`LPUSH queue ${index}`);
    for (let index = 0; index < 3_000; index += 1) assert.equal(client.call('RPOP queue'), String(index));
    assert.equal(client.call('RPOP queue'), null);
    assert.equal(client.call('RPOP queue 2'), NULL_ARRAY);
  });

  it('move elements between each other, and refuse other types before anything changes', () => {
    const client = new Caller();
    client.call('RPUSH a 1 2 3');
    client.call('MSET s text');
    assert.equal(client.call('LMOVE a b LEFT RIGHT'), '1');
    assert.equal(client.call('RPOPLPUSH a a'), '3');
    assert.deepEqual(client.call('LRANGE a 0 -1'), ['3', '2']);
    assert.deepEqual(client.call('LMOVE a s LEFT LEFT'), WRONG_TYPE);
    assert.deepEqual(client.call('LMPOP 3 nothing b a LEFT COUNT 5'), ['b', ['1']]);
    assert.deepEqual(client.call('LMPOP 2 s a LEFT'), WRONG_TYPE);
    assert.deepEqual(client.call('LRANGE a 0 -1'), ['3', '2']);
    assert.equal(client.call('EXISTS b'), 0);
  });

  it('refuse in version 3 what would sort or take too many elements', () => {
    const client = new Caller();
    client.store.state.agreedVersion = 3;
    const elements = numbersBelow(32_768);
    for (let part = 0; part < 9; part += 1) client.words('RPUSH', 'l', ...elements);
    for (const line of ['SORT l', 'LPOP l 1000000'])
      assert.match((client.call(line) as ErrorReply).message, /^ERR too many elements/, line);
    assert.deepEqual(client.call('LRANGE l -2 -1'), elements.slice(-2));
    assert.equal(client.call('LPOS l 7'), 7);
    assert.deepEqual(client.call('LTRIM l 5 -6'), OK);
    assert.equal(client.call('LLEN l'), elements.length * 9 - 10);
    client.call('DEL l');
    assert.equal(client.store.quota.usedBytes, 0);
  });

  it('are not sorted as numbers when a million digits end in a letter', () => {
    const client = new Caller();
    client.words('RPUSH', 'l', `${'1'.repeat(1_000_000)}x`);
    assert.match((client.call('SORT l') as ErrorReply).message, /can't be converted into double/);
  });

  it('are sorted by their elements, or by keys named after them', () => {
    const client = new Caller();
    client.call('RPUSH l 3 1 2');
    client.call('MSET w_1 30 w_2 20 w_3 10');
    client.call('HSET h_1 name one');
    assert.deepEqual(client.call('SORT l'), ['1', '2', '3']);
    assert.deepEqual(client.call('SORT l BY nosort BY w_*'), ['3', '1', '2']);
    assert.deepEqual(client.call('SORT_RO l BY w_* DESC LIMIT 0 2 GET # GET h_*->name'), [
      '1',
      'one',
      '2',
      null,
    ]);
    assert.equal(client.call('SORT l BY w_* STORE l'), 3);
    assert.deepEqual(client.call('LRANGE l 0 -1'), ['3', '2', '1']);
    client.words('RPUSH', 'many', ...numbersBelow(65_537));
    assert.deepEqual(client.call('SORT many DESC LIMIT 0 1'), ['65536']);
    assert.deepEqual(client.call('SORT many BY nosort LIMIT 1 2'), ['1', '2']);
  });

  it('say the encoding that Redis 7.2 says', () => {
    const client = new Caller();
    client.words('RPUSH', 'l', ...Array.from({ length: 100 }, () => 'x'.repeat(78)));
    assert.equal(client.call('OBJECT ENCODING l'), 'listpack');
    client.words('RPUSH', 'l', 'x'.repeat(78), 'x'.repeat(78));
    assert.equal(client.call('OBJECT ENCODING l'), 'quicklist');
  });
});
