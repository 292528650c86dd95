/**
 * Commands at sizes that programs use, which have the same limits inside a script or transaction as outside.
 */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ErrorReply, OK, type Reply, SetReply } from '../../../lib/redis/reply.ts';
import { THOROUGH_ONLY } from '../../../lib/testing/thorough.ts';
import { PausedRead } from '../execution/paused-command.ts';
import { Caller } from '../testing/caller.ts';
import { queued } from '../testing/commands.arbitrary.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { encodeTransaction } from '../wrappers/multi-exec.ts';

const MIB = 2 ** 20;

function numbers(count: number): string[] {
  return Array.from({ length: count }, (_, index) => String(index));
}

function withMemory(mebibytes: number, caller = new Caller()): Caller {
  caller.store.executor.execute(INTERNAL.scriptMemory, [String(mebibytes * MIB)], caller);
  return caller;
}

function transaction(caller: Caller, commands: readonly string[][]): Reply {
  return caller.store.executor.execute(INTERNAL.exec, encodeTransaction([], 0, commands.map(queued)), caller);
}

function messageOf(reply: Reply): string {
  assert.ok(reply instanceof ErrorReply);
  return reply.message;
}

describe('with the default budget of work', THOROUGH_ONLY, () => {
  it('a transaction has 100,000 commands', () => {
    const caller = withMemory(64);
    const commands = numbers(50_000).flatMap((key) => [
      ['SET', key, '1'],
      ['EXPIRE', key, '600'],
    ]);
    assert.deepEqual((transaction(caller, commands) as Reply[]).slice(-2), [OK, 1]);
    assert.equal(caller.call('DBSIZE'), 50_000);
  });

  it('a script trims a backlog of 100,000 jobs, and finds keys among them', () => {
    const caller = withMemory(128);
    const ids = numbers(100_000);
    for (const id of ids) caller.words('HSET', `job:${id}`, 'data', 'x');
    caller.words('ZADD', 'done', ...ids.slice(0, 50_000).flatMap((id) => [id, id]));
    caller.words('ZADD', 'done', ...ids.slice(50_000).flatMap((id) => [id, id]));
    assert.equal(caller.words('EVAL', "return #redis.call('KEYS', '*99999')", '0'), 1);
    const trim = `for _, id in ipairs(redis.call('ZRANGE', KEYS[1], 0, -101)) do
        redis.call('HGET', 'job:' .. id, 'parent')
        redis.call('DEL', 'job:' .. id, 'job:' .. id .. ':logs')
      end
      return redis.call('ZREMRANGEBYRANK', KEYS[1], 0, -101)`;
    assert.equal(caller.words('EVAL', trim, '1', 'done'), 99_900);
    assert.equal(caller.call('DBSIZE'), 101);
  });

  it('a script unites, sorts and pops 100,000 members', () => {
    const caller = new Caller();
    caller.words('SADD', 'tag', ...numbers(100_000));
    for (const call of ["'SUNION', 'tag', 'other'", "'SORT', 'tag'", "'SPOP', 'tag', 100000"])
      assert.equal(caller.words('EVAL', `return #redis.call(${call})`, '0'), 100_000, call);
  });

  it('a consumer gets a backlog of 5,000 entries at once', () => {
    const caller = new Caller();
    caller.call('XGROUP CREATE s g 0 MKSTREAM');
    for (const index of numbers(5_000)) caller.call(`XADD s 1-${index} f v`);
    const read = "return #redis.call('XREADGROUP', 'GROUP', 'g', 'a', 'STREAMS', 's', '>')[1][2]";
    assert.equal(caller.words('EVAL', read, '0'), 5_000);
    const [cursor, claimed] = caller.call('XAUTOCLAIM s g b 0 - COUNT 9000 JUSTID') as [string, Reply[]];
    assert.deepEqual([cursor, claimed.length], ['0-0', 5_000]);
  });
});

function filled(): Caller {
  const caller = new Caller();
  const members = numbers(20_000).map((number) => number.padStart(100, '0'));
  caller.words('SADD', 'set', ...members);
  caller.words('RPUSH', 'list', ...members);
  caller.words('ZADD', 'zset', ...members.flatMap((member) => ['0', member]));
  return caller;
}

function assertRefused(caller: Caller, lines: readonly string[], error: RegExp): void {
  const { revision } = caller.store.state;
  for (const line of lines) {
    const words = line.split(' ');
    assert.match(messageOf(caller.call(line)), error, line);
    assert.match(messageOf(transaction(caller, [['SET', 'a', '1'], words])), error, line);
    assert.match(messageOf(caller.words('EVAL', 'redis.pcall(unpack(ARGV))', '0', ...words)), error, line);
  }
  assert.equal(caller.store.state.revision, revision);
}

describe('a command over a budget', () => {
  it('of work changes nothing, and the error names the setting', () => {
    const lines = ['SUNIONSTORE to set', 'SORT list', 'SPOP set 20000', 'ZPOPMIN zset 20000', 'SMEMBERS set'];
    assertRefused(filled().setWorkBudget(1_000_000), lines, /work-budget/);
  });

  it('of memory changes nothing', () => {
    const lines = [
      'SUNION set x',
      'ZUNION 1 zset',
      'SORT list',
      'LPOP list 20000',
      'SPOP set 20000',
      'ZPOPMIN zset 20000',
      'SRANDMEMBER set -20000',
    ];
    assertRefused(withMemory(2, filled()), lines, /memory budget of 2097152 bytes/);
  });

  it('of memory may fill the quota, but not exceed it by more than that budget', () => {
    const caller = withMemory(1, filled());
    caller.store.state.growth = { quotaBytes: caller.store.quota.usedBytes + 100_000, diskFull: false };
    assertRefused(
      caller,
      ['COPY list to', 'SUNIONSTORE to set', 'ZRANGESTORE to zset 0 -1'],
      /memory budget/,
    );
    caller.store.state.growth = { quotaBytes: 100 * MIB, diskFull: false };
    assert.equal(caller.call('SUNIONSTORE to set'), 20_000);
  });

  it('of memory for paused reads runs without a pause', () => {
    const caller = withMemory(4, filled());
    const { code, args } = queued(['SUNION', 'set', 'x']);
    const begin = (): unknown => caller.store.executor.begin(code, args, caller);
    const first = begin();
    assert.ok(first instanceof PausedRead);
    assert.ok(begin() instanceof SetReply);
    first.close();
    assert.ok(begin() instanceof PausedRead);
  });
});
