import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  ErrorReply,
  KeyedReply,
  type MapReply,
  NULL_ARRAY,
  OK,
  type Reply,
} from '../../../../lib/redis/reply.ts';
import { Caller } from '../../testing/caller.ts';

/** Adds entries from `from`-0 (inclusive) to `to`-0 (exclusive). */
function addMany(client: Caller, key: string, from: number, to: number): void {
  for (let ms = from; ms < to; ms += 1) client.words('XADD', key, `${ms}-0`, 'n', String(ms));
}

function about(client: Caller, key: string): Record<string, Reply> {
  return Object.fromEntries((client.call(`XINFO STREAM ${key}`) as MapReply).entries);
}

describe('ids of streams', () => {
  it("come from the log's time, and grow when the clock stands still or was set back", () => {
    const client = new Caller();
    const { nowMs } = client;
    assert.equal(client.call('XADD s * f v'), `${nowMs}-0`);
    assert.equal(client.call('XADD s * f v'), `${nowMs}-1`);
    client.nowMs -= 60_000;
    assert.equal(client.call('XADD s * f v'), `${nowMs}-2`);
    client.nowMs += 60_001;
    assert.equal(client.call('XADD s * f v'), `${nowMs + 1}-0`);
  });

  it('have 64 bits for the time, and for the number', () => {
    const client = new Caller();
    client.call('XADD s 9007199254740993-18446744073709551615 f v');
    assert.equal(client.call('XADD s * f v'), '9007199254740994-0');
    assert.deepEqual(client.call('XRANGE s (9007199254740993-18446744073709551615 +'), [
      ['9007199254740994-0', ['f', 'v']],
    ]);
    client.call('XADD s 18446744073709551615-18446744073709551615 f v');
    assert.deepEqual(
      client.call('XADD s * f v'),
      new ErrorReply('ERR The stream has exhausted the last possible ID, unable to add more items'),
    );
  });

  it('grow after the newest entries were deleted, and in an empty stream', () => {
    const client = new Caller();
    const refusal = new ErrorReply(
      'ERR The ID specified in XADD is equal or smaller than the target stream top item',
    );
    for (const count of [1, 300]) {
      client.call('DEL s');
      addMany(client, 's', 1, count + 1);
      assert.equal(client.call(`XDEL s ${count}-0`), 1);
      client.call('XTRIM s MAXLEN 0');
      assert.equal(client.call('EXISTS s'), 1);
      assert.deepEqual(client.call(`XADD s ${count}-0 f v`), refusal);
      assert.equal(about(client, 's')['last-generated-id'], `${count}-0`);
      assert.equal(about(client, 's')['max-deleted-entry-id'], `${count}-0`);
      assert.equal(about(client, 's')['entries-added'], count);
    }
  });
});

