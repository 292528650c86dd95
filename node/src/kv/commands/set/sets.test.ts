import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ErrorReply, SetReply } from '../../../../lib/redis/reply.ts';
import { Caller } from '../../testing/caller.ts';

const WRONG_TYPE = new ErrorReply('WRONGTYPE Operation against a key holding the wrong kind of value');

function membersOf(client: Caller, key: string): unknown {
  return (client.words('SMEMBERS', key) as SetReply).elements;
}

describe('sets', () => {
  it('keep integers sorted until something else comes, and from then on the order of arrival', () => {
    const client = new Caller();
    assert.equal(client.call('SADD s 30 -5 9223372036854775807 7 30'), 4);
    assert.deepEqual(membersOf(client, 's'), ['-5', '7', '30', '9223372036854775807']);
    client.call('SADD s text 1');
    assert.deepEqual(membersOf(client, 's'), ['-5', '7', '30', '9223372036854775807', 'text', '1']);
    client.call('SREM s text');
    client.call('SADD s 2');
    assert.deepEqual(membersOf(client, 's'), ['-5', '7', '30', '9223372036854775807', '1', '2']);
  });

  it('hold any number of members, of any length', () => {
    const client = new Caller();
    for (const prefix of ['', 'member-', 'm'.repeat(80)]) {
      const expected = new Set<string>();
      for (let index = 0; index < 2_000; index += 1) {
        const member = `${prefix}${(index * 37) % 1_500}`;
        assert.equal(client.words('SADD', 's', member), expected.has(member) ? 0 : 1);
        expected.add(member);
        if (index % 3 !== 0) continue;
        const gone = `${prefix}${(index * 7) % 1_500}`;
        assert.equal(client.words('SREM', 's', gone), Number(expected.delete(gone)));
      }
      assert.equal(client.call('SCARD s'), expected.size);
      assert.deepEqual(new Set(membersOf(client, 's') as string[]), expected);
      assert.equal(client.words('SREM', 's', ...expected), expected.size);
      assert.equal(client.store.quota.usedBytes, 0);
    }
  });

  it('pop members at random, until none is left', () => {
    const client = new Caller();
    const members = Array.from({ length: 700 }, (_, index) => `m${index}`);
    client.words('SADD', 's', ...members);
    const popped = [client.call('SPOP s') as string];
    popped.push(...((client.call('SPOP s 300') as SetReply).elements as string[]));
    assert.equal(client.call('SCARD s'), 399);
    popped.push(...((client.call('SPOP s 1000') as SetReply).elements as string[]));
    assert.deepEqual(popped.toSorted(), members.toSorted());
    assert.equal(client.call('EXISTS s'), 0);
    assert.equal(client.call('SPOP s'), null);
  });

  it('are combined in the order that Redis 7.2 gives small results', () => {
    const client = new Caller();
    client.call('SADD texts c 3 a 1');
    client.call('SADD integers 9 3 1');
    client.call('SADD more c 1 3 a b d');
    for (const [line, members] of [
      ['SINTER texts more', ['c', '3', 'a', '1']],
      ['SINTER integers texts', ['1', '3']],
      ['SUNION integers integers', ['1', '3', '9']],
      ['SDIFF more integers', ['c', 'a', 'b', 'd']],
    ] as const) {
      assert.deepEqual(client.call(line), new SetReply(members), line);
    }
    assert.equal(client.call('SINTERSTORE t texts more'), 4);
    assert.deepEqual(membersOf(client, 't'), ['c', '3', 'a', '1']);
    assert.equal(client.call('SUNIONSTORE t integers texts'), 5);
    assert.deepEqual(membersOf(client, 't'), ['1', '3', '9', 'c', 'a']);
  });

  it('take the place of a value of any type, and of its expiry time, as results', () => {
    const client = new Caller();
    client.call('SADD a 1 2 3');
    client.call('MSET text x');
    client.call('EXPIRE text 10');
    assert.equal(client.call('SUNIONSTORE text a'), 3);
    assert.equal(client.call('TTL text'), -1);
    assert.equal(client.call('SDIFFSTORE a a a'), 0);
    assert.equal(client.call('EXISTS a'), 0);
    client.words('SADD', 'large', ...Array.from({ length: 900 }, (_, index) => String(index)));
    assert.equal(client.call('SINTERSTORE large large text'), 3);
    client.call('DEL large text');
    assert.equal(client.store.quota.usedBytes, 0);
  });

  it('refuse operations over too many members, and do nothing', () => {
    const client = new Caller().setWorkBudget(100_000_000);
    for (let from = 0; from < 70_000; from += 10_000) {
      client.words('SADD', 's', ...Array.from({ length: 10_000 }, (_, index) => String(from + index)));
    }
    assert.match(
      (client.call('SUNIONSTORE t s s s s s s s s') as ErrorReply).message,
      /^ERR too many elements/,
    );
    assert.match((client.call('SPOP s 70000') as ErrorReply).message, /^ERR too many elements/);
    assert.equal(client.call('SCARD s'), 70_000);
    assert.equal(client.call('EXISTS t'), 0);
  });

  it('refuse commands for other types, and the other way round', () => {
    const client = new Caller();
    client.call('HSET h a 1');
    client.call('SADD s a');
    for (const line of ['SADD h a', 'SUNION s h', 'SUNIONSTORE t s h', 'SMOVE s h a', 'HGET s a', 'GET s']) {
      assert.deepEqual(client.call(line), WRONG_TYPE, line);
    }
  });
});
