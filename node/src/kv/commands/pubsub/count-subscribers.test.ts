import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply, OK, type Reply } from '../../../redis/reply.ts';
import { restored, snapshotOf } from '../../../snapshot/format/testing/store-snapshots.ts';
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

test('patterns that are expensive to match end a script at its budget', () => {
  const caller = callerWith(`pattern *${'a'.repeat(1000)}b 1`).setWorkBudget(1_000_000);
  const reply = inScript(caller, `PUBLISH ${'a'.repeat(10_000)} hello`);
  assert.ok(reply instanceof ErrorReply);
  assert.match(reply.message, /ran out of its budget/);
});
