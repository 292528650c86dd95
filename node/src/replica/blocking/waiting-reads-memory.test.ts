import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setScriptMemory } from '../../kv/state/script-memory.ts';
import { Caller } from '../../kv/testing/caller.ts';
import { queued } from '../../kv/testing/commands.arbitrary.ts';
import { ErrorReply, NULL_ARRAY } from '../../../lib/redis/reply.ts';
import type { Outcome } from '../replica-api.ts';
import { ReadGuard } from '../apply/read-guard.ts';
import { WaitingReads } from './waiting-reads.ts';

test('blocked reads are refused at the memory limit, until others leave or are answered', () => {
  const caller = new Caller();
  // Half of this holds two reads of about 1,200 bytes.
  setScriptMemory(caller.store.state, 6_000);
  const reads = new WaitingReads({
    store: () => caller.store,
    nowMs: () => 0,
    guard: new ReadGuard(),
    availability: { isCutOff: false },
    read: () => assert.fail('no read fails here, so none is repeated'),
  });
  const { code, args } = queued('XREAD BLOCK 0 STREAMS s $'.split(' '));
  const leaves: (() => void)[] = [];
  const isRefused = (): boolean => {
    const outcomes: Outcome[] = [];
    const sink = reads.wrapSink(code, args, {
      settle: (_token, outcome) => outcomes.push(outcome),
      beginWait: (_token, leave) => leaves.push(leave),
    });
    sink.settle(0, NULL_ARRAY);
    return outcomes.some((each) => each instanceof ErrorReply && each.message.startsWith('OOM '));
  };
  assert.deepEqual([isRefused(), isRefused(), isRefused(), reads.count], [false, false, true, 2]);
  leaves[0]?.();
  assert.deepEqual([isRefused(), isRefused()], [false, true]);
  caller.call('XADD s 1 f v');
  reads.work(caller);
  assert.deepEqual([isRefused(), isRefused(), isRefused()], [false, false, true]);
});
