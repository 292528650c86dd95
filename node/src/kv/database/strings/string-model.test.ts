/** Random changes of strings around the sizes at which their storage changes, compared with plain buffers. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { SnapshotWriter } from '../../../storage/snapshot/format/snapshot.ts';
import { restored, snapshotOf } from '../../../storage/snapshot/format/testing/store-snapshots.ts';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { Recorder } from '../../../watch/testing/recorder.ts';
import { WatchedStore } from '../../../watch/testing/watched-store.ts';
import type { Store } from '../../store.ts';
import { Caller } from '../../testing/caller.ts';

const KEYS = ['a', 'b', 'c'];
const EMPTY = Buffer.alloc(0);
const HEADER = {
  cluster: 'ab'.repeat(16),
  applier: { applied: 5, epoch: { round: 1, replica: 1 }, batchNumber: 1, stampMs: 1 },
  configurations: [],
};
/** It exceeds the memory budget, which rolls its transaction back. */
const TOO_LONG = ['SETRANGE', 'a', '300000000', 'x'];

/** The strings, and the events that a watcher must get for their changes. */
class Model {
  values = new Map<string, Buffer>();
  events: (readonly [key: string, value: Buffer | undefined, previous: Buffer | undefined])[] = [];

  set(key: string, value: Buffer | undefined): void {
    const previous = this.values.get(key);
    if (value === undefined && previous === undefined) return;
    this.events.push([key, value, previous]);
    if (value === undefined) this.values.delete(key);
    else this.values.set(key, value);
  }

  /** Returns a copy of the value with at least this length. */
  padded(key: string, length: number): Buffer {
    const value = this.values.get(key) ?? EMPTY;
    return Buffer.concat([value], Math.max(value.length, length));
  }

  setIfChanged(key: string, value: Buffer): void {
    if (!value.equals(this.values.get(key) ?? EMPTY)) this.set(key, value);
  }

  apply([name, key = '', first = '', ...rest]: readonly string[]): void {
    const present = this.values.get(key);
    const [second = ''] = rest;
    if (name === 'SET') this.set(key, Buffer.from(first, 'latin1'));
    else if (name === 'APPEND')
      this.set(key, Buffer.concat([present ?? EMPTY, Buffer.from(first, 'latin1')]));
    else if (name === 'DEL') this.set(key, undefined);
    else if (name === 'EXPIRE') this.set(key, present);
    else if (name === 'SETRANGE') {
      const value = this.padded(key, Number(first) + second.length);
      value.write(second, Number(first), 'latin1');
      this.set(key, value);
    } else if (name === 'SETBIT') {
      const position = Number(first) >>> 3;
      const value = this.padded(key, position + 1);
      value[position] = (value[position] as number) | (0x80 >> (Number(first) & 7));
      this.setIfChanged(key, value);
    } else if (name === 'BITFIELD') {
      const positions = [Number(rest[1]) / 8, Number(rest[5]) / 8];
      const value = this.padded(key, Math.max(...positions) + 2);
      for (const position of positions) value.writeUInt16BE(0xabcd, position);
      this.setIfChanged(key, value);
    } else if (name === 'BITOP') this.#combine(key, first, rest);
    else if (present !== undefined && key !== first) {
      this.set(first, present);
      if (name === 'RENAME') this.set(key, undefined);
    }
  }

  #combine(operation: string, destination: string, keys: readonly string[]): void {
    const length = Math.max(...keys.map((key) => this.values.get(key)?.length ?? 0));
    const [result = EMPTY, ...others] = keys.map((key) => this.padded(key, length));
    for (const other of others) {
      for (let at = 0; at < length; at += 1) {
        const [left, right] = [result[at] as number, other[at] as number];
        if (operation === 'AND') result[at] = left & right;
        else result[at] = operation === 'OR' ? left | right : left ^ right;
      }
    }
    this.set(destination, length === 0 ? undefined : result);
  }
}

/** No two pieces of this text are equal. */
const SOURCE = Buffer.from(Array.from({ length: 700_000 }, (_, at) => (at * 7 + (at >>> 9)) % 251));

function field(position: number): string[] {
  return ['SET', 'u16', String(8 * position), String(0xabcd)];
}

const keyArbitrary = fc.constantFrom(...KEYS);
const sizeArbitrary = fc
  .tuple(
    fc.constantFrom(0, 0, 4094, 8188, 8192, 30_000, 32_768, 262_144, 524_032),
    fc.integer({ min: -3, max: 3 }),
  )
  .map(([size, shift]) => Math.max(0, size + shift));
const textArbitrary = fc
  .tuple(sizeArbitrary, fc.nat(250))
  .map(([size, start]) => SOURCE.toString('latin1', start, start + size + 1));
