import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { OUT_OF_MEMORY } from '../../error-replies.ts';
import { ErrorReply, type KeyedReply, type MapReply, NULL_ARRAY } from '../../../../lib/redis/reply.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import { Caller } from '../../testing/caller.ts';

/** Creates the stream `s` with entries starting at 1-0, and the group `g`, which has not read any. */
function withGroup(entries: number, value = 'v'): Caller {
  const client = new Caller();
  client.call('XGROUP CREATE s g 0 MKSTREAM');
  for (let index = 0; index < entries; index += 1) client.words('XADD', 's', '1-*', 'f', value);
  return client;
}

function idsIn(reply: Reply): string[] {
  return (reply as KeyedReply).entries.flatMap(([, entries]) => (entries as [string][]).map(([id]) => id));
}

function consumers(client: Caller): unknown[] {
  return (client.call('XINFO CONSUMERS s g') as MapReply[]).map(({ entries }) => Object.fromEntries(entries));
}

describe('consumer groups', () => {
  it('tell when a consumer last asked from when it last got an entry', () => {
    const client = withGroup(1);
    client.call('XREADGROUP GROUP g a STREAMS s >');
    client.nowMs += 100;
    assert.equal(client.call('XREADGROUP GROUP g a STREAMS s >'), NULL_ARRAY);
    assert.deepEqual(client.call('XCLAIM s g b 101 1-0'), []);
    client.nowMs += 5;
    assert.deepEqual(consumers(client), [
      { name: 'a', pending: 1, idle: 5, inactive: 105 },
      { name: 'b', pending: 0, idle: 5, inactive: -1 },
    ]);
    assert.deepEqual(client.call('XAUTOCLAIM s g b 105 -'), ['0-0', [['1-0', ['f', 'v']]], []]);
    assert.deepEqual(client.call('XPENDING s g - + 10'), [['1-0', 'b', 0, 2]]);
  });

  it('lag by the entries ahead of them, and by an unknown number before a deleted one', () => {
    const client = withGroup(9);
    const read = 'XREADGROUP GROUP g a COUNT 2 STREAMS s >';
    const lags = [read, 'XTRIM s MAXLEN 4', 'XDEL s 1-7', read, read].map((line) => {
      client.call(line);
      return (client.call('XINFO GROUPS s') as MapReply[])[0]?.entries.at(-1)?.[1];
    });
    assert.deepEqual(lags, [7, 4, null, null, 0]);
  });

  it('deliver nothing when one of the streams has no such group', () => {
    const client = withGroup(1);
    assert(client.call('XREADGROUP GROUP g a STREAMS s other > >') instanceof ErrorReply);
    assert.deepEqual(consumers(client), []);
    assert.deepEqual(idsIn(client.call('XREADGROUP GROUP g a STREAMS s >')), ['1-0']);
  });

  it('deliver and claim a long backlog in parts in version 3, each entry once', () => {
    const most = 2_000;
    const client = withGroup(most + 1);
    client.store.state.agreedVersion = 3;
    assert.equal(new Set(idsIn(client.call('XREADGROUP GROUP g a STREAMS s >'))).size, most);
    assert.deepEqual(idsIn(client.call('XREADGROUP GROUP g a STREAMS s >')), [`1-${most}`]);
    const [cursor] = client.call('XAUTOCLAIM s g b 0 - COUNT 1000000 JUSTID') as Reply[];
    assert.equal(cursor, `1-${most}`);
    assert.equal(client.call('XGROUP DELCONSUMER s g b'), most);
    assert.deepEqual(client.call('XPENDING s g'), [1, cursor, cursor, [['a', '1']]]);
  });

  it('end a reply at half of the memory budget, and leave the others unread', () => {
    const client = withGroup(9, 'x'.repeat(2 * 1024 * 1024));
    assert.equal(idsIn(client.call('XREADGROUP GROUP g a STREAMS s >')).length, 8);
    assert.deepEqual(idsIn(client.call('XREADGROUP GROUP g a STREAMS s >')), ['1-8']);
  });

  it('count in the size of the data until they are destroyed', () => {
    const client = withGroup(500);
    client.call('XGROUP DESTROY s g');
    const bytes = client.store.quota.usedBytes;
    for (const group of ['g', 'h']) {
      client.call(`XGROUP CREATE s ${group} 0`);
      client.call(`XREADGROUP GROUP ${group} a STREAMS s >`);
    }
    client.call('XAUTOCLAIM s g b 0 -');
    client.call('XACK s g 1-7');
    assert(client.store.quota.usedBytes > bytes + 50_000);
    for (const group of ['g', 'h']) client.call(`XGROUP DESTROY s ${group}`);
    assert.equal(client.store.quota.usedBytes, bytes);
  });

  it('keep working over the quota, but no new ones are created', () => {
    const client = withGroup(1);
    client.store.state.growth = { ...client.store.state.growth, quotaBytes: 1 };
    assert.equal(client.call('XGROUP create s h 0'), OUT_OF_MEMORY);
    assert.deepEqual(idsIn(client.call('XREADGROUP GROUP g a STREAMS s >')), ['1-0']);
    assert.equal(client.call('XACK s g 1-0'), 1);
    assert.equal(client.call('XGROUP DESTROY s g'), 1);
  });
});
