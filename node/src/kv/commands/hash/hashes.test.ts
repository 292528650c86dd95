import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ErrorReply, MapReply, OK, PairsReply } from '../../../../lib/redis/reply.ts';
import { Caller } from '../../testing/caller.ts';

const WRONG_TYPE = new ErrorReply('WRONGTYPE Operation against a key holding the wrong kind of value');

describe('hashes', () => {
  it('keep the fields of a small hash in the order in which they came', () => {
    const client = new Caller();
    assert.equal(client.call('HSET h b 1 a 2 c 3'), 3);
    assert.equal(client.call('HSET h a 4 d 5'), 1);
    assert.deepEqual(client.call('HKEYS h'), ['b', 'a', 'c', 'd']);
    assert.deepEqual(client.call('HVALS h'), ['1', '4', '3', '5']);
    assert.deepEqual(
      client.call('HGETALL h'),
      new MapReply([
        ['b', '1'],
        ['a', '4'],
        ['c', '3'],
        ['d', '5'],
      ]),
    );
  });

  it('hold any number of fields, of any length', () => {
    const client = new Caller();
    const expected = new Map<string, string>();
    for (let index = 0; index < 3_000; index += 1) {
      const field = `field-${index % 2_000}`;
      const value = 'v'.repeat(index % 300);
      assert.equal(client.words('HSET', 'h', field, value), expected.has(field) ? 0 : 1);
      expected.set(field, value);
      if (index % 3 === 0) {
        const gone = `field-${(index * 7) % 2_000}`;
        assert.equal(client.words('HDEL', 'h', gone), expected.delete(gone) ? 1 : 0);
      }
    }
    assert.equal(client.call('HLEN h'), expected.size);
    const { entries } = client.call('HGETALL h') as MapReply;
    assert.deepEqual(new Map(entries as [string, string][]), expected);
    for (const [field, value] of expected) assert.equal(client.words('HGET', 'h', field), value);
  });

  it('are gone, and what they took is free, when their last field goes', () => {
    const client = new Caller();
    for (const length of [1, 200]) {
      const fields = Array.from({ length }, (_, index) => `f${index}`);
      client.words('HSET', 'h', ...fields.flatMap((field) => [field, 'value']));
      assert.ok(client.store.quota.usedBytes > length * 5);
      assert.equal(client.words('HDEL', 'h', ...fields), length);
      assert.equal(client.call('EXISTS h'), 0);
      assert.equal(client.store.quota.usedBytes, 0);
    }
  });

  it('are scanned so that who is there throughout is found once', () => {
    const client = new Caller();
    const stay = Array.from({ length: 1_000 }, (_, index) => `stays-${index}`);
    client.words('HSET', 'h', ...stay.flatMap((field) => [field, 'x']));
    const found: string[] = [];
    let cursor = '0';
    for (let round = 0; round === 0 || cursor !== '0'; round += 1) {
      client.words('HSET', 'h', `comes-${round}`, 'y');
      const [next, entries] = client.words('HSCAN', 'h', cursor, 'COUNT', '50', 'MATCH', 'stays-*') as [
        string,
        string[],
      ];
      cursor = next;
      for (let index = 0; index < entries.length; index += 2) found.push(entries[index] as string);
    }
    assert.deepEqual(found.toSorted(), stay.toSorted());
  });

  it('count as Redis counts', () => {
    const client = new Caller();
    assert.equal(client.call('HINCRBY h n 5'), 5);
    assert.equal(client.call('HINCRBYFLOAT h n 0.5'), '5.5');
    assert.deepEqual(client.call('HINCRBY h n 1'), new ErrorReply('ERR hash value is not an integer'));
    client.call('HSET h t text');
    assert.deepEqual(client.call('HINCRBYFLOAT h t 1'), new ErrorReply('ERR hash value is not a float'));
  });

  it('choose fields at random, the same ones wherever the log is applied', () => {
    const client = new Caller();
    client.call('HSET h a 1 b 2 c 3');
    assert.deepEqual(client.call('HRANDFIELD h 9'), ['a', 'b', 'c']);
    assert.equal((client.call('HRANDFIELD h -9') as string[]).length, 9);
    assert.equal(new Set(client.call('HRANDFIELD h 2') as string[]).size, 2);
    assert.deepEqual(client.call('HRANDFIELD h 2'), client.call('HRANDFIELD h 2'));
    assert.ok(client.call('HRANDFIELD h 2 WITHVALUES') instanceof PairsReply);
    assert.deepEqual(client.call('HRANDFIELD nothing 2'), []);
    assert.equal(client.call('HRANDFIELD nothing'), null);
  });

  it('refuse commands for other types, and the other way round', () => {
    const client = new Caller();
    client.call('MSET s text');
    client.call('HSET h a 1');
    for (const line of [
      'HGET s a',
      'HSET s a 1',
      'HGETALL s',
      'GET h',
      'APPEND h x',
      'INCR h',
      'SET h 1 GET',
      'STRLEN h',
    ])
      assert.deepEqual(client.call(line), WRONG_TYPE, line);
    assert.deepEqual(client.call('MGET h s'), [null, 'text']);
    assert.deepEqual(client.call('SET h 1'), OK);
    assert.equal(client.call('GET h'), '1');
  });

  it('move with RENAME', () => {
    const client = new Caller();
    const fields = Array.from({ length: 500 }, (_, index) => [`f${index}`, 'v']).flat();
    client.words('HSET', 'large', ...fields);
    client.words('HSET', 'target', ...fields);
    assert.equal(client.call('RENAME large target'), OK);
    assert.equal(client.call('HLEN target'), 500);
    assert.equal(client.call('EXISTS large'), 0);
    client.call('DEL target');
    assert.equal(client.store.quota.usedBytes, 0);
  });
});
