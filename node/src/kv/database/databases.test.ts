import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply, OK, type Reply } from '../../../lib/redis/reply.ts';
import { contentDigestOf } from '../../storage/snapshot/format/content-digest.ts';
import {
  restored,
  snapshotChunks,
  snapshotOf,
} from '../../storage/snapshot/format/testing/store-snapshots.ts';
import { TrialLoad } from '../../storage/snapshot/trial-load.ts';
import * as fc from '../../../lib/testing/fast-check.ts';
import { commandByName } from '../execution/registry.ts';
import { Caller } from '../testing/caller.ts';
import { inDatabase } from '../wrappers/in-database.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { encodeTransaction, type QueuedCommand, type Watch } from '../wrappers/multi-exec.ts';

const DATABASES = [0, 1, 15];
const KEYS = ['a', 'b'];
const OUT_OF_RANGE = new ErrorReply('ERR DB index is out of range');

function queued([name = '', ...args]: readonly string[]): QueuedCommand {
  return { code: name === 'SELECT' ? INTERNAL.select : (commandByName(name)?.code ?? 0), args };
}

function execute(caller: Caller, database: number, { code, args }: QueuedCommand): Reply {
  const { store, nowMs } = caller;
  store.state.timeMs = nowMs;
  const sent = inDatabase(database, store.commands.byCode(code).access, code, args);
  return store.executor.execute(sent.code, sent.args, { nowMs, random: 0.5 });
}

function call(caller: Caller, database: number, line: string): Reply {
  return execute(caller, database, queued(line.split(' ')));
}

function exec(caller: Caller, database: number, lines: readonly string[][], watches: Watch[] = [], at = 0) {
  const args = encodeTransaction(watches, at, lines.map(queued));
  return execute(caller, database, { code: INTERNAL.exec, args });
}

type Value = string | string[];

/** Databases as plain maps. A value is a string or a list. */
class Model {
  databases = new Map(DATABASES.map((index) => [index, new Map<string, Value>()]));

  /** Returns the database that is selected afterwards. */
  apply(selected: number, [name, key = '', ...rest]: readonly string[]): number {
    const at = (index: unknown) => this.databases.get(Number(index)) as Map<string, Value>;
    const here = at(selected);
    const value = here.get(key);
    if (name === 'SELECT') return Number(key);
    if (name === 'SET') here.set(key, rest[0] as string);
    else if (name === 'RPUSH' && typeof value !== 'string') here.set(key, [...(value ?? []), ...rest]);
    else if (name === 'DEL') here.delete(key);
    else if (name === 'FLUSHDB') here.clear();
    else if (name === 'FLUSHALL') for (const each of this.databases.values()) each.clear();
    else if (name === 'SWAPDB') {
      const [first, second] = [at(key), at(rest[0])];
      this.databases.set(Number(key), second).set(Number(rest[0]), first);
    } else if (name === 'COPY' && value !== undefined) at(rest[2]).set(rest[0] as string, value);
    else if (name === 'MOVE' && value !== undefined && !at(rest[0]).has(key)) {
      at(rest[0]).set(key, value);
      here.delete(key);
    }
    return selected;
  }

  assertHeldBy(caller: Caller): void {
    for (const [index, values] of this.databases) {
      assert.equal(call(caller, index, 'DBSIZE'), values.size);
      for (const [key, value] of values) {
        const found = call(caller, index, typeof value === 'string' ? `GET ${key}` : `LRANGE ${key} 0 -1`);
        assert.ok(JSON.stringify(found) === JSON.stringify(value), `${key} in database ${index}`);
      }
    }
  }
}

const anyDatabase = fc.constantFrom(...DATABASES);
const index = anyDatabase.map(String);
const key = fc.constantFrom(...KEYS);
const tag = fc.nat(99).map(String);
/** Short strings and lists are in their records. The others have pages, pieces or long entries. */
const elements = fc.oneof(
  tag.map((text) => [text]),
  tag.map((text) => Array.from({ length: 600 }, (_, at) => `${text}:${at}`.padEnd(40, '.'))),
  tag.map((text) => [text.repeat(40_000)]),
);
const text = fc.oneof(
  { weight: 4, arbitrary: tag },
  { weight: 1, arbitrary: tag.map((each) => each.repeat(270_000)) },
);
const change: fc.Arbitrary<string[]> = fc.oneof(
  { weight: 3, arbitrary: fc.tuple(key, text).map((args) => ['SET', ...args]) },
  { weight: 5, arbitrary: fc.tuple(key, elements).map(([name, more]) => ['RPUSH', name, ...more]) },
  { weight: 1, arbitrary: key.map((name) => ['DEL', name]) },
  { weight: 3, arbitrary: fc.tuple(key, index).map((args) => ['MOVE', ...args]) },
  {
    weight: 3,
    arbitrary: fc.tuple(key, key, index).map(([a, b, to]) => ['COPY', a, b, 'DB', to, 'REPLACE']),
  },
  { weight: 2, arbitrary: fc.tuple(index, index).map((args) => ['SWAPDB', ...args]) },
  { weight: 1, arbitrary: fc.constantFrom('FLUSHDB', 'FLUSHDB', 'FLUSHALL').map((name) => [name]) },
);
const step = fc.record({
  database: anyDatabase,
  kind: fc.constantFrom('alone', 'transaction', 'rollback'),
  commands: fc.array(
    fc.oneof({ weight: 3, arbitrary: change }, { weight: 1, arbitrary: index.map((to) => ['SELECT', to]) }),
    { minLength: 1, maxLength: 8 },
  ),
});
type Step = typeof step extends fc.Arbitrary<infer Drawn> ? Drawn : never;

