import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OK, type Reply } from '../../../../lib/redis/reply.ts';
import { restored, snapshotOf } from '../../../storage/snapshot/format/testing/store-snapshots.ts';
import { Caller } from '../../testing/caller.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';

const PASS_ON = 'return redis.call(unpack(ARGV))';

function callerWith(counts: string): Caller {
  const caller = new Caller();
  assert.equal(caller.store.executor.execute(INTERNAL.subscribers, counts.split(' '), caller), OK);
  return caller;
}

function inScript(caller: Caller, line: string): Reply {
  return caller.words('EVAL', PASS_ON, '0', ...line.split(' '));
}

test('a script counts the subscribers of the channel and of each matching pattern', () => {
  const patterns = String.raw`pattern n* 10 pattern news 100 pattern \new[r-t] 1000 pattern new 7 pattern newsy 7 pattern *x 7`;
  const caller = callerWith(`channel news 1 channel other 7 shard news 2 ${patterns}`);
  for (const each of [caller, restored(snapshotOf(caller.store))]) {
    assert.equal(inScript(each, 'PUBLISH news hello'), 1111);
    assert.equal(inScript(each, 'SPUBLISH news hello'), 2);
    assert.equal(inScript(each, 'PUBLISH unheard hello'), 0);
  }
});

test('the reply in the log is 0 outside of a script, and in version 3', () => {
  const caller = callerWith('channel news 1');
  assert.equal(caller.call('PUBLISH news hello'), 0);
  caller.store.state.agreedVersion = 3;
  assert.equal(inScript(caller, 'PUBLISH news hello'), 0);
});

test('counts take neither a revision nor any of the data quota, and outlast FLUSHALL', () => {
  const caller = callerWith('channel news 1');
  assert.deepEqual([caller.store.state.revision, caller.store.quota.usedBytes], [0, 0]);
  caller.call('FLUSHALL');
  assert.deepEqual(inScript(caller, 'PUBSUB CHANNELS'), ['news']);
});

test('only a script outside of the log sees the live counts of its replica', () => {
  const caller = callerWith('pattern logged* 1');
  caller.store.scripts.liveSubscribers = callerWith('pattern a* 1 pattern b* 1').store.state.subscribers;
  const sha = caller.words('EVAL', 'return redis.sha1hex(ARGV[1])', '0', PASS_ON) as string;
  assert.equal(inScript(caller, 'PUBSUB NUMPAT'), 1);
  assert.equal(caller.words('EVALSHA_RO', sha, '0', 'PUBSUB', 'NUMPAT'), 2);
});

function callerWithUserPatterns(): Caller {
  return callerWith(Array.from({ length: 1000 }, (_, index) => `pattern app:*:user${index} 2`).join(' '));
}

test('a script may publish thousands of messages on one channel, and each is counted exactly', () => {
  const script = "local n = 0 for i = 1, 2000 do n = n + redis.call('PUBLISH', ARGV[1], 'm') end return n";
  assert.equal(callerWithUserPatterns().words('EVAL', script, '0', 'app:room:user17'), 4000);
});

test('beyond the limit for matching, each pattern counts as one receiver until the script ends', () => {
  const script = `local counts = {}
    for i = 1, 2000 do counts[i] = redis.call('PUBLISH', 'app:' .. i .. ':user17', 'm') end
    return counts`;
  const caller = callerWithUserPatterns();
  const counts = caller.words('EVAL', script, '0') as number[];
  assert.deepEqual([counts[0], counts[30], counts.at(-1), Math.min(...counts)], [2, 2, 1000, 2]);
  // Only the first run has compiled the patterns.
  assert.deepEqual(caller.words('EVAL', script, '0'), counts);
});

test('patterns that are expensive to match do not exhaust a small budget', () => {
  const counts = `channel ${'a'.repeat(10_000)} 5 pattern x* 7 pattern *${'a'.repeat(1000)}b 7 pattern y* 7`;
  const caller = callerWith(counts).setWorkBudget(1_000_000);
  assert.equal(inScript(caller, `PUBLISH ${'a'.repeat(10_000)} hello`), 5 + 2);
});