const commandArbitrary: fc.Arbitrary<string[]> = fc
  .tuple(fc.nat(12), keyArbitrary, keyArbitrary, sizeArbitrary, sizeArbitrary, textArbitrary)
  .map(([choice, key, other, size, otherSize, text]) => {
    const commands = [
      ['SET', key, text],
      ['APPEND', key, text],
      ['SETRANGE', key, String(size), text],
      ['SETRANGE', key, String(size), text.slice(0, 5)],
      ['SETBIT', key, String(8 * size + (otherSize % 8)), '1'],
      ['BITFIELD', key, ...field(size), ...field(otherSize)],
      ['DEL', key],
      ['EXPIRE', key, '4000000000'],
      ['RENAME', key, other],
      ['COPY', key, other, 'REPLACE'],
      ['BITOP', 'AND', key, other, 'a'],
      ['BITOP', 'OR', key, other, 'b', 'missing'],
      ['BITOP', 'XOR', key, other, 'c', 'a'],
    ];
    return commands[choice] as string[];
  });
const stepArbitrary = fc.record({
  commands: fc.array(commandArbitrary, { minLength: 1, maxLength: 4 }),
  mode: fc.constantFrom('single', 'single', 'commit', 'roll back', 'flush and roll back'),
  after: fc.constantFrom('nothing', 'reclaim', 'snapshot', 'snapshot'),
});

function assertHolds(caller: Caller, values: ReadonlyMap<string, Buffer>): void {
  for (const key of KEYS) {
    const value = values.get(key);
    assert(caller.words('GET', key) === (value?.toString('latin1') ?? null), `the value of ${key}`);
    assert(caller.call(`GETRANGE ${key} 4090 8200`) === (value ?? EMPTY).toString('latin1', 4090, 8201));
  }
  const bytes = [...values.values()].reduce((sum, { length }) => sum + 1 + length, 0);
  assert.equal(caller.store.storage.records.contentBytes, bytes);
}

function assertEvents({ changes, ends }: Recorder, model: Model): void {
  assert.deepEqual(ends, []);
  const events = changes.flatMap((change) => change.events);
  assert.equal(events.length, model.events.length);
  for (const [index, [key, value, previous]] of model.events.entries()) {
    const event = events[index];
    assert.equal(event?.key, key);
    assert(event.value === (value ?? EMPTY).toString('latin1'), `the value of event ${index}`);
    assert(event.previous === previous?.toString('latin1'), `the previous value of event ${index}`);
  }
}

/** Writes two chunks in each step, and then checks that the snapshot holds the values of its start. */
function* slowSnapshot(store: Store, values: ReadonlyMap<string, Buffer>): Generator<undefined> {
  const atOnce = snapshotOf(store);
  const view = store.openView();
  const writer = new SnapshotWriter({ ...HEADER, store: view.header }, view);
  const chunks: Buffer[] = [];
  for (let chunk = writer.next(); chunk !== undefined; chunk = writer.next())
    if (chunks.push(Buffer.from(chunk)) % 2 === 1) yield;
  view.close();
  const copy = restored(Buffer.concat(chunks));
  assertHolds(copy, values);
  assert(snapshotOf(copy.store).equals(atOnce), 'a restored replica writes the same snapshot');
}

test('strings equal plain buffers after partial writes, in rollbacks, snapshots and watches', async () => {
  const property = fc.property(fc.array(stepArbitrary, { minLength: 4, maxLength: 12 }), (steps) => {
    const watched = new WatchedStore({ queueBytesMax: 2 ** 30, historyBytesMax: 2 ** 28 });
    const { store } = watched;
    const model = new Model();
    const live = new Recorder();
    watched.watch(live, { previous: true });
    let snapshot: Generator<undefined> | undefined;
    for (const { commands, mode, after } of steps) {
      if (mode === 'single') for (const words of commands) watched.run(...words);
      else if (mode === 'commit') watched.transaction(...commands);
      else watched.transaction(...commands, mode === 'roll back' ? ['DEL', 'a'] : ['FLUSHALL'], TOO_LONG);
      if (mode === 'single' || mode === 'commit') for (const words of commands) model.apply(words);
      if (after === 'snapshot') snapshot ??= slowSnapshot(store, new Map(model.values));
      if (snapshot?.next().done === true) snapshot = undefined;
      if (after === 'reclaim') while (store.reclaimer.reclaim());
      assertHolds(new Caller(store), model.values);
      store.state.timeMs = 0;
    }
    while (snapshot?.next().done === false);
    const late = new Recorder();
    watched.watch(late, { from: 1, previous: true });
    watched.settle();
    assertEvents(live, model);
    assertEvents(late, model);
    // Once the history is gone, no piece is left behind.
    assert(!(new Caller(store).words('DEL', ...KEYS) instanceof ErrorReply));
    watched.hub.reset(store.state.revision);
    while (store.reclaimer.reclaim());
    assert(store.storage.records.heap.capacityBytes < 32_768);
  });
  await fc.assert(property, { numRuns: 40, endOnFailure: true });
});