function perform(caller: Caller, model: Model, { database, kind, commands }: Step): void {
  if (kind === 'rollback') {
    const failing = [...commands, ['PXKV.ROLLBACKONERROR'], ['SELECT', '16']];
    assert.match((exec(caller, database, failing) as ErrorReply).message, /rolled back/);
    return;
  }
  const sent = kind === 'alone' ? commands.filter(([name]) => name !== 'SELECT') : commands;
  if (kind === 'alone') for (const words of sent) execute(caller, database, queued(words));
  else assert.ok(Array.isArray(exec(caller, database, sent)));
  sent.reduce((selected, words) => model.apply(selected, words), database);
}

function digestOf(caller: Caller): string {
  const chunks = snapshotChunks(caller.store);
  return contentDigestOf({ next: () => chunks.next().value as Uint8Array | undefined });
}

test('databases follow a model through transactions, rollbacks and snapshots taken meanwhile', async () => {
  const steps = fc.array(step, { minLength: 2, maxLength: 10 });
  await fc.assert(
    fc.property(steps, steps, (before, during) => {
      const caller = new Caller();
      const model = new Model();
      for (const each of before) {
        perform(caller, model, each);
        model.assertHeldBy(caller);
      }
      const earlier = new Model();
      earlier.databases = structuredClone(model.databases);
      const digest = digestOf(caller);
      const waiting = [...during];
      const bytes = snapshotOf(caller.store, () => {
        for (const each of waiting.splice(0, 3)) perform(caller, model, each);
        caller.store.reclaimer.reclaim();
      });
      for (const each of waiting) perform(caller, model, each);
      while (caller.store.reclaimer.reclaim());
      model.assertHeldBy(caller);

      const trial = new TrialLoad(1);
      trial.add(bytes);
      assert.equal(trial.finish().contentDigest, digest);
      const copy = restored(bytes);
      earlier.assertHeldBy(copy);
      for (const each of during) perform(copy, earlier, each);
      assert.equal(digestOf(copy), digestOf(caller));
      assert.equal(copy.store.quota.usedBytes, caller.store.quota.usedBytes);
    }),
    { numRuns: 25 },
  );
});

test('reads of other databases leave the bytes of a snapshot as they are', () => {
  const [plain, curious] = [new Caller(), new Caller()];
  for (const caller of [plain, curious]) caller.call('SET a 1');
  assert.equal(call(curious, 3, 'GET a'), null);
  assert.deepEqual(snapshotOf(curious.store), snapshotOf(plain.store));
});

test('the content digest tells in which database a key is', () => {
  const digests = [1, 2].map((target) => {
    const caller = new Caller();
    for (const database of [1, 2]) call(caller, database, `SET ${database === 1 ? 'a' : 'c'} 1`);
    call(caller, target, 'SET b 1');
    return digestOf(caller);
  });
  assert.notEqual(digests[0], digests[1]);
});

test('a swap fails a WATCH, even if both databases have the key at the same revision', () => {
  const caller = new Caller();
  exec(caller, 0, [
    ['SET', 'k', 'zero'],
    ['SELECT', '1'],
    ['SET', 'k', 'one'],
  ]);
  const watch = (database: number, name: string): Reply => {
    const [at = 0, revision = 0] = execute(caller, database, {
      code: INTERNAL.watch,
      args: [name],
    }) as number[];
    assert.deepEqual(exec(caller, 5, [], [{ key: name, revision, database }], at), []);
    caller.call('SWAPDB 0 1');
    return exec(restored(snapshotOf(caller.store)), 5, [], [{ key: name, revision, database }], at);
  };
  assert.deepEqual([watch(0, 'k'), watch(1, 'k'), watch(1, 'absent'), watch(2, 'k')], [null, null, null, []]);
});

test('a WATCH of an absent key sees only its own database', () => {
  const caller = new Caller();
  for (const line of ['SET k 1', 'DEL k', 'SET other 1', 'FLUSHDB']) call(caller, 1, line);
  for (const line of ['SET k 1', 'DEL k']) call(caller, 2, line);
  const outcomes = [0, 1, 2, 3].map((database) => exec(caller, 0, [], [{ key: 'k', revision: 0, database }]));
  assert.deepEqual(outcomes, [[], null, null, []]);
});

