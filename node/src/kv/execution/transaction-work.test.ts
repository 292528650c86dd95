/**
 * What a transaction may cost everybody, however little its commands say. Version 3 cuts it short, which
 * shows how work is counted.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { queued } from '../testing/commands.arbitrary.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { ErrorReply, OK } from '../../../lib/redis/reply.ts';
import type { Reply } from '../../../lib/redis/reply.ts';
import { Store } from '../store.ts';
import { encodeTransaction } from '../wrappers/multi-exec.ts';
import { PausedRead } from './paused-command.ts';

const CONTEXT = { nowMs: 1_000, random: 0.5 };
const LONG = 'x'.repeat(4 * 1024 * 1024);

function storeOfVersion3(): Store {
  const store = new Store();
  store.state.agreedVersion = 3;
  return store;
}

function run(store: Store, ...words: string[]): Reply {
  const { code, args } = queued(words);
  return store.executor.execute(code, args, CONTEXT);
}

function execute(store: Store, commands: string[][]): Reply[] {
  const args = encodeTransaction([], 0, commands.map(queued));
  return store.executor.execute(INTERNAL.exec, args, CONTEXT) as Reply[];
}

/** The number of a transaction's commands that were executed before it reached its work limit. */
function executed(store: Store, commands: string[][]): number {
  const replies = execute(store, commands);
  const cut = replies.findIndex(
    (reply) => reply instanceof ErrorReply && /takes too long/.test(reply.message),
  );
  return cut < 0 ? replies.length : cut;
}

function repeated(times: number, words: (index: number) => string[]): string[][] {
  return Array.from({ length: times }, (_, index) => words(index));
}

test('a transaction that changes long values by a little is cut short', () => {
  for (const [name, words] of [
    ['APPEND', () => ['APPEND', 'long', 'x']],
    ['COPY', (index: number) => ['COPY', 'long', `copy${index}`]],
    [
      'RENAME',
      (index: number) => ['RENAME', index % 2 === 0 ? 'long' : 'other', index % 2 === 0 ? 'other' : 'long'],
    ],
    ['SETRANGE', () => ['SETRANGE', 'long', '0', 'x']],
    ['SETBIT', (index: number) => ['SETBIT', 'long', '0', String((index + 1) % 2)]],
    ['GET', () => ['GET', 'long']],
    ['GETRANGE', () => ['GETRANGE', 'long', '0', '-1']],
  ] as const) {
    const store = storeOfVersion3();
    run(store, 'SET', 'long', LONG);
    const bytesBefore = store.quota.usedBytes;
    assert.ok(executed(store, repeated(300, words)) < 50, name);
    assert.ok(store.quota.usedBytes - bytesBefore < 160 * 1024 * 1024, name);
  }
});

test('behind PXKV.STOPONERROR the first error ends a transaction', () => {
  const store = storeOfVersion3();
  const [counts, fails] = [
    ['INCR', 'n'],
    ['LPOP', 'n'],
  ];
  const replies = execute(store, [counts, fails, ['PXKV.STOPONERROR'], counts, fails, counts, counts]);
  assert.deepEqual(
    replies.map((reply) => (reply instanceof ErrorReply ? reply.message.split(' ')[0] : reply)),
    [1, 'WRONGTYPE', OK, 2, 'WRONGTYPE', 'ERR', 'ERR'],
  );
  assert.equal(run(store, 'GET', 'n'), '2');
  assert.deepEqual(run(store, 'PXKV.STOPONERROR'), new ErrorReply('ERR PXKV.STOPONERROR without MULTI'));
});

/** A pattern that backtracks at each character of such a key. */
const SLOW_PATTERN = `*${'a'.repeat(3_990)}b`;

test('a command that matches keys with a pattern for too long is refused', () => {
  const store = storeOfVersion3();
  run(store, 'SET', 'a'.repeat(64 * 1024), '1');
  for (const words of [
    ['SCAN', '0', 'MATCH', SLOW_PATTERN],
    ['KEYS', SLOW_PATTERN],
  ]) {
    const [reply] = execute(store, [words]);
    assert.ok(reply instanceof ErrorReply, words[0]);
    assert.match(reply.message, /more than 4194304 steps/);
    assert.ok(
      executed(
        store,
        repeated(100, () => words),
      ) < 10,
      words[0],
    );
  }
  assert.ok(run(store, 'KEYS', SLOW_PATTERN) instanceof ErrorReply);
});

/** Backtracks at each `a`, but terminates after half a million steps for each of these keys. */
const PATIENT_PATTERN = `*${'a'.repeat(500)}[0-9]*b`;
const PATIENT_KEYS = Array.from({ length: 20 }, (_, index) => `${'a'.repeat(2_000)}${index}b`).toSorted();

/** Runs `KEYS` to its end, and returns the number of turns that it took. */
function turnsOfKeys(store: Store, pattern: string): number {
  const read = store.executor.begin(queued(['KEYS', '*']).code, [pattern], { nowMs: 0, random: 0 });
  assert.ok(read instanceof PausedRead);
  let turns = 1;
  while (read.steps.next().done !== true) turns += 1;
  read.close();
  return turns;
}

test('KEYS lets others run after some steps, and finds all the same', () => {
  const store = storeOfVersion3();
  for (const name of PATIENT_KEYS) run(store, 'SET', name, '1');
  const turns = turnsOfKeys(store, PATIENT_PATTERN);
  assert.deepEqual(run(store, 'KEYS', PATIENT_PATTERN), PATIENT_KEYS);
  assert.ok(turns > 10, `${turns} turns`);
});

