/** The rules for hash slots, wherever a request takes effect. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keySlot } from '../../../lib/redis/key-slot.ts';
import { OK, type Reply } from '../../../lib/redis/reply.ts';
import { OUT_OF_MEMORY } from '../error-replies.ts';
import { commandByName } from './registry.ts';
import { OUT_OF_TURN } from './session-request.ts';
import { Store } from '../store.ts';
import { HIGH_IS_ELSEWHERE } from '../testing/shard-keys.ts';
import { encodeTxn } from '../wrappers/conditional-txn.ts';
import { inDatabase } from '../wrappers/in-database.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { encodeTransaction, type QueuedCommand, type Watch } from '../wrappers/multi-exec.ts';
import { encodeOnce } from '../wrappers/session-command.ts';
import { encodedBytes, piecesOf } from '../wrappers/uploaded-request.ts';
import { OwnedSlots } from '../sharding/owned-slots.ts';
import {
  ALL_SLOTS_IN_SCRIPT,
  CROSS_DATABASE,
  CROSS_SLOT,
  FOREIGN_PATTERN,
  NotOwned,
  SPLIT_PENDING,
} from '../sharding/refusals.ts';
import { slotOfRequest } from './request-slot.ts';

type Request = string | QueuedCommand;

const CONTEXT = { nowMs: 1_000, random: 0.5 };
const SESSION = '0123456789abcdef';
const LOWER_HALF = {
  shard: 0,
  slots: { first: 0, last: 8_191 },
  shards: [],
  isSweeping: false,
  needsJoin: false,
};

function parsed(request: Request): QueuedCommand {
  if (typeof request !== 'string') return request;
  const [name = '', ...args] = request.split(' ');
  return {
    code: name === 'SELECT' ? INTERNAL.select : (commandByName(name) ?? assert.fail(name)).code,
    args,
  };
}

function script(text: string, ...keys: string[]): QueuedCommand {
  return { ...parsed('EVAL'), args: [text, `${keys.length}`, ...keys] };
}

function transaction(commands: Request[], ...watches: Watch[]): QueuedCommand {
  return { code: INTERNAL.exec, args: encodeTransaction(watches, 0, commands.map(parsed)) };
}

function inOther(request: Request): QueuedCommand {
  const { code, args } = parsed(request);
  return inDatabase(1, 'write', code, args);
}

function once(sequence: number, request: Request): QueuedCommand {
  const { code, args } = parsed(request);
  return { code: INTERNAL.once, args: encodeOnce({ session: SESSION, sequence }, args.join(), code, args) };
}

/** Returns a store that has given away the upper half of its hash slots after these requests. */
function shardAfter(...requests: Request[]) {
  const store = new Store();
  const run = (request: Request): Reply => {
    const { code, args } = parsed(request);
    return store.executor.execute(code, args, CONTEXT);
  };
  for (const request of requests) run(request);
  store.state.shard = new OwnedSlots(LOWER_HALF, true);
  return { store, run };
}

function assertSlot(expected: ReturnType<typeof slotOfRequest>, ...requests: Request[]): void {
  for (const { code, args } of requests.map(parsed))
    assert.equal(slotOfRequest(code, args), expected, args.join(' '));
}

test('every key of a request counts, and no other argument does', () => {
  assertSlot(
    keySlot('bar'),
    'MSET bar foo {bar}2 foo',
    'BLPOP bar 0',
    'XINFO STREAM bar',
    'SPUBLISH bar foo',
  );
  assertSlot(
    undefined,
    'TIME',
    'PUBLISH bar foo',
    'OBJECT HELP',
    'GET',
    'EVAL x 9 bar',
    inOther('DEL bar foo'),
  );
  const comparisons = [{ key: 'foo', condition: { kind: 'exists', expected: '' } }] as const;
  const failure = [{ code: INTERNAL.get, args: ['bar'] }];
  assertSlot(
    CROSS_SLOT,
    'RENAME bar foo',
    'BITOP AND bar bar foo',
    'ZUNIONSTORE bar 1 foo',
    'SORT bar STORE foo',
    'XREAD COUNT 1 STREAMS bar foo 0 0',
    'GEORADIUS bar 0 0 1 m STOREDIST foo',
    once(1, transaction(['GET bar', 'GET foo'])),
    transaction(['GET bar'], { key: 'foo', revision: 0 }),
    { code: INTERNAL.txn, args: encodeTxn({ comparisons, success: [], failure }) },
  );
});

test('the patterns of SORT must fix the hash tag of its key', () => {
  assertSlot(keySlot('bar'), 'SORT bar BY nosort GET #', 'SORT_RO bar BY w{bar}* GET {bar}*->field');
  const patterns = ['*', '{foo}*', '*{bar}', '{}{bar}*', '{bar*}', '*->{bar}'];
  assertSlot(FOREIGN_PATTERN, ...patterns.map((pattern) => `SORT bar GET ${pattern}`));
});

test('the other databases have no hash slots, stay on shard 0, and exchange no keys with database 0', () => {
  const { store, run } = shardAfter();
  const allowed = [inOther('MSET bar 1 foo 2'), inOther('MOVE foo 2'), 'SWAPDB 1 2', inOther('FLUSHDB')];
  assert.deepEqual(allowed.map(run), [OK, 1, OK, OK]);
  for (const request of [
    'SWAPDB 1 0',
    'MOVE bar 1',
    inOther('COPY bar bar DB 0'),
    transaction(['SET bar 1', 'SELECT 1', 'SET bar 1']),
    inOther(script("redis.call('SELECT', 0) redis.call('SET', 'bar', 1)")),
  ])
    assert.equal(run(request), CROSS_DATABASE);
  store.state.shard = new OwnedSlots({ ...LOWER_HALF, shard: 1 }, false);
  for (const request of allowed) assert.deepEqual(run(request), new NotOwned(0));
  assert.equal(run(inOther('FLUSHALL')), OK);
});

