import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { messagesOf } from '../../../pubsub/keyspace-events.ts';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { PausedWrite } from '../../execution/paused-command.ts';
import { commandByName } from '../../execution/registry.ts';
import { Caller } from '../../testing/caller.ts';
import { numbered } from '../../testing/work-cases.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';

const MIB = 2 ** 20;

function assertError(reply: Reply, pattern: RegExp): void {
  assert.ok(reply instanceof ErrorReply);
  assert.match(reply.message, pattern);
}

for (const others of [0, 1_000]) {
  const prepared = (): Caller => {
    const client = new Caller();
    client.words('HSET', 'h', 'a', '1', 'b', '2', ...numbered(others, (index) => [`other-${index}`, 'x']));
    client.call('HPEXPIRE h 100 FIELDS 1 b');
    return client;
  };

  describe(`among ${others} other fields`, () => {
    it('HSETEX replaces, keeps or removes expiry times', () => {
      const client = prepared();
      assert.equal(client.call('HSETEX h KEEPTTL FIELDS 2 b 3 c 4'), 1);
      assert.deepEqual(client.call('HPTTL h FIELDS 2 b c'), [100, -1]);
      assert.equal(client.call('HSETEX h FIELDS 2 b 5 c 6 EX 2'), 1);
      assert.equal(client.call('HSETEX h FIELDS 1 c 7'), 1);
      assert.deepEqual(client.call('HPTTL h FIELDS 2 b c'), [2_000, -1]);
      assert.deepEqual(client.call('HMGET h a b c'), ['1', '5', '7']);
    });

    it('HSETEX sets all fields or none', () => {
      const client = prepared();
      const refused = ['h FNX', 'h FXX', 'h NX', 'new XX', 'new FXX'];
      for (const start of refused) assert.equal(client.call(`HSETEX ${start} FIELDS 2 c 9 a 9`), 0, start);
      assert.deepEqual([client.call('HMGET h a c'), client.call('EXISTS new')], [['1', null], 0]);
      assert.equal(client.call('HSETEX h XX FXX FIELDS 2 a 9 b 9'), 1);
      assert.equal(client.call('HSETEX new NX FNX FIELDS 2 a 8 a 9'), 1);
    });

    it('a field that has expired is absent before it is deleted', () => {
      const client = prepared();
      client.nowMs += 100;
      assert.deepEqual(client.call('HGETEX h PERSIST FIELDS 1 b'), [null]);
      assert.deepEqual(client.call('HGETDEL h FIELDS 1 b'), [null]);
      assert.equal(client.call('HSETEX h FXX FIELDS 1 b 3'), 0);
      assert.equal(client.call('HSETEX h FNX KEEPTTL FIELDS 1 b 3'), 1);
      assert.deepEqual([client.call('HPTTL h FIELDS 1 b'), client.call('HLEN h')], [[-1], others + 2]);
    });

    it('HGETEX and HGETDEL return a deleted field once, and leave nothing of an empty hash', () => {
      const client = prepared();
      assert.deepEqual(client.call('HGETEX h PX 0 FIELDS 3 b b c'), ['2', null, null]);
      const fields = ['a', 'a', ...numbered(others, (index) => [`other-${index}`])];
      const values = client.words('HGETDEL', 'h', 'FIELDS', String(fields.length), ...fields);
      assert.deepEqual(values, ['1', null, ...numbered(others, () => ['x'])]);
      assert.equal(client.call(`HSETEX new PXAT 1 FIELDS 1 a ${'x'.repeat(others + 1)}`), 1);
      assert.deepEqual([client.call('DBSIZE'), client.store.quota.usedBytes], [0, 0]);
    });

    it('only what cannot make the data larger runs over the quota', () => {
      const client = prepared();
      client.store.state.growth = { quotaBytes: 1, diskFull: false };
      assertError(client.call('HSETEX h FIELDS 1 a 2'), /^OOM/);
      assertError(client.call('HGETEX h FIELDS 1 a EX 5'), /^OOM/);
      assert.deepEqual(client.call('HGETEX h FIELDS 1 a'), ['1']);
      assert.deepEqual(client.call('HGETEX h PERSIST FIELDS 1 b'), ['2']);
      const script = "return redis.call('HGETEX', 'h', 'FIELDS', 1, 'a')";
      assert.deepEqual(client.words('EVAL', script, '0'), ['1']);
      assert.deepEqual(client.call('HGETDEL h FIELDS 1 a'), ['1']);
    });
  });
}

