/** Bloom filters as keys: their copies, their steps and their limits. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OK, type Reply, Resp3Scalar } from '../../../../lib/redis/reply.ts';
import { RECORDED_CHUNKS, RECORDED_PAYLOAD } from '../../../../lib/redis/testing/recorded-filter.ts';
import { messagesOf } from '../../../pubsub/keyspace-events.ts';
import { restored, snapshotOf } from '../../../storage/snapshot/format/testing/store-snapshots.ts';
import { DUMP_FORMATS } from '../../dump/dump-format.ts';
import { sealPayload } from '../../dump/payload.ts';
import { PausedRead, PausedWrite } from '../../execution/paused-command.ts';
import { commandByName } from '../../execution/registry.ts';
import { withLength } from '../../pages/entry-text.ts';
import { setScriptMemory } from '../../state/script-memory.ts';
import { Caller } from '../../testing/caller.ts';
import type { ElementsReply } from '../internal/element-pages.ts';
import { Store } from '../../store.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { encodeTransaction } from '../../wrappers/multi-exec.ts';
import { chunksOf, converse, errorOf, numbers } from './testing/filter-calls.ts';

const MIB = 1024 * 1024;
const [YES, NO] = [new Resp3Scalar('#t'), new Resp3Scalar('#f')];

/** The filter `k` has 300 items, in a small layer and one of many pages. */
function holdingFilter(): Caller {
  const caller = new Caller();
  caller.call('BF.RESERVE k 1e-9 100 EXPANSION 1000');
  caller.words('BF.MADD', 'k', ...numbers(300));
  return caller;
}

function request(line: string): { code: number; args: string[] } {
  const [name = '', ...args] = line.split(' ');
  return { code: commandByName(name)?.code ?? 0, args };
}

function begin(caller: Caller, line: string): unknown {
  const { code, args } = request(line);
  return caller.store.executor.begin(code, args, caller);
}

function transaction(caller: Caller, ...lines: string[]): Reply {
  return caller.store.executor.execute(INTERNAL.exec, encodeTransaction([], 0, lines.map(request)), caller);
}

function pagesAndRecords({ store }: Caller): number {
  while (store.reclaimer.reclaim());
  return store.storage.records.heap.count;
}

test('a filter is a key like any other', () => {
  converse(
    holdingFilter(),
    `
    TYPE k => +MBbloom--
    SCAN 0 TYPE mbbloom-- => *2 0 *1 k
    OBJECT ENCODING k => raw
    GET k => -WRONGTYPE
    SORT k => -WRONGTYPE
    EXPIRE k 100 => :1
    BF.ADD k a => :1
    RENAME k new => +OK
    TTL new => :100
    COPY new k => :1
    BF.ADD k b => :1
    BF.MEXISTS new a b => *2 :1 :0
    MOVE k 1 => :1
    BF.EXISTS k a => :0`,
  );
});

test('an expired filter has no items, and a filter changes only when it gains one', () => {
  const caller = holdingFilter();
  const { revision } = caller.store.state;
  converse(caller, 'BF.MADD k 1 2 => *2 :0 :0');
  assert.equal(caller.store.state.revision, revision);
  caller.call('PEXPIRE k 10');
  caller.nowMs += 10;
  converse(caller, 'BF.EXISTS k 1 => :0\nBF.ADD k 1 => :1\nBF.INFO k FILTERS => *1 :1\nTTL k => :-1');
});

test('as in Redis, a write to a filter has no keyspace event except new', () => {
  const change = { kind: 'created', database: 0, key: 'k', type: 'bloom' } as const;
  for (const line of [
    'BF.RESERVE k 0.1 1',
    'BF.ADD k a',
    'BF.MADD k a',
    'BF.INSERT k ITEMS a',
    'BF.LOADCHUNK k 1 a',
  ]) {
    const command = {
      kind: 'command',
      database: 0,
      spelling: undefined,
      reply: OK,
      ...request(line),
    } as const;
    assert.deepEqual(
      messagesOf([change, command], 'Kgdn').map(({ payload }) => payload),
      ['new'],
    );
  }
});

test('a snapshot has the bits of its own moment, and the loaded filter can grow', () => {
  const caller = holdingFilter();
  caller.call('BF.INSERT small CAPACITY 1 ITEMS a');
  const before = chunksOf(caller, 'k');
  let added = 0;
  const loaded = restored(snapshotOf(caller.store, () => caller.call(`BF.ADD k later${(added += 1)}`)));
  assert.ok(added > 1);
  assert.deepEqual(chunksOf(loaded, 'k'), before);
  assert.equal(loaded.store.storage.records.contentBytes, caller.store.storage.records.contentBytes);
  for (const each of [caller, loaded]) each.words('BF.MADD', 'small', ...numbers(5_000));
  assert.deepEqual(chunksOf(loaded, 'small'), chunksOf(caller, 'small'));
});

