import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ErrorReply, type MapReply, type Reply } from '../../../../lib/redis/reply.ts';
import { Caller } from '../../testing/caller.ts';

const PERMANENT = 'permanent';

/** Runs each test with a small and a large hash, which must behave identically. */
function withSizes(title: string, test: (client: Caller, others: number) => void): void {
  for (const others of [0, 1_000]) {
    it(`${title}: among ${others} other fields`, () => {
      const client = new Caller();
      const fields = Array.from({ length: others }, (_, index) => [`other-${index}`, 'x']).flat();
      client.words('HSET', 'h', 'a', '1', 'b', '2', 'c', '3', PERMANENT, '4', ...fields);
      test(client, others);
    });
  }
}

function namesIn(reply: Reply): string[] {
  return (reply as MapReply).entries.map(([name]) => name as string).filter((name) => !name.startsWith('o'));
}

describe('expiry times of fields', () => {
  withSizes('are set, read and taken away for each field', (client) => {
    assert.deepEqual(client.call('HTTL h FIELDS 2 a nothing'), [-1, -2]);
    assert.deepEqual(client.call('HEXPIRE h 10 FIELDS 2 a nothing'), [1, -2]);
    assert.deepEqual(client.call('HPEXPIRE h 1500 FIELDS 1 b'), [1]);
    assert.deepEqual(client.call('HTTL h FIELDS 3 a b c'), [10, 2, -1]);
    assert.deepEqual(client.call('HPTTL h FIELDS 2 a b'), [10_000, 1_500]);
    assert.deepEqual(client.call('HPEXPIRETIME h FIELDS 1 b'), [client.nowMs + 1_500]);
    assert.deepEqual(client.call('HEXPIRETIME h FIELDS 1 b'), [client.nowMs / 1_000 + 2]);
    assert.deepEqual(client.call('HPERSIST h FIELDS 3 a c nothing'), [1, -1, -2]);
    assert.deepEqual(client.call('HTTL h FIELDS 2 a b'), [-1, 2]);
    assert.deepEqual(client.call('HTTL nothing FIELDS 2 a b'), [-2, -2]);
    assert.deepEqual(client.call('HEXPIRE nothing 1 FIELDS 1 a'), [-2]);
  });

  withSizes('follow the conditions', (client) => {
    assert.deepEqual(client.call('HEXPIRE h 10 XX FIELDS 1 a'), [0]);
    assert.deepEqual(client.call('HEXPIRE h 10 GT FIELDS 1 a'), [0]);
    assert.deepEqual(client.call('HEXPIRE h 10 LT FIELDS 1 a'), [1]);
    assert.deepEqual(client.call('HEXPIRE h 20 NX FIELDS 2 a b'), [0, 1]);
    assert.deepEqual(client.call('HEXPIRE h 15 GT FIELDS 2 a b'), [1, 0]);
    assert.deepEqual(client.call('HEXPIRE h 12 lt FIELDS 2 a b'), [1, 1]);
    assert.deepEqual(client.call('HTTL h FIELDS 2 a b'), [12, 12]);
    assert.deepEqual(client.call('HEXPIRE h 0 GT FIELDS 1 a'), [0]);
  });

  withSizes('in the past delete fields at once', (client, others) => {
    assert.deepEqual(client.call('HEXPIRE h 0 FIELDS 2 a nothing'), [2, -2]);
    assert.deepEqual(client.call('HPEXPIREAT h 1 FIELDS 1 b'), [2]);
    assert.equal(client.call('HLEN h'), others + 2);
  });

  withSizes('hide fields from the moment on, deleted or not', (client, others) => {
    client.call('HPEXPIRE h 100 FIELDS 2 a b');
    client.nowMs += 99;
    assert.equal(client.call('HGET h a'), '1');
    client.nowMs += 1;
    for (const isDeleted of [false, true]) {
      if (isDeleted) assert.equal(client.store.expiry.expireDue(client.nowMs, 10), 2);
      assert.equal(client.call('HLEN h'), others + 2);
      assert.deepEqual(client.call('HMGET h a b c'), [null, null, '3']);
      assert.equal(client.call('HEXISTS h a'), 0);
      assert.deepEqual(new Set(namesIn(client.call('HGETALL h'))), new Set(['c', PERMANENT]));
      assert.equal((client.call('HKEYS h') as string[]).length, others + 2);
      const chosen = client.call('HRANDFIELD h 2000') as string[];
      assert.deepEqual(chosen.toSorted(), (client.call('HKEYS h') as string[]).toSorted());
      const [, found] = client.call('HSCAN h 0 COUNT 10000 NOVALUES') as [string, string[]];
      assert.equal(found.length, others + 2);
      assert.deepEqual(client.call('HTTL h FIELDS 2 a c'), [-2, -1]);
      assert.equal(client.call('HDEL h a'), 0);
    }
    assert.equal(client.store.expiry.earliestExpiryMs(), undefined);
    assert.equal(client.call('HSET h a new'), 1);
    assert.deepEqual(client.call('HTTL h FIELDS 1 a'), [-1]);
  });

  withSizes('let a field that ended be made anew before it is deleted', (client, others) => {
    client.call('HPEXPIRE h 100 FIELDS 2 a b');
    client.nowMs += 100;
    assert.equal(client.call('HINCRBY h a 5'), 5);
    assert.equal(client.call('HSETNX h b 7'), 1);
    assert.deepEqual(client.call('HTTL h FIELDS 2 a b'), [-1, -1]);
    assert.equal(client.store.expiry.expireDue(client.nowMs, 10), 0);
    assert.equal(client.call('HLEN h'), others + 4);
  });

  withSizes('go when a field is set, and stay when it is increased', (client) => {
    client.call('HEXPIRE h 10 FIELDS 3 a b c');
    client.call('HINCRBY h a 5');
    client.call('HINCRBYFLOAT h b 0.5');
    client.call('HSET h c 3');
    assert.deepEqual(client.call('HTTL h FIELDS 3 a b c'), [10, 10, -1]);
  });

  it('make a hash absent with its last field, for each command', () => {
    for (const length of [3, 300]) {
      const client = new Caller();
      const fields = Array.from({ length }, (_, index) => `f${index}`);
      client.words('HSET', 'h', ...fields.flatMap((field) => [field, 'x']));
      client.words('HPEXPIRE', 'h', '50', 'FIELDS', String(length), ...fields);
      client.call('MSET s 1');
      client.nowMs += 50;
      assert.equal(client.call('EXISTS h'), 0);
      assert.equal(client.call('GET h'), null);
      assert.deepEqual(client.call('KEYS *'), ['s']);
      assert.deepEqual(client.call('SCAN 0'), ['0', ['s']]);
      assert.equal(client.call('RANDOMKEY'), 's');
      assert.equal(client.call('SADD h member'), 1);
      client.call('DEL h s');
      assert.equal(client.store.quota.usedBytes, 0);
    }
  });

  it('are followed by the log: the earliest first, whole hashes at once', () => {
    const client = new Caller();
    const fields = Array.from({ length: 500 }, (_, index) => `f${index}`);
    client.words('HSET', 'h', PERMANENT, '1', ...fields.flatMap((field) => [field, 'x']));
    client.words('HPEXPIRE', 'h', '100', 'FIELDS', '500', ...fields);
    client.call('HPEXPIRE h 50 FIELDS 1 f7');
    client.call('EXPIRE h 100');
    assert.equal(client.store.expiry.earliestExpiryMs(), client.nowMs + 50);
    assert.equal(client.store.storage.records.expiring, 1);
    client.nowMs += 100;
    assert.equal(client.store.expiry.expireDue(client.nowMs, 600), 200);
    assert.equal(client.call('HLEN h'), 1);
    assert.equal(client.store.expiry.expireDue(client.nowMs, 1_000), 300);
    assert.equal(client.store.expiry.earliestExpiryMs(), client.nowMs + 99_900);
    client.call('PERSIST h');
    assert.equal(client.store.expiry.earliestExpiryMs(), undefined);
    client.call('HPEXPIRE h 10 FIELDS 1 permanent');
    client.nowMs += 10;
    assert.equal(client.store.expiry.expireDue(client.nowMs, 1_000), 1);
    assert.equal(client.store.keyspace.size, 0);
    assert.equal(client.store.quota.usedBytes, 0);
  });

  it('go along with RENAME and COPY', () => {
    for (const others of [0, 300]) {
      const client = new Caller();
      const fields = Array.from({ length: others }, (_, index) => [`f${index}`, 'x']).flat();
      client.words('HSET', 'h', 'a', '1', 'b', '2', ...fields);
      client.call('HPEXPIRE h 100 FIELDS 1 a');
      client.call('COPY h copied');
      client.call('RENAME h renamed');
      client.nowMs += 100;
      assert.equal(client.store.expiry.expireDue(client.nowMs, 10), 2);
      for (const key of ['copied', 'renamed']) assert.equal(client.words('HLEN', key), others + 1);
      client.call('DEL copied renamed');
      assert.equal(client.store.quota.usedBytes, 0);
    }
  });

  it('order the fields of a small hash, as in Redis', () => {
    const client = new Caller();
    client.call('HSET h a 1 b 2 c 3 d 4');
    client.call('HEXPIRE h 20 FIELDS 1 c');
    client.call('HEXPIRE h 10 FIELDS 1 d');
    assert.deepEqual(client.call('HKEYS h'), ['d', 'c', 'a', 'b']);
    client.call('HSET h d 5');
    assert.deepEqual(client.call('HKEYS h'), ['c', 'a', 'b', 'd']);
    assert.equal(client.call('OBJECT ENCODING h'), 'listpackex');
  });

  it('are refused with the words of Redis', () => {
    const client = new Caller();
    client.call('HSET h a 1');
    for (const [line, message] of [
      ['HEXPIRE h x FIELDS 1 a', 'value is not an integer or out of range'],
      ['HEXPIRE h -1 FIELDS 1 a', 'invalid expire time, must be >= 0'],
      ['HEXPIRE h 99999999999999 FIELDS 1 a', "invalid expire time in 'hexpire' command"],
      ['HEXPIRE h 1 FIELDS 0 a', 'Parameter `numFields` should be greater than 0'],
      ['HEXPIRE h 1 FIELDS 2 a', 'The `numfields` parameter must match the number of arguments'],
      ['HEXPIRE h 1 NX GT FIELDS 1 a', 'Mandatory argument FIELDS is missing or not at the right position'],
      ['HTTL h FIELDS 0 a', 'Number of fields must be a positive integer'],
      ['HPERSIST h a 1 FIELDS', 'Mandatory argument FIELDS is missing or not at the right position'],
    ] as const) {
      assert.deepEqual(client.call(line), new ErrorReply(`ERR ${message}`), line);
    }
  });
});

it('commands on expiry times do not copy the values of the fields', (t) => {
  const client = new Caller();
  const value = 'v'.repeat(100_000);
  client.words('HSET', 'h', 'f', value);
  const copies = t.mock.method(Buffer.prototype as Buffer, 'latin1Slice');
  const valueCopies = (): number =>
    copies.mock.calls.filter(({ result = '' }) => result.length >= value.length).length;
  for (const line of ['HEXPIRE h 1', 'HTTL h', 'HPERSIST h'])
    assert.deepEqual(client.call(`${line} FIELDS 1 f`), [1]);
  assert.equal(valueCopies(), 0);
  client.call('HGET h f');
  assert.equal(valueCopies(), 1);
});
