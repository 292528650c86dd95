import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OK } from '../../../../../lib/redis/reply.ts';
import { restored, snapshotOf } from '../../../../storage/snapshot/format/testing/store-snapshots.ts';
import { commandByName } from '../../../execution/registry.ts';
import { setScriptMemory } from '../../../state/script-memory.ts';
import { type AggregatedRow, cursorPage, errorText } from '../../../testing/aggregations.ts';
import { Caller } from '../../../testing/caller.ts';
import { INTERNAL } from '../../../wrappers/internal-codes.ts';
import { encodeTransaction } from '../../../wrappers/multi-exec.ts';
import { hasExpiredCursors } from './cursor-table.ts';

const DOCUMENTS = 300;
const NUMBERS = Array.from({ length: DOCUMENTS }, (_, number) => number);
const SORTED = '* LOAD 1 note SORTBY 2 @n DESC MAX 1000';

function filled(): Caller {
  const caller = new Caller();
  caller.call('FT.CREATE idx SCHEMA n NUMERIC tags TAG');
  for (const n of NUMBERS)
    caller.call(`HSET k${n} n ${n} tags a${n % 30},b${n % 20} note ${'\xff\0'.repeat(200)}`);
  return caller;
}

/** Reads all pages. `between` returns the caller for the next one. */
function drain(
  first: Caller,
  request: string,
  between = (caller: Caller): Caller => caller,
): AggregatedRow[] {
  let caller = first;
  let page = cursorPage(caller.call(`FT.AGGREGATE idx ${request} WITHCURSOR COUNT 7`));
  const rows = [...page.rows];
  while (page.id !== 0) {
    assert.equal(page.rows.length, 7);
    caller = between(caller);
    page = cursorPage(caller.call(`FT.CURSOR READ idx ${page.id}`));
    rows.push(...page.rows);
  }
  return rows;
}

function open(caller: Caller, request: string, options = ''): number {
  return cursorPage(caller.call(`FT.AGGREGATE idx ${request} WITHCURSOR COUNT 1${options}`)).id;
}

function cursorBytes({ store }: Caller): number {
  const { bytes, freeBytes } = store.keyspace.indexes.cursorShare;
  return bytes - freeBytes;
}

const numbersIn = (rows: AggregatedRow[]): number[] => rows.map(({ n }) => Number(n));

test('a cursor returns each row once, also from snapshots, and then frees its memory', () => {
  const cases = {
    '* LOAD 1 n': NUMBERS,
    '@tags:{a1|b1} LOAD 1 n': NUMBERS.filter((n) => n % 30 === 1 || n % 20 === 1),
    '@n:[100,inf] FILTER @n%3==0': NUMBERS.filter((n) => n >= 100 && n % 3 === 0),
    '* LOAD 1 n LIMIT 5 14': NUMBERS.slice(5, 19),
    [SORTED]: NUMBERS.toReversed(),
  };
  const caller = filled();
  for (const [request, expected] of Object.entries(cases)) {
    assert.deepEqual(numbersIn(drain(caller, request)), expected, request);
    assert.equal(cursorBytes(caller), 0);
    let pages = 0;
    const moved = (each: Caller): Caller =>
      (pages += 1) % 10 === 1 ? restored(snapshotOf(each.store)) : each;
    assert.deepEqual(numbersIn(drain(filled(), request, moved)), expected, request);
  }
});

test('stored rows keep their lists, nulls and bytes, whatever happens to the documents', () => {
  const request = '* LOAD 2 note none GROUPBY 2 @n @none REDUCE TOLIST 1 @note AS notes';
  const rows = drain(filled(), request, (caller) => {
    caller.call('DEL k299');
    return caller;
  });
  assert.deepEqual(
    rows,
    NUMBERS.map((n) => ({ n: String(n), none: null, notes: ['\xff\0'.repeat(200)] })),
  );
});

test('a cursor without stored rows neither repeats a changed document nor returns a new one', () => {
  const rows = drain(filled(), '* LOAD 1 n', (caller) => {
    for (const line of ['HINCRBY k0 n 1', 'DEL k1 k200', 'HSET k1 n 1', 'HSET k299 n -1']) caller.call(line);
    return caller;
  });
  assert.deepEqual(numbersIn(rows), [...NUMBERS.slice(0, -1).filter((n) => n !== 200), -1]);
});

test('a page ends early if its rows are expensive to find, but is never empty', () => {
  const caller = filled();
  const filter = `${'0+'.repeat(5000)}@n%100==0`;
  let page = cursorPage(caller.call(`FT.AGGREGATE idx * FILTER ${filter} WITHCURSOR`));
  for (const n of [0, 100, 200]) {
    assert.deepEqual(numbersIn(page.rows), [n]);
    page = cursorPage(caller.call(`FT.CURSOR READ idx ${page.id}`));
  }
  assert.deepEqual(page, { rows: [], id: 0 });
});

test('a cursor survives FT.ALTER, and keeps a new COUNT', () => {
  const caller = filled();
  const id = open(caller, '@n:[0,9] LOAD 1 n');
  assert.equal(caller.call('FT.ALTER idx SCHEMA ADD more TAG'), OK);
  assert.deepEqual(numbersIn(cursorPage(caller.call(`FT.CURSOR READ idx ${id} COUNT 2`)).rows), [1, 2]);
  assert.deepEqual(numbersIn(cursorPage(caller.call(`FT.CURSOR READ idx ${id}`)).rows), [3, 4]);
});

