/**
 * Scripts call random commands of all data types. A rollback leaves no trace, and a restored replica computes
 * the same results.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lasting } from '../../node/src/kv/database/changes/change-listener.ts';
import { queued, wordsArbitrary } from '../../node/src/kv/testing/commands.arbitrary.ts';
import { commandByName } from '../../node/src/kv/execution/registry.ts';
import { INTERNAL } from '../../node/src/kv/wrappers/internal-codes.ts';
import { encodeTransaction } from '../../node/src/kv/wrappers/multi-exec.ts';
import { VERSION } from '../../node/src/paxos/cluster-version.ts';
import { ErrorReply, type Reply } from '../../node/lib/redis/reply.ts';
import { Caller } from '../../node/src/kv/testing/caller.ts';
import { restored, snapshotOf } from '../../node/src/storage/snapshot/format/testing/store-snapshots.ts';
import * as fc from '../../node/lib/testing/fast-check.ts';
import { FAMILIES } from '../testing/families/all-families.ts';
import { keyArbitrary, one, type Words, words } from '../testing/families/family.ts';

const RUNS = { numRuns: Number(process.env['PAXOSKV_TEST_RUNS'] ?? 8) };

/**
 * The arguments are commands, each preceded by its number of words. If a key is given, the script runs out of
 * memory at the end.
 */
const SCRIPT = `local at, replies = 1, {}
while at <= #ARGV do
  replies[#replies + 1] = redis.pcall(unpack(ARGV, at + 1, at + ARGV[at]))
  at = at + ARGV[at] + 1
end
if KEYS[1] then string.rep('x', 2 ^ 29) end
return replies`;

const NUMBERS = Array.from({ length: 600 }, (_, index) => String((index * 37) % 600));
const PAIRS = NUMBERS.flatMap((number) => [number, number.padEnd(70, 'x')]);
/** Commands that make the key `a` span many pages. */
const FILLINGS: Readonly<Record<string, readonly Words[]>> = {
  hashes: [['HSET', 'a', ...PAIRS]],
  lists: [['RPUSH', 'a', ...PAIRS]],
  sets: [['SADD', 'a', ...PAIRS]],
  'sorted sets': [['ZADD', 'a', ...PAIRS]],
  'consumer groups': [
    ['XGROUP', 'CREATE', 'a', 'g', '0', 'MKSTREAM'],
    ...NUMBERS.map((number) => ['XADD', 'a', '1-*', 'field', number]),
    ['XREADGROUP', 'GROUP', 'g', 'x', 'COUNT', '300', 'STREAMS', 'a', '>'],
  ],
  streams: NUMBERS.map((_, index) => ['XADD', 'a', `1-${index}`, 'field', 'x'.repeat(70)]),
};

const GENERAL = fc.oneof(
  wordsArbitrary,
  words(one('RENAME', 'COPY', 'PUBLISH'), keyArbitrary, keyArbitrary),
  words('HPEXPIRE', keyArbitrary, one('1', '1000'), 'FIELDS', '2', '1', '2'),
  words(one('SPOP', 'SRANDMEMBER', 'HRANDFIELD', 'ZRANDMEMBER'), keyArbitrary, '3'),
  words(one('HSCAN', 'SSCAN', 'ZSCAN'), keyArbitrary, '0'),
  words('DUMP', keyArbitrary),
);

function script(commands: readonly Words[], ending?: 'runs away'): Words {
  const keys = ending === undefined ? ['0'] : ['1', ending];
  return ['EVAL', SCRIPT, ...keys, ...commands.flatMap((each) => [String(each.length), ...each])];
}

function upperCased([name = '', ...args]: Words): Words {
  return [name.toUpperCase(), ...args];
}

/** Applies one transaction in its own batch, followed by the work that a replica does between batches. */
function apply(caller: Caller, ...commands: Words[]): { replies: Reply[]; work: number } {
  const { store } = caller;
  caller.nowMs += 3;
  store.state.timeMs = caller.nowMs;
  store.executor.beginBatch(1, 0);
  store.expiry.expireDue(caller.nowMs, 1);
  const args = encodeTransaction([], 0, commands.map(queued));
  const replies = store.executor.execute(INTERNAL.exec, args, {
    nowMs: caller.nowMs,
    random: 0.3,
  }) as Reply[];
  store.effects.release();
  while (store.reclaimer.reclaim());
  return { replies, work: store.work.counted };
}

