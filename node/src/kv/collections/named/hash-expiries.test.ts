import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { MapReply } from '../../../../lib/redis/reply.ts';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { Caller } from '../../testing/caller.ts';

interface Field {
  value: string;
  /** Infinity if the field has no TTL. */
  expiryMs: number;
}

/** A reference model that implements the behavior in Redis's documentation on a plain map. */
class NaiveHash {
  readonly fields = new Map<string, Field>();

  /** Drops expired fields. Clients must not be able to tell whether the store has deleted them yet. */
  advance(nowMs: number): void {
    for (const [name, { expiryMs }] of this.fields) if (expiryMs <= nowMs) this.fields.delete(name);
  }

  set(names: readonly string[], value: string): number {
    const added = names.filter((name) => !this.fields.has(name)).length;
    for (const name of names) this.fields.set(name, { value, expiryMs: Infinity });
    return added;
  }

  remove(names: readonly string[]): number {
    return names.filter((name) => this.fields.delete(name)).length;
  }

  expire(names: readonly string[], expiryMs: number, condition: string, nowMs: number): number[] {
    return names.map((name) => {
      const field = this.fields.get(name);
      if (field === undefined) return -2;
      const present = field.expiryMs;
      const isRefused =
        (condition === 'NX' && present !== Infinity) ||
        (condition === 'XX' && present === Infinity) ||
        (condition === 'GT' && expiryMs <= present) ||
        (condition === 'LT' && expiryMs >= present);
      if (isRefused) return 0;
      field.expiryMs = expiryMs;
      if (expiryMs > nowMs) return 1;
      this.fields.delete(name);
      return 2;
    });
  }

  persist(names: readonly string[]): number[] {
    return names.map((name) => {
      const field = this.fields.get(name);
      if (field === undefined) return -2;
      if (field.expiryMs === Infinity) return -1;
      field.expiryMs = Infinity;
      return 1;
    });
  }

  leftMs(nowMs: number): [string, number][] {
    return [...this.fields].map(([name, { expiryMs }]) => [
      name,
      expiryMs === Infinity ? -1 : expiryMs - nowMs,
    ]);
  }
}

const step = fc.record({
  kind: fc.constantFrom(
    'set',
    'set',
    'remove',
    'expire',
    'expire',
    'persist',
    'advance',
    'advance',
    'delete',
  ),
  first: fc.nat(300),
  count: fc.integer({ min: 1, max: 120 }),
  amount: fc.nat(60),
  condition: fc.constantFrom('', '', 'NX', 'XX', 'GT', 'LT'),
});
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

function perform(client: Caller, naive: NaiveHash, { kind, first, count, amount, condition }: Step): void {
  const names = [...new Set(Array.from({ length: count }, (_, index) => `f${(first + index * 7) % 300}`))];
  const fields = ['FIELDS', String(names.length), ...names];
  const { nowMs } = client;
  if (kind === 'set') {
    const pairs = names.flatMap((name) => [name, String(amount)]);
    assert.equal(client.words('HSET', 'h', ...pairs), naive.set(names, String(amount)));
  } else if (kind === 'remove') {
    assert.equal(client.words('HDEL', 'h', ...names), naive.remove(names));
  } else if (kind === 'expire') {
    const options = condition === '' ? [] : [condition];
    assert.deepEqual(
      client.words('HPEXPIRE', 'h', String(amount), ...options, ...fields),
      naive.expire(names, nowMs + amount, condition, nowMs),
    );
  } else if (kind === 'persist') {
    assert.deepEqual(client.words('HPERSIST', 'h', ...fields), naive.persist(names));
  } else if (kind === 'advance') {
    client.nowMs += amount;
    client.store.state.timeMs = client.nowMs;
    naive.advance(client.nowMs);
  } else client.store.expiry.expireDue(nowMs, count);
}

function check(client: Caller, naive: NaiveHash): void {
  const present = naive.leftMs(client.nowMs).toSorted(([left], [right]) => (left < right ? -1 : 1));
  const names = present.map(([name]) => name);
  assert.equal(client.call('HLEN h'), names.length);
  assert.equal(client.call('EXISTS h'), Math.min(1, names.length));
  const { entries } = client.call('HGETALL h') as MapReply;
  const values = entries as readonly (readonly [string, string])[];
  assert.deepEqual(new Map(values), new Map([...naive.fields].map(([name, { value }]) => [name, value])));
  assert.deepEqual((client.call('HRANDFIELD h 1000') as string[]).toSorted(), names);
  if (names.length === 0) return;
  const left = client.words('HPTTL', 'h', 'FIELDS', String(names.length), ...names);
  assert.deepEqual(
    left,
    present.map(([, ms]) => ms),
  );
}

it('a hash with expiry times answers like a map that forgets fields at once, deleted or not', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40, size: 'max' }), (steps) => {
      const client = new Caller();
      const naive = new NaiveHash();
      for (const each of steps) {
        perform(client, naive, each);
        check(client, naive);
      }
      while (client.store.expiry.expireDue(client.nowMs, 7) > 0);
      check(client, naive);
      const next = Math.min(...[...naive.fields.values()].map(({ expiryMs }) => expiryMs));
      assert.equal(client.store.expiry.earliestExpiryMs() ?? Infinity, next);
      client.call('DEL h');
      assert.equal(client.store.quota.usedBytes, 0);
    }),
    { numRuns: Number(process.env['PAXOSKV_TEST_RUNS'] ?? 25) },
  );
});