test('a rollback takes back bits, layers and new filters, and leaves no memory behind', () => {
  const caller = holdingFilter();
  caller.call('BF.INSERT small CAPACITY 1 ITEMS a');
  const state = (): unknown => [chunksOf(caller, 'k'), chunksOf(caller, 'small'), pagesAndRecords(caller)];
  const before = state();
  const items = numbers(3_000, 300).join(' ');
  const writes = [`BF.MADD k ${items}`, `BF.MADD small ${items}`, 'BF.LOADCHUNK k 4 abc', 'BF.ADD new a'];
  assert.match(errorOf(transaction(caller, ...writes, 'BF.RESERVE huge 0.01 100000000')), /rolled back/);
  assert.deepEqual(state(), before);
  const script = "redis.call('BF.ADD', 'k', 'a') redis.pcall('BF.RESERVE', 'huge', 0.01, 100000000)";
  assert.match(errorOf(caller.words('EVAL', script, '0')), /memory budget/);
  assert.deepEqual(state(), before);
  converse(caller, 'DEL k small new => :2');
  assert.deepEqual([caller.store.storage.records.contentBytes, pagesAndRecords(caller)], [0, 0]);
});

test('long commands run in steps, and reads see the filter of their own moment', () => {
  const caller = holdingFilter();
  const items = numbers(2_000).join(' ');
  const payload = caller.call('DUMP k');
  const [lookup, dump] = [begin(caller, `BF.MEXISTS k ${items}`), begin(caller, 'DUMP k')];
  const write = begin(caller, `BF.MADD k ${items}`);
  assert.ok(write instanceof PausedWrite && lookup instanceof PausedRead && dump instanceof PausedRead);
  let steps = 0;
  for (; write.step() === undefined; steps += 1) converse(caller, 'BF.EXISTS k 300 => :0\nBF.CARD k => :300');
  assert.ok(steps > 10);
  converse(caller, 'BF.EXISTS k 300 => :1\nBF.CARD k => :2000\nDEL k => :1');
  caller.store.reclaimer.reclaim();
  assert.deepEqual(
    lookup.atOnce(),
    numbers(2_000).map((item) => (Number(item) < 300 ? YES : NO)),
  );
  assert.equal(dump.atOnce(), payload);
});

test('a large layer is allocated in steps, and a long item is hashed in steps', () => {
  const caller = new Caller();
  caller.call('BF.INSERT grown CAPACITY 1 EXPANSION 8000000 ITEMS a');
  for (const line of ['BF.RESERVE k 0.01 8000000', 'BF.ADD grown b', `BF.ADD k ${'x'.repeat(MIB)}`]) {
    const write = begin(caller, line);
    assert.ok(write instanceof PausedWrite);
    let steps = 0;
    while (write.step() === undefined) steps += 1;
    assert.ok(steps >= 8, line.slice(0, 30));
  }
});

test('an addition is charged the same in a large filter as in a small one', () => {
  const caller = new Caller();
  const [small, large] = ['100', '20000000'].map((capacity) => {
    caller.words('BF.RESERVE', capacity, '0.01', capacity);
    const before = caller.store.work.counted;
    assert.deepEqual(caller.words('BF.ADD', capacity, 'item'), YES);
    return Math.round(caller.store.work.counted - before);
  });
  assert.ok(small !== undefined && small > 0);
  assert.equal(large, small);
});

test('the data size of a filter is close to the memory of its pages', () => {
  const caller = new Caller(new Store());
  caller.call('BF.RESERVE k 0.01 10000000');
  const counted = Number(caller.words('EVAL', "return redis.call('MEMORY', 'USAGE', 'k')", '0'));
  const ratio = counted / caller.store.storage.records.heap.capacityBytes;
  assert.ok(ratio > 0.97 && ratio < 1.03, String(ratio));
});

test('a filter that does not fit is refused before anything is allocated', () => {
  const caller = new Caller();
  converse(
    caller,
    `
    BF.RESERVE k 0.01 9223372036854775807 => -ERR the Bloom filter is too large
    BF.RESERVE k 0.9999999999999999 9007199254740993 NONSCALING => -ERR the Bloom filter is too large
    BF.INSERT k CAPACITY 100000000 ITEMS a => -ERR a Bloom filter of 137846920 bytes exceeds the memory budget`,
  );
  caller.store.state.growth = { quotaBytes: 4 * MIB, diskFull: false };
  converse(caller, 'BF.RESERVE k 0.01 5000000 => -OOM');
  caller.store.state.growth = { quotaBytes: 0, diskFull: false };
  converse(caller.setWorkBudget(1_000_000), 'BF.RESERVE k 0.01 5000000 => -ERR too many elements: the work');
  assert.equal(pagesAndRecords(caller), 0);
  assert.match(errorOf(caller.words('BF.ADD', 'k', 'x'.repeat(MIB))), /work exceeds the budget/);
  assert.equal(pagesAndRecords(caller), 0);
});

