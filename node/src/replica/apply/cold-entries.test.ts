import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BundleWriter, encodeBatch } from '../../codec/command-batch.ts';
import { commandByName } from '../../kv/execution/registry.ts';
import { MemoryRuns, tinyTier } from '../../kv/heap/cold/testing/memory-runs.ts';
import { Store } from '../../kv/store.ts';
import { Caller } from '../../kv/testing/caller.ts';
import { BALLOT_NONE } from '../../paxos/ballot.ts';
import type { Entry } from '../../paxos/entry.ts';
import { ColdEntries } from './cold-entries.ts';

function setUp() {
  const runs = new MemoryRuns();
  const tier = tinyTier(0, runs);
  const caller = new Caller(new Store(undefined, 0, tier));
  caller.words('HSET', 'hash', 'one', 'v'.repeat(3_000));
  for (let number = 0; number < 500; number += 1) caller.words('SET', `key:${number}`, 'v'.repeat(300));
  while (caller.store.reclaimer.reclaim());
  tier.reader.onFetched = () => undefined;
  runs.blockingReads = 0;
  return { runs, caller, store: caller.store, entries: new ColdEntries() };
}

function entryOf(slot: number, lines: readonly string[]): Entry {
  const writer = new BundleWriter(2);
  for (const [name = '', ...args] of lines.map((line) => line.split(' ')))
    writer.add(commandByName(name)?.code ?? 0, args);
  const header = { tag: BALLOT_NONE, number: slot, stampMs: 0, expire: false };
  return { slot, ballot: BALLOT_NONE, value: encodeBatch(header, [writer.seal(1)]) };
}

test('an entry waits for the cold values of its keys, and then reads nothing', () => {
  const { runs, caller, store, entries } = setUp();
  const lines = ['APPEND key:10 x', 'RENAME key:30 other', 'HGET hash one', 'SET absent 1'];
  const entry = entryOf(1, lines);
  entries.noteMiss();
  assert.deepEqual([entries.mustWait(entry, store), entries.mustWait(entry, store)], [true, true]);
  runs.completeReads();
  assert.equal(entries.mustWait(entry, store), false);
  for (const line of lines) caller.call(line);
  assert.equal(runs.blockingReads, 0);
});

test('entries are looked at only while they meet cold values', () => {
  const { store, entries } = setUp();
  const hot = Array.from({ length: 1_500 }, () => 'INCR counter');
  const waits = (slot: number, lines: readonly string[]): boolean =>
    entries.mustWait(entryOf(slot, lines), store);
  assert.equal(waits(1, ['DEL key:10']), false);
  entries.noteMiss();
  assert.deepEqual([waits(2, hot), waits(3, ['DEL key:20'])], [false, true]);
  assert.deepEqual([waits(4, hot), waits(5, ['DEL key:30'])], [false, true]);
  assert.deepEqual([waits(6, hot), waits(7, hot), waits(8, ['DEL key:40'])], [false, false, false]);
});