describe('HSETEX, HGETEX and HGETDEL', () => {
  it('have the keyspace events of Redis 8', () => {
    const client = new Caller();
    const { effects } = client.store;
    let events: string[] = [];
    effects.recordsKeys = true;
    effects.listener = (list) => events.push(...messagesOf(list, 'Kghn').map(({ payload }) => payload));
    for (const [request, expected] of [
      ['HSETEX h EX 5 FIELDS 3 a 1 b 2 c 3', 'new hset hexpire'],
      ['HSETEX h KEEPTTL FIELDS 1 a 1', 'hset'],
      ['HSETEX h FNX FIELDS 1 a 1', ''],
      ['HGETEX h PERSIST FIELDS 1 a', 'hpersist'],
      ['HGETEX h PERSIST FIELDS 1 a', ''],
      ['HGETEX h EX 5 FIELDS 1 a', 'hexpire'],
      ['HSETEX h EX 0 FIELDS 1 a 1', 'hset hdel'],
      ['HGETDEL h FIELDS 1 b', 'hdel'],
      ['HGETEX h PXAT 1 FIELDS 1 c', 'hdel del'],
    ] as const) {
      events = [];
      client.call(request);
      effects.release();
      assert.equal(events.join(' '), expected, request);
    }
  });

  it('delete nothing if the values do not fit into a reply', () => {
    const client = new Caller();
    client.store.executor.execute(INTERNAL.scriptMemory, [String(32 * MIB)], client);
    client.words('HSET', 'h', 'a', 'x'.repeat(33 * MIB), 'b', '2');
    assertError(client.call('HGETDEL h FIELDS 2 b a'), /reply is too large/);
    assertError(client.call('HGETEX h PX 0 FIELDS 2 b a'), /reply is too large/);
    assert.equal(client.call('HLEN h'), 2);
    const [value] = client.call('HGETDEL h FIELDS 2 a none') as string[];
    assert.equal(value?.length, 33 * MIB);
  });

  it('change many fields in steps, which reads do not see', () => {
    const client = new Caller();
    const fields = numbered(2_000, (index) => [`f${index}`]);
    const pairs = fields.flatMap((field) => [field, field]);
    const inSteps = (name: string, ...args: string[]): Reply => {
      const observe = (): Reply[] => ['HLEN h', 'HPTTL h FIELDS 1 f0'].map((line) => client.call(line));
      const before = observe();
      const write = client.store.executor.begin(commandByName(name)?.code ?? 0, ['h', ...args], client);
      assert.ok(write instanceof PausedWrite);
      let reply = write.step();
      for (; reply === undefined; reply = write.step()) assert.deepEqual(observe(), before);
      return reply;
    };
    assert.equal(inSteps('HSETEX', 'FNX', 'PX', '50', 'FIELDS', '2000', ...pairs), 1);
    assert.equal(inSteps('HSETEX', 'FNX', 'FIELDS', '2000', ...pairs), 0);
    assert.deepEqual(inSteps('HGETEX', 'PX', '70', 'FIELDS', '2000', ...fields), fields);
    assert.deepEqual(client.call('HPTTL h FIELDS 2 f0 f1999'), [70, 70]);
    assert.deepEqual(inSteps('HGETDEL', 'FIELDS', '2000', ...fields), fields);
    assert.equal(client.store.quota.usedBytes, 0);
  });
});