test('a script that leaves its hash slot is rolled back with its transaction, and cannot catch the error', () => {
  const { store, run } = shardAfter();
  for (const [request, refusal] of [
    [script("redis.call('SET', 'bar', 1) redis.pcall('GET', 'foo')"), CROSS_SLOT],
    [script("pcall(redis.call, 'SET', 'foo', 1)"), HIGH_IS_ELSEWHERE],
    [script('return 1', 'foo'), HIGH_IS_ELSEWHERE],
    [transaction(['SET bar 1', script("redis.call('SET', 'foo', 1)")]), CROSS_SLOT],
    [transaction(['SET bar 1', 'FLUSHDB']), SPLIT_PENDING],
    [transaction([], { key: 'foo', revision: 7 }), HIGH_IS_ELSEWHERE],
  ] as const) {
    assert.deepEqual(run(request), refusal);
    assert.equal(store.state.revision, 0, 'RedirectionChangesNothing');
  }
  assert.equal(run(script("return redis.call('INCR', '{bar}undeclared')", 'bar')), 1);
});

test('a script lists keys only with a pattern that fixes the hash tag', () => {
  const { run } = shardAfter('MSET {bar}1 x {foo}1 x');
  const call = (words: string): Reply => run(script(`return redis.call(${words})`));
  assert.deepEqual(call("'SCAN', 0, 'match', '{bar}*', 'COUNT', 5"), ['0', ['{bar}1']]);
  assert.deepEqual(call("'KEYS', '{foo}*'"), HIGH_IS_ELSEWHERE);
  for (const words of [
    "'KEYS', '{ba?}*'",
    "'SCAN', 0, 'MATCH', '{bar}*', 'MATCH', '*'",
    "'FLUSHALL'",
    "'DBSIZE'",
  ])
    assert.equal(call(words), ALL_SLOTS_IN_SCRIPT);
});

test('a session repeats its stored reply for a moved key, and a redirection uses no sequence number', () => {
  assert.deepEqual(shardAfter().run(once(1, 'INCR foo')), HIGH_IS_ELSEWHERE);
  const { run } = shardAfter({ code: INTERNAL.openSession, args: [SESSION] }, once(1, 'INCR foo'));
  assert.deepEqual(run(once(1, 'INCR foo')), [1, 1]);
  assert.deepEqual(run(once(2, 'INCR foo')), HIGH_IS_ELSEWHERE);
  assert.deepEqual(run(once(2, script("redis.call('INCR', 'foo')"))), HIGH_IS_ELSEWHERE);
  assert.deepEqual(run(once(2, 'INCR bar')), [0, 1]);
});

test("no request of a gateway's connection overtakes one that must be sent again", () => {
  const { store } = shardAfter({
    code: INTERNAL.openConnection,
    args: ['gateway', '1', '1', 'default', '1', '1'],
  });
  const send = (position: number, request: Request): unknown => {
    const { code, args } = parsed(request);
    return store.executor.beginInSession(
      { handle: 1, position, previous: position - 1, confirmed: 0 },
      code,
      args,
      CONTEXT,
    );
  };
  for (const request of ['GET foo', 'LPOP foo', script("redis.call('INCR', 'foo')")])
    assert.deepEqual([send(1, request), send(2, 'INCR bar')], [HIGH_IS_ELSEWHERE, OUT_OF_TURN]);
  assert.deepEqual([send(1, 'FLUSHDB'), send(2, 'INCR bar')], [SPLIT_PENDING, OUT_OF_TURN]);
  // A gateway sends DEL again in parts, but cannot divide RENAME.
  assert.deepEqual([send(1, 'DEL bar foo'), send(2, 'INCR bar')], [CROSS_SLOT, OUT_OF_TURN]);
  assert.deepEqual([send(1, 'RENAME bar foo'), send(2, 'INCR bar')], [CROSS_SLOT, 1]);
});

test('an uploaded request is checked when it runs', () => {
  const { code, args } = parsed('SET foo value');
  const { run } = shardAfter(
    { code: INTERNAL.beginUpload, args: ['1-1-1', `${encodedBytes(args)}`, '100'] },
    { code: INTERNAL.uploadPiece, args: ['1-1-1', '0', ...piecesOf(args, 100)] },
  );
  assert.deepEqual(run({ code: INTERNAL.runUpload, args: ['1-1-1', `${code}`] }), HIGH_IS_ELSEWHERE);
});

test('a full shard still redirects the writes for other shards', () => {
  const { store, run } = shardAfter('SET bar 1');
  store.state.growth = { quotaBytes: 1, diskFull: false };
  assert.deepEqual(['SET bar 2', 'SET foo 2'].map(run), [OUT_OF_MEMORY, HIGH_IS_ELSEWHERE]);
});

test('a command is checked in the database in which a failed SELECT has left its transaction', () => {
  const { store, run } = shardAfter();
  assert.equal(run(transaction(['SELECT 999', 'SET foo 1'])), CROSS_DATABASE);
  assert.equal(store.state.revision, 0, 'RedirectionChangesNothing');
});