describe('streams', () => {
  it('hold any number of entries, which are read from both ends', () => {
    const client = new Caller();
    addMany(client, 's', 0 + 1, 3_001);
    assert.equal(client.call('XLEN s'), 3_000);
    const all = client.call('XRANGE s - +') as Reply[];
    assert.deepEqual(
      all,
      Array.from({ length: 3_000 }, (_, index) => [`${index + 1}-0`, ['n', String(index + 1)]]),
    );
    assert.deepEqual(client.call('XREVRANGE s + -'), all.toReversed());
    assert.deepEqual(client.call('XRANGE s (100 (103-0'), all.slice(100, 102));
    assert.deepEqual(client.call('XREVRANGE s 2000 0 COUNT 2'), [all[1_999], all[1_998]]);
    assert.equal(client.call('XDEL s 5 7-0 9-1'), 2);
    assert.deepEqual(client.call('XRANGE s 4 8'), [all[3], all[5], all[7]]);
  });

  it('are as long as a trim says, exactly or in whole hundreds', () => {
    const client = new Caller();
    addMany(client, 's', 1, 1_001);
    assert.equal(client.call('XTRIM s MAXLEN 555'), 445);
    assert.equal(client.call('XTRIM s MAXLEN ~ 444'), 55);
    assert.equal(client.call('XTRIM s MAXLEN ~ 400'), 100);
    assert.equal(client.call('XTRIM s MINID ~ 799'), 100);
    assert.equal(client.call('XTRIM s MINID = 799'), 98);
    assert.equal(client.call('XTRIM s MAXLEN ~ 0 LIMIT 101'), 2);
    assert.equal(client.call('XTRIM s MAXLEN ~ 0 LIMIT 99'), 0);
    for (let ms = 1_001; ms <= 3_000; ms += 1) client.call(`XADD s MAXLEN ~ 555 ${ms} f v`);
    assert.equal(client.call('XLEN s'), 600);
  });

  // The expected lengths are those of Redis 7.0.
  for (const [bytes, lengths] of [
    [100_000, [5]],
    [3000, [5]],
    [1500, [5, 6]],
    [900, [5, 6, 7, 8]],
  ] as const) {
    it(`keep less than a block of 4 KiB beyond MAXLEN ~, with entries of ${bytes} bytes`, () => {
      const client = new Caller();
      const seen = new Set<Reply>();
      for (let ms = 1; ms <= 250; ms += 1) {
        client.call(`XADD s MAXLEN ~ 5 ${ms} f ${'x'.repeat(bytes)}`);
        if (ms >= 5) seen.add(client.call('XLEN s'));
      }
      assert.deepEqual([...seen], lengths);
    });
  }

  it('give each long entry a block of its own, for MINID, LIMIT and XINFO too', () => {
    const client = new Caller();
    for (let ms = 1; ms <= 30; ms += 1) client.call(`XADD s ${ms} f ${'x'.repeat(5000)}`);
    assert.equal(about(client, 's')['radix-tree-keys'], 30);
    assert.equal(client.call('XTRIM s MINID ~ 4'), 3);
    assert.equal(client.call('XTRIM s MAXLEN ~ 0 LIMIT 7'), 7);
    assert.equal(client.call('XTRIM s MAXLEN ~ 0 LIMIT 2 DELREF'), 2);
    client.call('XADD s ACKED MAXLEN ~ 0 LIMIT 18 31 f v');
    assert.equal(client.call('XLEN s'), 1);
    assert.equal(about(client, 's')['radix-tree-keys'], 1);
  });

  it('end their blocks only by the number of entries in version 7', () => {
    const client = new Caller();
    client.store.state.agreedVersion = 7;
    for (let ms = 1; ms <= 180; ms += 1) client.call(`XADD s MAXLEN ~ 5 ${ms} f ${'x'.repeat(5000)}`);
    assert.equal(client.call('XLEN s'), 80);
    assert.equal(about(client, 's')['radix-tree-keys'], 1);
  });

  it('take no space for entries that are gone', () => {
    const client = new Caller();
    client.call('XADD empty MAXLEN 0 1 f v');
    const bytes = client.store.quota.usedBytes;
    client.call('DEL empty');
    addMany(client, 'empty', 1, 5_001);
    assert.ok(client.store.quota.usedBytes > 5_000 * 20);
    client.call('XTRIM empty MAXLEN 1200');
    client.call('XDEL empty 4000 4500');
    client.call('XTRIM empty MAXLEN 100');
    client.call('XTRIM empty MAXLEN 0');
    assert.equal(client.store.quota.usedBytes, bytes);
  });

  it('are copied with what they remember', () => {
    const client = new Caller();
    addMany(client, 's', 1, 301);
    client.call('XDEL s 300');
    client.call('COPY s t');
    client.call('DEL s');
    assert.equal(client.call('XLEN t'), 299);
    assert.equal(about(client, 't')['last-generated-id'], '300-0');
    client.call('DEL t');
    assert.equal(client.store.quota.usedBytes, 0);
  });

  it('are read on from the last entry that a program has seen', () => {
    const client = new Caller();
    client.call('XADD a 1 f 1');
    client.call('XADD b 1 f 2');
    client.call('XADD b 2 f 3');
    assert.deepEqual(
      client.call('XREAD COUNT 1 STREAMS a nothing b 0 0 1'),
      new KeyedReply([
        ['a', [['1-0', ['f', '1']]]],
        ['b', [['2-0', ['f', '3']]]],
      ]),
    );
    assert.equal(client.call('XREAD STREAMS a b $ 2'), NULL_ARRAY);
    assert.equal(client.call('XREAD BLOCK 1000 STREAMS a $'), NULL_ARRAY);
    client.call('XDEL b 2');
    assert.equal(client.call('XREAD STREAMS b 1'), NULL_ARRAY);
  });

  it('take + for the last entry from version 6 on', () => {
    const client = new Caller();
    addMany(client, 's', 1, 5);
    client.call('XDEL s 4');
    assert.deepEqual(
      client.call('XREAD COUNT 9 STREAMS s nothing + +'),
      new KeyedReply([['s', [['3-0', ['n', '3']]]]]),
    );
    client.store.state.agreedVersion = 5;
    client.call('XGROUP CREATE s g 0');
    for (const line of ['XREAD STREAMS s +', 'XREADGROUP GROUP g c STREAMS s +'])
      assert.deepEqual(
        client.call(line),
        new ErrorReply('ERR Invalid stream ID specified as stream command argument'),
      );
  });

  it('answer with at most 32,768 entries in version 3', () => {
    const client = new Caller();
    client.store.state.agreedVersion = 3;
    addMany(client, 's', 1, 32_770);
    const refusal = new ErrorReply(`ERR too many entries: at most 32768 are read at a time, use COUNT`);
    for (const line of ['XREAD STREAMS s 0', 'XINFO STREAM s FULL COUNT 0'])
      assert.deepEqual(client.call(line), refusal, line);
    assert.equal((client.call('XRANGE s (1 +') as Reply[]).length, 32_768);
  });

  it('have a last id that can be set, never below an entry that is there or was deleted', () => {
    const client = new Caller();
    for (const id of ['1-1', '1-2', '1-3']) client.call(`XADD s ${id} f v`);
    assert.deepEqual(
      client.call('XSETID s 1-2'),
      new ErrorReply('ERR The ID specified in XSETID is smaller than the target stream top item'),
    );
    client.call('XDEL s 1-2 1-3');
    assert.deepEqual(
      client.call('XSETID s 1-2'),
      new ErrorReply('ERR The ID specified in XSETID is smaller than current max_deleted_entry_id'),
    );
    assert.equal(client.call('XSETID s 9-9 ENTRIESADDED 70 MAXDELETEDID 8-0'), OK);
    assert.equal(client.call('XADD s 9-* f v'), '9-10');
    assert.equal(about(client, 's')['entries-added'], 71);
  });
});
