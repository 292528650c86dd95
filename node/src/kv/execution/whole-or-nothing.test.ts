/** WholeOrNothing: a transaction or a script that reaches one of our limits changes nothing and says so. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { queued } from '../testing/commands.arbitrary.ts';
import { encodeTxn } from '../wrappers/conditional-txn.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { encodeTransaction, type QueuedCommand } from '../wrappers/multi-exec.ts';
import { ErrorReply, OK, type Reply } from '../../../lib/redis/reply.ts';
import { encodeOnce } from '../wrappers/session-command.ts';
import { Caller } from '../testing/caller.ts';

type Words = readonly string[];

const MIB = 1024 * 1024;
const SESSION = '0123456789abcdef';
const ROLLED_BACK = /^ERR the transaction was rolled back and has changed nothing/;
const RUNAWAY = ['EVAL', "string.rep('x', 2 ^ 29)", '0'];

function repeated<Item>(count: number, item: (index: number) => Item): Item[] {
  return Array.from({ length: count }, (_, index) => item(index));
}

function transaction(commands: readonly (Words | QueuedCommand)[]): QueuedCommand {
  const all = commands.map((command) => ('code' in command ? command : queued(command)));
  return { code: INTERNAL.exec, args: encodeTransaction([], 0, all) };
}

function send({ store, nowMs }: Caller, { code, args }: QueuedCommand): Reply {
  store.executor.beginBatch(1, 0);
  return store.executor.execute(code, args, { nowMs, random: 0.5 });
}

function library(name: string): string {
  return `#!lua name=${name}\nredis.register_function('${name}', function() return 1 end)`;
}

function changesOfDefinitions(name: string): QueuedCommand[] {
  return [
    { code: INTERNAL.setUser, args: ['SETUSER', name, 'on'] },
    { code: 512, args: ['SET', 'slowlog-max-len', String(name.length)] },
    { code: 584, args: ['FLUSH'] },
    { code: 582, args: ['LOAD', `return '${name}'`] },
    { code: 587, args: ['FLUSH'] },
    { code: 585, args: ['LOAD', library(name)] },
  ];
}

function put(key: string, bytes: number): QueuedCommand {
  return { code: INTERNAL.put, args: [key, 'x'.repeat(bytes), '', '', ''] };
}

function messageOf(reply: Reply): string {
  assert.ok(reply instanceof ErrorReply, 'the reply is one error');
  return reply.message;
}

/** Has values that are close to the limits of single commands. */
function filled(): Caller {
  const caller = new Caller().setWorkBudget(100_000_000);
  caller.words('SADD', 'set', ...repeated(5_000, String));
  caller.words('SET', 'live', 'old');
  caller.words('SET', 'long', 'x'.repeat(8 * MIB));
  for (let part = 0; part < 10; part += 1) {
    caller.words('RPUSH', 'list', ...repeated(27_000, String));
  }
  return caller;
}

const OVER_A_LIMIT: readonly (readonly [Words, RegExp])[] = [
  [['SETRANGE', 'long', String(200 * MIB), 'x'], /exceeds the memory budget/],
  [['SETRANGE', 'other', String(256 * MIB), 'x'], /exceeds the memory budget/],
  [['SETBIT', 'other', String(2 ** 31), '1'], /exceeds the memory budget/],
  [['BITFIELD', 'other', 'SET', 'u8', String(2 ** 32 - 1), '1'], /bit offset.*at most 536870912 bytes/],
  [['MGET', ...repeated(9, () => 'long')], /reply is too large/],
  [['SCAN', '0', 'MATCH', 'x'.repeat(70_000)], /pattern is longer/],
  [['SORT', 'list'], /memory budget/],
  [['SUNION', ...repeated(30, () => 'set')], /raise work-budget/],
  [['PFCOUNT', ...repeated(7_000, String)], /raise work-budget/],
];

test('a command over its own limit rolls back its transaction or script, also through pcall', () => {
  const caller = filled();
  const { revision } = caller.store.state;
  const bytes = caller.store.quota.usedBytes;
  for (const [words, limit] of OVER_A_LIMIT) {
    const whole = messageOf(send(caller, transaction([['DEL', 'live'], words, ['SET', 'after', '1']])));
    assert.match(whole, ROLLED_BACK);
    assert.match(whole, limit);
    for (const call of ['call', 'pcall']) {
      const script = `redis.call('DEL', 'live') redis.${call}(unpack(ARGV)) return redis.call('SET', 'after', 1)`;
      const message = messageOf(send(caller, queued(['EVAL', script, '0', ...words])));
      assert.match(message, /has changed nothing/, words[0]);
    }
    assert.deepEqual(caller.words('MGET', 'live', 'after'), ['old', null], words[0]);
  }
  caller.store.state.definitions.clear('evaluated');
  assert.deepEqual([caller.store.state.revision, caller.store.quota.usedBytes], [revision, bytes]);
});

