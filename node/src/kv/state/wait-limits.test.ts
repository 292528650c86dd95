import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ErrorReply, Reply } from '../../../lib/redis/reply.ts';
import type { WaitPlan } from '../keyspace/wait-plan.ts';
import { Caller } from '../testing/caller.ts';
import { queued } from '../testing/commands.arbitrary.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { setScriptMemory } from './script-memory.ts';
import { WAITING, Waits } from './waits.ts';

test('blocked clients take at most half of the memory budget, and large ones leave room for others', () => {
  const caller = new Caller();
  const { state, executor, commands } = caller.store;
  setScriptMemory(state, 400_000);
  let clients = 0;
  const block = (keyCount: number): Reply => {
    clients += 1;
    const keys = Array.from({ length: keyCount }, (_, at) => `${clients}:${at}`);
    const { code, args } = queued(['BLPOP', 'shared', 'shared', ...keys, '0']);
    return executor.execute(INTERNAL.beginWait, ['p', String(clients), '0', String(code), ...args], caller);
  };
  for (const [keyCount, bytesMax] of [
    [50, 150_000],
    [1, 200_000],
  ] as const) {
    const replies = Array.from({ length: 100 }, () => block(keyCount));
    assert.equal(replies[0], WAITING);
    assert.match((replies.at(-1) as ErrorReply).message, new RegExp(`^OOM .* ${bytesMax} bytes`));
    assert.ok(state.waits.bytes <= bytesMax);
  }
  caller.call(`RPUSH ${clients + 1}:0 job`);
  assert.deepEqual(block(50), [`${clients}:0`, 'job'], 'a command that need not block is served');

  const restored = new Waits();
  restored.restore(state.waits.image(), (code, args) => commands.planWait(code, args) as WaitPlan);
  assert.equal(restored.bytes, state.waits.bytes);
  executor.execute(INTERNAL.endWaitsOf, ['p'], caller);
  assert.equal(state.waits.bytes, 0);
});
