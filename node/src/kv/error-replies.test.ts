/**
 * Clients automatically retry a request that got no reply, so the error for a retry must not claim that the
 * first attempt had no effect.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { queued } from './testing/commands.arbitrary.ts';
import { INTERNAL } from './wrappers/internal-codes.ts';
import { isGrowthRefusal } from './error-replies.ts';
import { ErrorReply, OK } from '../../lib/redis/reply.ts';
import type { Reply } from '../../lib/redis/reply.ts';
import { Store } from './store.ts';
import { encodeTxn } from './wrappers/conditional-txn.ts';

const CONTEXT = { nowMs: 1_000, random: 0.5 };

function run(store: Store, ...words: string[]): Reply {
  const { code, args } = queued(words);
  return store.executor.execute(code, args, CONTEXT);
}

/** The errors of a store of that version when its disk is full, and when a transaction reads too much. */
function refusals(agreedVersion: number): readonly Reply[] {
  const store = new Store();
  store.state.agreedVersion = agreedVersion;
  assert.equal(run(store, 'SET', 'long', 'x'.repeat(8 * 1024 * 1024)), OK);
  const get = { code: INTERNAL.get, args: ['long'] };
  const reads = encodeTxn({ comparisons: [], success: [get, get, get], failure: [] });
  const tooLarge = store.executor.execute(INTERNAL.txn, reads, CONTEXT);
  store.state.growth = { quotaBytes: 0, diskFull: true };
  return [run(store, 'INCR', 'n'), tooLarge];
}

test('a refusal speaks of the present request alone', () => {
  const [full, tooLarge] = refusals(3);
  assert.ok(isGrowthRefusal(full));
  assert.deepEqual(
    full,
    new ErrorReply(
      'MISCONF the disk is full: this request was not executed, only reads and commands that free memory are allowed',
    ),
  );
  assert.deepEqual(
    tooLarge,
    new ErrorReply(
      'REPLYTOOLARGE the values that the transaction reads are over 16777216 bytes: this request was not executed',
    ),
  );
});

test('below version 3 refusals are those of an older release, since replicas agree on replies, too', () => {
  const [full, tooLarge] = refusals(2);
  assert.ok(isGrowthRefusal(full));
  assert.deepEqual(
    full,
    new ErrorReply(
      'MISCONF the disk is full: nothing was done, only reads and commands that free memory are allowed',
    ),
  );
  assert.deepEqual(
    tooLarge,
    new ErrorReply(
      'REPLYTOOLARGE the values that the transaction reads are over 16777216 bytes: nothing was done',
    ),
  );
});