test('KEYS lets others run after a few MiB of long keys, even if none of them matches', () => {
  const store = storeOfVersion3();
  for (let index = 0; index < 256; index += 1) run(store, 'SET', String(index).padEnd(32 * 1024, 'k'), '1');
  const turns = turnsOfKeys(store, '?');
  assert.ok(turns >= 4, `${turns} turns`);
});

test('SCAN ends early where its pattern takes long, and finds everything over several calls', () => {
  const store = storeOfVersion3();
  for (const name of PATIENT_KEYS) run(store, 'SET', name, '1');
  const found: string[] = [];
  let cursor = '0';
  let calls = 0;
  do {
    const reply = run(store, 'SCAN', cursor, 'COUNT', '10000', 'MATCH', PATIENT_PATTERN);
    const [next, keys] = reply as [string, string[]];
    found.push(...keys);
    cursor = next;
    calls += 1;
  } while (cursor !== '0');
  assert.deepEqual(found.toSorted(), PATIENT_KEYS);
  assert.ok(calls > 10, `${calls} calls`);
});

test('a transaction with patterns that are costly to read is cut short', () => {
  const store = storeOfVersion3();
  const words = ['SCAN', '0', 'MATCH', '[a]'.repeat(1_365)];
  assert.ok(
    executed(
      store,
      repeated(1_000, () => words),
    ) < 300,
  );
});

test('an older release matches for as long as it takes, and so do we where it is a part of the state', () => {
  const store = storeOfVersion3();
  store.state.agreedVersion = 1;
  run(store, 'SET', 'a'.repeat(10_000), '1');
  assert.deepEqual(
    execute(store, [
      ['KEYS', SLOW_PATTERN],
      ['SCAN', '0', 'MATCH', SLOW_PATTERN],
    ]),
    [[], ['0', []]],
  );
});

test('a transaction that counts with extreme numbers is cut short', () => {
  const store = storeOfVersion3();
  for (const [value, amount] of [
    ['1e4900', '1e-4900'],
    ['0', '9e4932'],
    ['0', '1'.repeat(4_900)],
    ['0', `0.${'1'.repeat(5_000)}`],
    ['0', '0x1p-16445'],
  ] as const) {
    const words = (index: number): string[] =>
      index % 2 === 0 ? ['SET', 'f', value] : ['INCRBYFLOAT', 'f', amount];
    assert.ok(executed(store, repeated(2_000, words)) < 600, `${value} ${amount.slice(0, 10)}`);
  }
  assert.equal(
    executed(
      store,
      repeated(3_000, () => ['INCRBYFLOAT', 'n', '1.5']),
    ),
    3_000,
  );
});

test('a transaction passes the quota by one command at most, and what makes the data smaller continues', () => {
  const store = storeOfVersion3();
  run(store, 'SET', 'long', 'x'.repeat(100_000));
  store.state.growth = { quotaBytes: 1_000_000, diskFull: false };
  const copies = repeated(50, (index) => ['COPY', 'long', `copy${index}`]);
  const replies = execute(store, [...copies, ['DEL', 'copy0'], ['DEL', 'copy1'], ['SET', 'small', '1']]);
  assert.ok(store.quota.usedBytes <= 1_100_000, `${store.quota.usedBytes} bytes`);
  assert.ok(replies[49] instanceof ErrorReply && replies[49].message.startsWith('OOM '));
  assert.deepEqual(replies.slice(50), [1, 1, OK]);
  store.state.agreedVersion = 1;
  execute(store, copies);
  assert.ok(
    store.quota.usedBytes > 5_000_000,
    'an older release looks at the quota before the transaction alone',
  );
});

test('a transaction is cut at the same command whatever a replica did before', () => {
  const stores = [storeOfVersion3(), storeOfVersion3()] as const;
  for (const store of stores) run(store, 'SET', 'long', LONG);
  for (let index = 0; index < 1_000; index += 1) stores[1].work.charge(0.1);
  const commands = repeated(300, (index) => ['APPEND', 'long', 'x'.repeat(index)]);
  const counts = stores.map((store) => executed(store, commands));
  assert.equal(counts[0], counts[1]);
  assert.equal(stores[0].state.digest.text, stores[1].state.digest.text);
});

test('an older release cuts no transaction, and neither do we while the cluster has agreed on its version', () => {
  const store = storeOfVersion3();
  store.state.agreedVersion = 1;
  run(store, 'SET', 'long', LONG);
  assert.equal(
    executed(
      store,
      repeated(300, () => ['APPEND', 'long', 'x']),
    ),
    300,
  );
});

test('a transaction of many small commands is done whole, and as in an older release below version 3', () => {
  const sets = repeated(20_000, (index) => ['SET', `k${index}`, '1']);
  const store = storeOfVersion3();
  assert.ok(execute(store, sets).every((reply) => reply === OK));
  store.state.agreedVersion = 2;
  assert.deepEqual(
    execute(store, sets),
    new ErrorReply('ERR a transaction has at most 10000 commands, with at most 10000 keys in all'),
  );
  const names = sets.map(([, name]) => name as string);
  assert.deepEqual(
    run(store, 'DEL', ...names),
    new ErrorReply('ERR too many keys: a command or a transaction names at most 10000'),
  );
  assert.equal(executed(store, sets.slice(0, 10_000)), 8_000);
  store.state.agreedVersion = 3;
  assert.equal(run(store, 'DEL', ...names), 20_000);
});