test('SELECT lasts until the end of its script', () => {
  const caller = new Caller();
  const script = "redis.call('select', 2) redis.call('set', 'k', 'two')";
  const lines = [
    ['SELECT', '1'],
    ['EVAL', script, '0'],
    ['SET', 'k', 'one'],
  ];
  assert.deepEqual(exec(caller, 0, lines), [OK, null, OK]);
  assert.deepEqual(
    [0, 1, 2].map((database) => call(caller, database, 'GET k')),
    [null, 'one', 'two'],
  );
  assert.equal(caller.words('EVAL_RO', "redis.call('select', 2) return redis.call('get', 'k')", '0'), 'two');
  assert.equal(caller.call('GET k'), null);
});

test('keys expire in the order of their expiry times, whatever their database is', () => {
  const caller = new Caller();
  for (const [database, ms] of [
    [0, 30],
    [7, 10],
    [3, 20],
    [5, 20],
  ] as const)
    call(caller, database, `SET k v PX ${ms}`);
  assert.equal(caller.store.expiry.earliestExpiryMs(), caller.nowMs + 10);
  assert.equal(caller.store.expiry.expireDue(caller.nowMs + 30, 2), 2);
  assert.deepEqual(
    [0, 3, 5, 7].map((database) => call(caller, database, 'DBSIZE')),
    [1, 0, 1, 0],
  );
});

test('version 3 refuses other databases as its release did', () => {
  const caller = new Caller();
  caller.store.state.agreedVersion = 3;
  caller.call('SET k v');
  for (const line of ['MOVE k 1', 'SWAPDB 0 1', 'COPY k c DB 1'])
    assert.deepEqual(caller.call(line), OUT_OF_RANGE);
  assert.equal(caller.words('EVAL', "return redis.pcall('select', 1).err", '0'), OUT_OF_RANGE.message);
});

test('the number of databases can change, but not so that keys are out of reach', () => {
  const caller = new Caller();
  const configure = (count: string) => execute(caller, 0, { code: 512, args: ['SET', 'databases', count] });
  assert.deepEqual(call(caller, 16, 'SET k v'), OUT_OF_RANGE);
  assert.equal(configure('17'), OK);
  assert.equal(call(caller, 16, 'SET k v'), OK);
  assert.match((configure('16') as ErrorReply).message, /database 16 has keys/);
  call(caller, 16, 'FLUSHDB');
  assert.equal(configure('1'), OK);
  assert.deepEqual(call(caller, 1, 'GET k'), OUT_OF_RANGE);
});

test('a transaction cannot remove its own database', () => {
  const caller = new Caller();
  const commands = [queued(['SELECT', '5']), { code: 512, args: ['SET', 'databases', '2'] }];
  const replies = execute(caller, 0, { code: INTERNAL.exec, args: encodeTransaction([], 0, commands) });
  assert.match(((replies as Reply[])[1] as ErrorReply).message, /has selected database 5/);
});

/** How often a script can fill and flush this many databases. */
function roundsOf(databases: number): number {
  const caller = new Caller();
  const logged: string[] = [];
  caller.store.scripts.onLog = (line) => logged.push(line);
  const fill = `for db = 0, ${databases - 1} do redis.call('select', db) redis.call('set', 'k', 1) end`;
  const reply = caller.words(
    'EVAL',
    `while true do ${fill} redis.call('flushall') redis.log(redis.LOG_WARNING, 'x') end`,
    '0',
  );
  assert.match((reply as ErrorReply).message, /ran out of its budget of \d+ bytes/);
  return logged.length;
}

test('the memory budget of a script counts each database that it flushes', () => {
  const rounds = roundsOf(16);
  assert.ok(rounds > 0 && rounds < roundsOf(1) / 10);
});

test('a script checks the quota of the database into which it moves or copies a key', () => {
  const caller = new Caller();
  caller.call('SET a 1');
  call(caller, 1, `SET large ${'x'.repeat(2_000)}`);
  execute(caller, 0, { code: 512, args: ['SET', 'db1-maxmemory', '1000'] });
  const run = (database: number, words: string): Reply =>
    execute(
      caller,
      database,
      queued(['EVAL', `local r = redis.pcall(${words}) return type(r) == 'table' and r.err or r`, '0']),
    );
  assert.match(run(0, "'move', 'a', 1") as string, /^OOM/);
  assert.match(run(0, "'copy', 'a', 'a', 'db', 1") as string, /^OOM/);
  assert.deepEqual([run(1, "'copy', 'large', 'copy', 'db', 2"), run(1, "'move', 'large', 2")], [1, 1]);
});