test('errors that Redis gives too fail only their own command', () => {
  const caller = new Caller();
  const replies = send(
    caller,
    transaction([
      ['SET', 'a', 'text'],
      ['LPUSH', 'a', '1'],
      ['INCR', 'a'],
      ['SETBIT', 'a', String(2 ** 32), '1'],
      ['SETRANGE', 'a', String(512 * MIB), 'x'],
      ['EVAL', "redis.call('SET', 'b', 1) error('failed')", '0'],
      ['MGET', 'a', 'b'],
    ]),
  ) as Reply[];
  assert.deepEqual(
    replies.map((reply) => (reply instanceof ErrorReply ? 'error' : reply)),
    [OK, 'error', 'error', 'error', 'error', 'error', ['text', '1']],
  );
});

test('a script that fails after a limit of our Lua is rolled back, however the error travels', () => {
  const caller = new Caller();
  const deep = 'local function deep(n) return n > 0 and 1 + deep(n - 1) or 0 end';
  for (const failing of [
    'deep(15000)',
    'coroutine.wrap(deep)(15000)',
    'local ok, e = pcall(deep, 15000) error(e)',
    'local ok, e = pcall(deep, 15000) do return redis.error_reply(e) end',
    "string.find(string.rep('a', 600), string.rep('a?', 600))",
    "cmsgpack.unpack(string.rep('\\145', 600) .. '\\1')",
    "cjson.decode_max_depth(2000) cjson.decode(string.rep('[', 1100) .. string.rep(']', 1100))",
    "assert(loadstring('return {' .. string.rep('1,', 130000) .. '}'))",
  ]) {
    const reply = send(caller, queued(['EVAL', `${deep} redis.call('SET', 'a', 1) ${failing}`, '0']));
    assert.match(messageOf(reply), /has changed nothing/, failing);
    assert.equal(caller.call('EXISTS a'), 0, failing);
  }
  assert.equal(caller.words('EVAL', `${deep} pcall(deep, 15000) return redis.call('INCR', 'a')`, '0'), 1);
});

test('the commands and scripts of a transaction share one memory budget', () => {
  const caller = new Caller();
  send(caller, { code: INTERNAL.scriptMemory, args: [String(32 * MIB)] });
  caller.words('SET', 'k', 'x'.repeat(7 * MIB));
  const read = ['MGET', 'k', 'k', 'k'];
  const script = ['EVAL', "return #string.rep('x', 12 * 2 ^ 20)", '0'];
  for (const second of [read, script]) {
    assert.ok(Array.isArray(send(caller, transaction([second]))));
    assert.match(
      messageOf(send(caller, transaction([read, second]))),
      /rolled back.*budget of 33554432 bytes/,
    );
  }
});

test('after PXKV.ROLLBACKONERROR any error rolls back the transaction', () => {
  const caller = new Caller();
  const fails = ['LPOP', 'n'];
  const commands = [['INCR', 'n'], fails, ['PXKV.ROLLBACKONERROR'], ['INCR', 'n']];
  assert.match(
    messageOf(send(caller, transaction([...commands, fails]))),
    /rolled back.*command 5 failed: WRONGTYPE/,
  );
  assert.equal(caller.call('GET n'), null);
  assert.equal((send(caller, transaction(commands)) as Reply[]).at(-1), 2);
  assert.equal(messageOf(caller.call('PXKV.ROLLBACKONERROR')), 'ERR PXKV.ROLLBACKONERROR without MULTI');
});

test('an XCLAIM that cannot claim all its entries rolls back its transaction', () => {
  const caller = new Caller();
  const ids = repeated(3_000, (index) => `1-${index + 1}`);
  send(caller, { code: INTERNAL.scriptMemory, args: [String(MIB)] });
  caller.call('XGROUP CREATE s g 0 MKSTREAM');
  for (const id of ids) caller.call(`XADD s ${id} f v`);
  for (let reads = 0; reads < 3; reads += 1) caller.call('XREADGROUP GROUP g a COUNT 1000 STREAMS s >');
  const takeOver = [
    ['XCLAIM', 's', 'g', 'b', '0', ...ids],
    ['XGROUP', 'DELCONSUMER', 's', 'g', 'a'],
  ];
  assert.match(
    messageOf(send(caller, transaction(takeOver))),
    /changed nothing.*XCLAIM exceed the memory budget/,
  );
  assert.deepEqual(caller.call('XPENDING s g'), [3_000, '1-1', '1-3000', [['a', '3000']]]);
});

