/**
 * A short request must not fill the heap with copies of long values. Once in the log, it would crash every
 * replica, again after each restart.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { queued } from '../testing/commands.arbitrary.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { REPLY_BYTES_MAX } from '../limits.ts';
import { encodeTransaction } from '../wrappers/multi-exec.ts';
import { ErrorReply, type Reply } from '../../../lib/redis/reply.ts';
import { Caller } from '../testing/caller.ts';

const LONG = 'x'.repeat(REPLY_BYTES_MAX / 16);

function filled(): Caller {
  const client = new Caller();
  for (const line of ['SET k', 'HSET h f', 'SADD s', 'ZADD z 1', 'XADD x 1 f'])
    client.call(`${line} ${LONG}`);
  return client;
}

function isRefused(reply: Reply | undefined): boolean {
  return reply instanceof ErrorReply && /too (?:long|large)|memory budget/.test(reply.message);
}

for (const [name, argsOf] of Object.entries({
  MGET: (times: number) => ' k'.repeat(times),
  HMGET: (times: number) => ` h${' f'.repeat(times)}`,
  XREAD: (times: number) => ` STREAMS${' x'.repeat(times)}${' 0'.repeat(times)}`,
})) {
  test(`${name} stops reading at the limit of a reply that is built as a whole`, () => {
    const client = filled();
    assert.ok(!(client.call(name + argsOf(7)) instanceof ErrorReply));
    assert.match((client.call(name + argsOf(9)) as ErrorReply).message, /memory budget of 33554432 bytes/);
    client.store.state.agreedVersion = 3;
    assert.ok(!(client.call(name + argsOf(15)) instanceof ErrorReply));
    assert.ok(isRefused(client.call(name + argsOf(17))));
  });
}

test('during an upgrade MGET answers as the older release does, with one copy of each value', () => {
  const client = filled();
  client.store.state.agreedVersion = 2;
  const before = process.memoryUsage.rss();
  const values = client.call(`MGET absent${' k'.repeat(100)}`) as Reply[];
  assert.ok(values[0] === null && values[100] === LONG);
  assert.ok(process.memoryUsage.rss() - before < 25 * LONG.length);
});

for (const line of ['HSCAN h 0', 'XREAD STREAMS x 0', 'ZRANDMEMBER z 1 WITHSCORES', 'XINFO STREAM x']) {
  test(`a transaction counts the texts nested in the replies of ${line}`, () => {
    const client = filled();
    client.store.state.agreedVersion = 3;
    const commands = Array.from({ length: 40 }, () => queued(line.split(' ')));
    const replies = client.store.executor.execute(
      INTERNAL.exec,
      encodeTransaction([], 0, commands),
      client,
    ) as Reply[];
    assert.ok(!(replies[0] instanceof ErrorReply));
    assert.ok(isRefused(replies.at(-1)));
    client.store.state.agreedVersion = 4;
    const outcome = client.store.executor.execute(INTERNAL.exec, encodeTransaction([], 0, commands), client);
    assert.match((outcome as ErrorReply).message, /rolled back.*memory budget/);
  });
}

for (const [add, pop, count] of [
  ['SADD k', 'SPOP k 17', 'SCARD k'],
  ['ZADD k 1', 'ZPOPMAX k 17', 'ZCARD k'],
] as const) {
  test(`${pop} takes no elements for a reply that cannot be sent`, () => {
    const client = new Caller();
    for (let index = 0; index < 18; index += 1) client.call(`${add} ${index}${LONG}`);
    assert.ok(isRefused(client.call(pop)));
    assert.equal(client.call(count), 18);
  });
}

test('a scan returns long values over several calls, whatever its count', () => {
  const client = new Caller();
  for (let index = 0; index < 17; index += 1) client.words('HSET', 'h', String(index), LONG);
  let cursor = '0';
  let fields = 0;
  do {
    const [next, found] = client.call(`HSCAN h ${cursor} COUNT 1000`) as [string, string[]];
    assert.ok(found.length / 2 < 16);
    fields += found.length / 2;
    cursor = next;
  } while (cursor !== '0');
  assert.equal(fields, 17);
});

for (const [add, pop, count] of [
  ['SADD k', 'SPOP k 16', 'SCARD k'],
  ['ZADD k 0.1234567', 'ZMPOP 1 k MIN COUNT 16', 'ZCARD k'],
  ['RPUSH k', 'LMPOP 1 k LEFT COUNT 16', 'LLEN k'],
] as const) {
  test(`${pop} takes no elements that fit into a reply only without their framing in version 3`, () => {
    const client = new Caller();
    client.store.state.agreedVersion = 3;
    const text = LONG.slice(count === 'ZCARD k' ? 20 : 8);
    for (let index = 0; index < 16; index += 1) client.call(`${add} ${index}${text}`);
    assert.ok(isRefused(client.call(pop)));
    assert.equal(client.call(count), 16);
  });
}