test('a layer that does not fit ends the reply, or fails a request that has changed nothing', () => {
  const caller = new Caller();
  caller.call('BF.RESERVE k 0.01 2 EXPANSION 50000000');
  assert.match(errorOf(transaction(caller, 'BF.MADD k a b c')), /rolled back.*memory budget/);
  const [first, second, third, ...rest] = caller.call('BF.MADD k a b c d') as Reply[];
  assert.deepEqual([first, second, rest], [YES, YES, []]);
  assert.match(errorOf(third), /memory budget/);
  converse(caller, 'BF.MADD k a c => -ERR a Bloom filter of\nBF.MEXISTS k a b c => *3 :1 :1 :0');
});

test('the work budget ends a long addition, whose reply names the items that were added', () => {
  const caller = holdingFilter().setWorkBudget(1_000_000);
  const reply = caller.words('BF.MADD', 'k', ...numbers(5_000, 300)) as Reply[];
  assert.match(errorOf(reply.at(-1)), /work exceeds the budget/);
  assert.equal(caller.call('BF.CARD k'), 300 + reply.length - 1);
  assert.match(errorOf(caller.words('BF.MEXISTS', 'k', ...numbers(5_000))), /work exceeds the budget/);
});

test('the pages that a transaction changes count towards its memory budget', () => {
  const caller = new Caller();
  caller.call('BF.RESERVE k 1e-9 1000000');
  setScriptMemory(caller.store.state, 2 * MIB);
  // Each item changes 31 pages of 4 KiB.
  const additions = numbers(20).map((item) => `BF.ADD k ${item}`);
  assert.match(errorOf(transaction(caller, ...additions)), /memory/);
  assert.deepEqual(transaction(caller, ...additions.slice(0, 3)), [YES, YES, YES]);
});

test('every format of DUMP restores a filter, but not before version 7', () => {
  const caller = holdingFilter();
  const older = new Caller();
  older.store.state.agreedVersion = 6;
  for (const format of DUMP_FORMATS) {
    caller.store.state.definitions.set('setting', 'dump-format', format);
    const payload = caller.call('DUMP k') as string;
    assert.deepEqual(caller.words('RESTORE', format, '0', payload), OK);
    assert.deepEqual(chunksOf(caller, format), chunksOf(caller, 'k'));
    assert.equal(errorOf(older.words('RESTORE', 'k', '0', payload)), 'ERR Bad data format');
  }
  assert.match(errorOf(older.words('EVAL', "return redis.call('BF.ADD', 'k', 'a')", '0')), /Unknown/);
});

test("a payload in PaxosKV's format must have exactly the bytes that its header names", () => {
  const caller = new Caller();
  const restore = (chunks: typeof RECORDED_CHUNKS): Reply => {
    const rows = chunks.map(([iterator, data]) => withLength(String(iterator)) + withLength(data));
    const payload = sealPayload(['bloom', String(rows.length), ...rows].map(withLength).join(''));
    return caller.words('RESTORE', 'k', '0', payload);
  };
  for (const chunks of [
    RECORDED_CHUNKS.slice(1),
    RECORDED_CHUNKS.slice(0, -1),
    [...RECORDED_CHUNKS, [234, 'x'] as const],
  ])
    assert.equal(errorOf(restore(chunks)), 'ERR Bad data format');
  assert.equal(pagesAndRecords(caller), 0);
  assert.deepEqual(restore(RECORDED_CHUNKS), OK);
});

test('the pages of the HTTP API end with the layers that the first page has described', () => {
  const caller = new Caller();
  caller.words('RESTORE', 'k', '0', RECORDED_PAYLOAD);
  const iterators: string[] = [];
  for (let cursor = '0'; cursor !== '';) {
    const page = caller.store.executor.execute(
      INTERNAL.elements,
      ['k', cursor, '2'],
      caller,
    ) as ElementsReply;
    iterators.push(...page[3].map(([iterator = '']) => iterator));
    cursor = page[5];
    caller.words('BF.MADD', 'k', ...numbers(200));
  }
  assert.deepEqual(iterators, ['1', '9', '25', '73', '233']);
});