/** Everything that watchers and subscribers get from now on. */
function listen({ store }: Caller): unknown[][] {
  const heard: unknown[][] = [];
  const note = (...event: unknown[]): void => void heard.push(event.map(lasting));
  store.changes.setListener({
    forgottenThrough: 0,
    beforeFlush: () => undefined,
    put: ({ key, value, previous, revision, createRevision, version, expiresAtMs, type, database }) =>
      note(key, value, previous, revision, createRevision, version, expiresAtMs, type, database),
    removed: note,
    cleared: note,
    swapped: note,
    skipped: note,
    revisionBytesMax: Infinity,
  });
  store.effects.recordsKeys = true;
  store.effects.listener = (effects) => note(effects.filter(({ kind }) => kind !== 'command'));
  return heard;
}

/** A long string is reported as a handle that refers to its store. */
function contentOf(value: unknown): unknown {
  return (value as { read?: () => unknown } | undefined)?.read?.() ?? value;
}

function assertSameState(left: Caller, right: Caller): void {
  const [first, second] = [left, right].map(({ store }) => [
    store.quota.usedBytes,
    store.storage.records.expiring,
    store.storage.records.sizeByType,
    store.expiry.earliestExpiryMs(),
  ]);
  assert.deepEqual(first, second);
  assert.ok(snapshotOf(left.store).equals(snapshotOf(right.store)), 'the snapshots are equal');
}

/** Calls `fail` on both stores, before and during a snapshot. Nothing may tell them apart afterwards. */
function assertNoTrace(
  tried: Caller,
  twin: Caller,
  after: readonly Words[],
  fail: (caller: Caller) => void,
): void {
  const [first, second] = [tried, twin].map((caller) => {
    const heard = listen(caller);
    fail(caller);
    let replies: Reply[] | undefined;
    const snapshot = snapshotOf(caller.store, () => {
      if (replies !== undefined) return;
      fail(caller);
      replies = apply(caller, script(after)).replies;
    });
    return {
      heard: heard.map((event) => event.map(contentOf)),
      replies,
      snapshot: snapshot.toString('latin1'),
    };
  });
  assert.deepEqual(first, second);
  assertSameState(tried, twin);
}

for (const [title, family] of Object.entries(FAMILIES)) {
  const commands = fc.array(fc.oneof({ arbitrary: family.requests, weight: 4 }, GENERAL), {
    maxLength: 30,
    size: 'max',
  });
  const filled = (before: readonly Words[], version = VERSION): Caller => {
    const caller = new Caller();
    caller.store.state.agreedVersion = version;
    apply(caller, script([...(FILLINGS[title] ?? []), ['COPY', 'a', 'b'], ...before]));
    return caller;
  };

  test(`a runaway script leaves ${title}, their listeners and a snapshot in progress as if it had called nothing`, async () => {
    const property = fc.property(
      commands,
      fc.option(commands, { freq: 2 }),
      commands,
      commands,
      (before, kept, undone, after) => {
        // Version 3 undoes the script alone, and keeps the rest of its transaction.
        const [tried, twin] = [filled(before, 3), filled(before, 3)];
        assertNoTrace(tried, twin, after, (caller) => {
          const { replies } = apply(
            caller,
            script(kept ?? []),
            script(caller === tried ? undone : [], 'runs away'),
          );
          assert.match((replies[1] as ErrorReply).message, /has changed nothing/);
        });
      },
    );
    await fc.assert(property, RUNS);
  });

  test(`a transaction that reaches a limit leaves ${title}, their listeners and an open snapshot untouched`, async () => {
    const endings = fc.constantFrom(script([], 'runs away'), [
      'BITFIELD',
      'bits',
      'SET',
      'u8',
      String(2 ** 32 - 1),
      '1',
    ]);
    const property = fc.property(
      commands,
      commands,
      commands,
      endings,
      commands,
      (before, direct, scripted, ending, after) => {
        const [tried, twin] = [filled(before), filled(before)];
        const known = direct.filter(([name = '']) => commandByName(name.toUpperCase()) !== undefined);
        assertNoTrace(tried, twin, after, (caller) => {
          const changes = caller === tried ? [...known.map(upperCased), script(scripted)] : [];
          const { replies } = apply(caller, ...changes, ending);
          assert.match((replies as Reply as ErrorReply).message, /transaction was rolled back/);
        });
      },
    );
    await fc.assert(property, RUNS);
  });

  test(`a script about ${title} gets the same replies for the same work on a replica that was restored`, async () => {
    const property = fc.property(commands, commands, (before, after) => {
      const original = filled(before);
      const copy = restored(snapshotOf(original.store));
      copy.nowMs = original.nowMs;
      listen(copy);
      const outcome = apply(original, script(after));
      assert.ok(!(outcome.replies[0] instanceof ErrorReply));
      assert.deepEqual(apply(copy, script(after)), outcome);
      assertSameState(original, copy);
    });
    await fc.assert(property, RUNS);
  });
}