test('expiring and deleting values does not count against the memory budget', () => {
  const caller = new Caller();
  send(caller, { code: INTERNAL.scriptMemory, args: [String(8 * MIB)] });
  const keys = repeated(20, (index) => `k${index}`);
  for (const key of keys) caller.words('SET', key, 'x'.repeat(MIB));
  const commands = [...keys.map((key) => ['EXPIRE', key, '100']), ...keys.map((key) => ['DEL', key])];
  assert.match(messageOf(send(caller, transaction([...commands, RUNAWAY]))), ROLLED_BACK);
  assert.deepEqual([caller.call('TTL k7'), caller.call('STRLEN k7')], [-1, MIB]);
  assert.deepEqual(
    send(caller, transaction(commands)),
    repeated(40, () => 1),
  );
});

test('a transaction that needs too much work, or too much memory, changes nothing', () => {
  const caller = new Caller().setWorkBudget(40_000_000);
  caller.words('SET', 'long', 'x'.repeat(4 * MIB));
  send(caller, { code: INTERNAL.scriptMemory, args: [String(1024 * MIB)] });
  const copies = repeated(1_000, () => ['COPY', 'long', 'copy', 'REPLACE']);
  assert.match(
    messageOf(send(caller, transaction(copies))),
    /changed nothing.*work-budget after \d+ of 1000/,
  );
  send(caller, { code: INTERNAL.scriptMemory, args: [String(64 * MIB)] });
  const reads = [['SET', 'a', '1'], ...repeated(150, () => ['GET', 'long'])];
  assert.match(messageOf(send(caller, transaction(reads))), /changed nothing.*memory budget/);
  const distinct = repeated(150, (index) => ['COPY', 'long', `copy${index}`]);
  assert.match(messageOf(send(caller, transaction(distinct))), /changed nothing.*exceeded/);
  assert.deepEqual(caller.call('KEYS *'), ['long']);
});

test('large transactions that version 3 cut short run whole', () => {
  const caller = new Caller();
  const members = repeated(20_000, (index) => [String(index), `m${index}`]).flat();
  const ranking = [
    ['DEL', 'live'],
    ['ZADD', 'new', ...members],
    ['RENAME', 'new', 'live'],
  ];
  assert.deepEqual(send(caller, transaction(ranking)), [0, 20_000, OK]);
  caller.words('ZADD', 'more', ...members.map((word) => word.replace('m', 'n')));
  const union = [
    ['ZUNIONSTORE', 'new', '2', 'live', 'more'],
    ['RENAME', 'new', 'live'],
  ];
  assert.deepEqual(send(caller, transaction(union)), [40_000, OK]);
  const fields = repeated(20, (index) => [`f${index}`, '1']).flat();
  const hashes = repeated(5_000, (index) => ['HSET', `h${index}`, ...fields]);
  assert.deepEqual(
    send(caller, transaction(hashes)),
    repeated(5_000, () => 20),
  );
});

test('deleting more than the JavaScript heap could hold is reversible, and watchers learn which keys it changed', () => {
  const caller = new Caller();
  const keys = repeated(2_500, (index) => `k${index}`).toSorted();
  for (const key of keys) caller.words('SET', key, key.padEnd(65_000, '.'));
  const heard: unknown[] = [];
  const note = (...event: unknown[]): void => void heard.push(event);
  caller.store.changes.setListener({
    forgottenThrough: 0,
    beforeFlush: () => undefined,
    put: (change) => note({ ...change }),
    removed: note,
    cleared: note,
    swapped: note,
    skipped: note,
    revisionBytesMax: MIB,
  });
  assert.match(messageOf(send(caller, transaction([['DEL', ...keys], RUNAWAY]))), ROLLED_BACK);
  assert.deepEqual([caller.call('GETRANGE k39 0 3'), heard], ['k39.', []]);
  assert.deepEqual(send(caller, transaction([['DEL', ...keys]])), [2_500]);
  assert.deepEqual(heard, [[2_501, keys, 0]]);
});