test('an idle cursor expires, and takes room from other cursors until the leader frees it', () => {
  const caller = filled();
  const { keyspace, executor } = caller.store;
  const id = open(caller, SORTED, ' MAXIDLE 100');
  assert(cursorBytes(caller) > 400 * DOCUMENTS);
  for (let reads = 0; reads < 2; reads += 1) {
    caller.nowMs += 99;
    assert(!hasExpiredCursors(keyspace.indexes, caller.nowMs));
    assert.equal(cursorPage(caller.call(`FT.CURSOR READ idx ${id}`)).id, id);
  }
  caller.nowMs += 100;
  assert.match(errorText(caller.call(`FT.CURSOR READ idx ${id}`)), /^Cursor not found/);
  assert(hasExpiredCursors(keyspace.indexes, caller.nowMs));
  executor.execute(INTERNAL.expireCursor, [], caller);
  assert.equal(cursorBytes(caller), 0);
});

test('cursors leave the data size alone, also in a full store, and share a third of the memory budget', () => {
  const caller = filled();
  const { quota, state } = caller.store;
  const { usedBytes } = quota;
  setScriptMemory(state, 3_000_000);
  state.definitions.set('setting', 'maxmemory', '1');
  const settingsBytes = quota.usedBytes - usedBytes;
  // Each of them stores about 126,000 bytes.
  const ids = Array.from({ length: 7 }, () => open(caller, SORTED));
  const refused = `FT.AGGREGATE idx ${SORTED} WITHCURSOR COUNT 1`;
  for (const each of [caller, restored(snapshotOf(caller.store))]) {
    assert.equal(each.store.quota.usedBytes, usedBytes + settingsBytes);
    assert.match(errorText(each.call(refused)), /of the 1000000 that all cursors share/);
    assert.equal(each.call(`FT.CURSOR DEL idx ${ids[0]}`), OK);
    open(each, SORTED);
    each.call('FLUSHALL');
    assert.equal(cursorBytes(each), 0);
  }
});

test('staged rows cannot be read before their cursor is open, and expire if it never is', () => {
  const caller = filled();
  const { executor, keyspace } = caller.store;
  const id = executor.execute(INTERNAL.stageRows, ['idx', '0', '', '\x7fhalf a row'], caller) as number;
  assert.match(errorText(caller.call(`FT.CURSOR READ idx ${id}`)), /^Cursor not found/);
  caller.nowMs += 10_000;
  assert(hasExpiredCursors(keyspace.indexes, caller.nowMs));
  const late = executor.execute(INTERNAL.openCursor, ['idx', String(id), '1', '1000', '1'], caller);
  assert.match(errorText(late), /repeat FT.AGGREGATE/);
  executor.execute(INTERNAL.expireCursor, [], caller);
  assert.equal(cursorBytes(caller), 0);
});

test('an index has at most 128 cursors, which end with it', () => {
  const caller = filled();
  const ids = Array.from({ length: 128 }, () => open(caller, '*'));
  assert.equal(new Set(ids).size, 128);
  assert.match(errorText(caller.call('FT.AGGREGATE idx * WITHCURSOR COUNT 1')), /already has 128 cursors/);
  assert.equal(caller.call(`FT.CURSOR DEL idx ${ids[0]}`), OK);
  assert.match(errorText(caller.call(`FT.CURSOR DEL idx ${ids[0]}`)), /^Cursor does not exist/);
  open(caller, '*');
  caller.call('FT.DROPINDEX idx DD');
  caller.call('FT.CREATE idx SCHEMA n NUMERIC');
  assert.match(errorText(caller.call(`FT.CURSOR READ idx ${ids[1]}`)), /^Cursor not found/);
});

test('a transaction that is rolled back leaves the cursors as they were', () => {
  const caller = filled();
  const { executor } = caller.store;
  const undone = (line: string): void => {
    const bytesBefore = cursorBytes(caller);
    const [name, ...args] = line.split(' ');
    const code = name === 'FT.AGGREGATE' ? INTERNAL.aggregateInLog : (commandByName('FT.CURSOR')?.code ?? 0);
    const commands = [
      { code, args },
      { code: INTERNAL.aggregateInLog, args: ['idx', '*', 'WITHSCHEMA'] },
    ];
    const reply = executor.execute(INTERNAL.exec, encodeTransaction([], 0, commands), caller);
    assert.match(errorText(reply), /WITHSCHEMA/);
    assert.equal(cursorBytes(caller), bytesBefore);
  };
  undone(`FT.AGGREGATE idx ${SORTED} WITHCURSOR COUNT 1`);
  const id = open(caller, SORTED);
  undone(`FT.CURSOR READ idx ${id} COUNT 200`);
  undone(`FT.CURSOR DEL idx ${id}`);
  assert.deepEqual(numbersIn(cursorPage(caller.call(`FT.CURSOR READ idx ${id}`)).rows), [298]);
});

test('a script can aggregate, but cannot open a cursor', () => {
  const caller = filled();
  const script = "return redis.call('FT.AGGREGATE', 'idx', '*', unpack(ARGV))";
  assert.deepEqual(caller.words('EVAL', script, '0', 'SORTBY', '1', '@n', 'MAX', '1'), [
    DOCUMENTS,
    ['n', '0'],
  ]);
  assert.match(errorText(caller.words('EVAL', script, '0', 'WITHCURSOR')), /WITHCURSOR in a script/);
});
