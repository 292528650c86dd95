import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply, OK, type Reply } from '../../../lib/redis/reply.ts';
import { Caller } from '../testing/caller.ts';
import { queued } from '../testing/commands.arbitrary.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { encodeTransaction } from '../wrappers/multi-exec.ts';

const MOVES = [
  'RPOPLPUSH waiting active',
  'LMOVE waiting active RIGHT LEFT',
  'BRPOPLPUSH waiting active 0',
  'BLMOVE waiting active RIGHT LEFT 0',
];

function fullStore(version = 4): Caller {
  const caller = new Caller();
  caller.store.state.agreedVersion = version;
  caller.call('LPUSH waiting a b c');
  caller.call('SET lock token PX 1000');
  caller.store.state.growth = { quotaBytes: 1, diskFull: false };
  return caller;
}

function inScript(caller: Caller, ...lines: string[]): Reply {
  const calls = lines.map((line) => `reply = redis.call('${line.split(' ').join("', '")}')`);
  return caller.words('EVAL', `local reply ${calls.join(' ')} return reply`, '0');
}

function assertRefused(reply: Reply, what: string): void {
  assert.match(reply instanceof ErrorReply ? reply.message : 'no error', /^OOM /, what);
}

test('over the quota, a job can move to another list: directly, in a script and in a transaction', () => {
  for (const move of MOVES) {
    const caller = fullStore();
    assert.equal(caller.call(move), 'a');
    assert.equal(inScript(caller, move), 'b');
    const transaction = encodeTransaction([], 0, [queued(move.split(' '))]);
    assert.deepEqual(caller.store.executor.execute(INTERNAL.exec, transaction, caller), ['c']);
    assertRefused(caller.call('LPUSH waiting d'), move);
  }
});

test('over the quota, a script that has taken a job can record that', () => {
  assert.equal(inScript(fullStore(), 'RPOPLPUSH waiting active', 'HSET job state active'), 1);
});

test('over the quota, a script can renew a lock, but cannot take or change one', () => {
  const caller = fullStore();
  assert.deepEqual(inScript(caller, 'SET lock token px 30000'), OK);
  assert.equal(caller.call('PTTL lock'), 30_000);
  for (const line of ['SET lock other PX 9', 'SET new token PX 9', 'SET waiting a PX 9', 'SET lock token'])
    assertRefused(inScript(caller, line), line);
  caller.nowMs += 30_000;
  assertRefused(inScript(caller, 'SET lock token PX 9'), 'an expired lock');
});

test('version 3 refuses moves and renewals over the quota', () => {
  const caller = fullStore(3);
  for (const move of MOVES) assertRefused(caller.call(move), move);
  for (const line of ['RPOPLPUSH waiting active', 'SET lock token PX 9'])
    assertRefused(inScript(caller, line), line);
});