test('a rollback restores users, settings, scripts and functions, and their listeners hear nothing', () => {
  const caller = new Caller();
  const { definitions } = caller.store.state;
  let notified = 0;
  definitions.onChange('user', () => (notified += 1));
  assert.ok(Array.isArray(send(caller, transaction(changesOfDefinitions('ann')))));
  const before = [definitions.image(), definitions.bytes];
  const deleteAnn = { code: INTERNAL.deleteUsers, args: ['DELUSER', 'ann'] };
  assert.match(
    messageOf(send(caller, transaction([deleteAnn, ...changesOfDefinitions('bobby'), RUNAWAY]))),
    ROLLED_BACK,
  );
  assert.deepEqual([definitions.image(), definitions.bytes], before);
  assert.deepEqual([caller.call('FCALL ann 0'), notified], [1, 1]);
});

function publishing(payload: string, ending = ''): Words {
  return ['EVAL', `redis.call('PUBLISH', 'news', '${payload}') ${ending}`, '0'];
}

test('a transaction or a script that is rolled back publishes none of its messages', () => {
  const caller = new Caller();
  const published: string[] = [];
  const { effects } = caller.store;
  effects.listener = (released) => {
    for (const effect of released) if (effect.kind === 'message') published.push(effect.message.payload);
  };
  send(caller, transaction([publishing('before')]));
  assert.match(messageOf(send(caller, transaction([publishing('in a transaction'), RUNAWAY]))), ROLLED_BACK);
  assert.match(
    messageOf(send(caller, queued(publishing('in a script', RUNAWAY[1])))),
    /ran out of its budget/,
  );
  send(caller, queued(publishing('after')));
  effects.release();
  assert.deepEqual(published, ['before', 'after']);
});

test('the quota is checked once: a transaction that starts below it runs whole', () => {
  const caller = new Caller();
  caller.words('SET', 'long', 'x'.repeat(100_000));
  caller.store.state.growth = { quotaBytes: 1_000_000, diskFull: false };
  const copies = repeated(20, (index) => ['COPY', 'long', `copy${index}`]);
  const script = ['EVAL', "return redis.call('INCR', 'n')", '0'];
  assert.deepEqual(
    send(caller, transaction([...copies, script])),
    repeated(21, () => 1),
  );
  assert.match(
    messageOf(
      send(
        caller,
        transaction([
          ['DEL', 'n'],
          ['SET', 'a', '1'],
        ]),
      ),
    ),
    /^OOM /,
  );
  assert.match(messageOf(send(caller, transaction([['DEL', 'n'], script]))), /^OOM /);
  assert.equal(caller.call('GET n'), '1');
  const handles = ['EVAL', "return redis.pcall('INCR', 'n').err and redis.call('DEL', 'copy0')", '0'];
  assert.deepEqual(send(caller, transaction([handles])), [1]);
  const makesRoom = [['DEL', ...copies.map(([, , key = '']) => key)], script];
  assert.deepEqual(send(caller, transaction(makesRoom)), [19, 2]);
});

test('in a session, a script that meets a full disk rolls back its transaction and leaves the number free', () => {
  const caller = new Caller();
  caller.call('SET live old');
  send(caller, { code: INTERNAL.openSession, args: [SESSION] });
  const { code, args } = transaction([
    ['DEL', 'live'],
    ['EVAL', "return redis.pcall('INCR', 'n')", '0'],
  ]);
  const once = { code: INTERNAL.once, args: encodeOnce({ session: SESSION, sequence: 1 }, '', code, args) };
  caller.store.state.growth = { quotaBytes: 0, diskFull: true };
  assert.match(messageOf(send(caller, once)), /^MISCONF /);
  assert.equal(caller.call('GET live'), 'old');
  caller.store.state.growth = { quotaBytes: 0, diskFull: false };
  assert.deepEqual(
    [send(caller, once), send(caller, once)],
    [
      [0, [1, 1]],
      [1, [1, 1]],
    ],
  );
});

test('an HTTP transaction passes the quota whole, and changes nothing if one operation fails', () => {
  const caller = new Caller();
  const txn = (...success: QueuedCommand[]): Reply =>
    send(caller, { code: INTERNAL.txn, args: encodeTxn({ comparisons: [], success, failure: [] }) });
  assert.match(messageOf(txn(put('a', 1), put('b', 256 * MIB + 1))), /string exceeds maximum/);
  assert.equal(caller.store.keyspace.size, 0);
  caller.store.state.growth = { quotaBytes: 1_000, diskFull: false };
  txn(put('a', 2_000), put('b', 1));
  assert.deepEqual(caller.call('KEYS *'), ['a', 'b']);
});
