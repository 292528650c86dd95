import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ErrorReply, type Reply } from '../../../lib/redis/reply.ts';
import { Caller } from '../testing/caller.ts';
import { queued } from '../testing/commands.arbitrary.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { encodeTransaction } from '../wrappers/multi-exec.ts';
import { sha1 } from './compiled-chunks.ts';

const BUDGET_STEPS = 40_000_000;
const STEPS_PER_WORK = 500;
/** It takes two steps for each turn. */
const LOOP = "redis.call('INCR', 'n') for i = 1, tonumber(ARGV[1]) do end return 1";
const ENDLESS = '1e15';
const HALF_OF_BUDGET = '1e7';

function newCaller(): Caller {
  return new Caller().setWorkBudget(BUDGET_STEPS);
}

function messageOf(reply: Reply): string {
  assert.ok(reply instanceof ErrorReply);
  return reply.message;
}

/** Returns how many budgets the commands have cost. Each is a batch of its own. */
function budgetsUsed({ store, nowMs }: Caller, commands: readonly ReturnType<typeof queued>[]): number {
  const before = store.work.total;
  for (const [slot, { code, args }] of commands.entries()) {
    store.executor.beginBatch(slot, 0);
    messageOf(store.executor.execute(code, args, { nowMs, random: 0.5 }));
  }
  return ((store.work.total - before) * STEPS_PER_WORK) / BUDGET_STEPS;
}

describe('a runaway script', () => {
  it('is undone, and the error names the setting', () => {
    const caller = newCaller();
    assert.match(
      messageOf(caller.words('EVAL', LOOP, '0', ENDLESS)),
      /budget of 40000000 steps.*work-budget/,
    );
    assert.equal(caller.call('GET n'), null);
  });

  for (const [title, budgetsMax, commandOf] of [
    ['itself', 2, () => queued(['EVAL', LOOP, '0', ENDLESS])],
    ['different scripts', 3, (index: number) => queued(['EVAL', `${LOOP} -- ${index}`, '0', ENDLESS])],
    [
      'transactions',
      2,
      () => ({ code: INTERNAL.exec, args: encodeTransaction([], 0, [queued(['EVAL', LOOP, '0', ENDLESS])]) }),
    ],
  ] as const) {
    it(`costs little in a burst of ${title}`, () => {
      const burst = Array.from({ length: 30 }, (_, index) => commandOf(index));
      assert.ok(budgetsUsed(newCaller(), burst) < budgetsMax);
    });
  }

  for (const [title, budgetsMax, textOf] of [
    ['the same text', 1.5, () => LOOP],
    ['different texts', 2.5, (index: number) => `${LOOP} -- ${index}`],
  ] as const) {
    it(`leaves time for others if a client sends ${title} again after each reply`, () => {
      // A slow processor needs this long for the budget.
      const budgetMs = 400;
      const caller = newCaller();
      const endMs = caller.nowMs + 4 * budgetMs;
      let budgets = 0;
      for (let index = 0; caller.nowMs < endMs; index += 1) {
        const used = budgetsUsed(caller, [queued(['EVAL', textOf(index), '0', ENDLESS])]);
        budgets += used;
        caller.nowMs += Math.max(100, Math.ceil(used * budgetMs));
      }
      assert.ok(budgets < budgetsMax, `the scripts have cost ${budgets} budgets`);
    });
  }

  it('leaves other scripts and its own short calls alone, and may soon run in full again', () => {
    const caller = newCaller();
    caller.words('EVAL', LOOP, '0', ENDLESS);
    assert.match(messageOf(caller.words('EVAL', LOOP, '0', HALF_OF_BUDGET)), /^BUSY .*changed nothing/);
    assert.equal(caller.words('EVAL', LOOP, '0', '100000'), 1);
    assert.equal(caller.words('EVAL', `${LOOP} -- another`, '0', HALF_OF_BUDGET), 1);
    caller.nowMs += 2_000;
    assert.equal(caller.words('EVAL', LOOP, '0', HALF_OF_BUDGET), 1);
    assert.equal(caller.call('GET n'), '3');
  });

  it('may run in full as soon as the budget is changed', () => {
    const caller = newCaller();
    caller.words('EVAL', LOOP, '0', '3e7');
    assert.equal(caller.setWorkBudget(2 * BUDGET_STEPS).words('EVAL', LOOP, '0', '3e7'), 1);
  });

  it('stays throttled on a replica that starts from a snapshot', () => {
    const caller = newCaller();
    caller.words('EVAL', LOOP, '0', ENDLESS);
    const restored = new Caller(caller.store.createEmpty());
    for (const image of caller.store.openView().definitions) restored.store.state.definitions.restore(image);
    assert.match(messageOf(restored.words('EVAL', LOOP, '0', HALF_OF_BUDGET)), /^BUSY/);
  });

  it('that only reads is throttled on its replica, and does not affect the log', () => {
    const caller = newCaller();
    const text = 'for i = 1, tonumber(ARGV[1]) do end return 1';
    caller.words('EVAL', text, '0', '1');
    const digest = caller.store.state.digest.text;
    caller.words('EVALSHA_RO', sha1(text), '0', ENDLESS);
    assert.match(messageOf(caller.words('EVALSHA_RO', sha1(text), '0', HALF_OF_BUDGET)), /^BUSY/);
    assert.equal(caller.store.state.digest.text, digest);
    assert.equal(caller.words('EVAL', text, '0', HALF_OF_BUDGET), 1);
  });

  it('does not begin a command that exceeds what is left of its budget', () => {
    const caller = new Caller().setWorkBudget(5_000_000);
    caller.words('SADD', 's', ...Array.from({ length: 5_000 }, (_, index) => `m${index}`));
    const union = queued(['EVAL', "for i = 1, 2e6 do end redis.call('SUNIONSTORE', 't', 's')", '0']);
    assert.equal(caller.call('SUNIONSTORE u s'), 5_000);
    assert.ok(budgetsUsed(caller, [union]) * BUDGET_STEPS < 5_100_000);
  });
});
