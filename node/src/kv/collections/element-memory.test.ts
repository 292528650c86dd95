import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { VERSION } from '../../paxos/cluster-version.ts';
import { THOROUGH_ONLY } from '../../../lib/testing/thorough.ts';
import { commandByName } from '../execution/registry.ts';
import { Store } from '../store.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

/**
 * At these sizes, the unused part of the newest slab (up to 1 MiB) is negligible. Short elements take a long
 * time to add.
 */
const SIZES = [
  { elementBytes: 24, dataBytes: 10_000_000, options: THOROUGH_ONLY },
  { elementBytes: 1_000, dataBytes: 30_000_000, options: {} },
];

const COMMANDS_PER_TURN = 50;

const ARGUMENTS: Record<string, (element: string, score: number) => string[]> = {
  HSET: (element) => [element.slice(0, 8), element.slice(8)],
  SADD: (element) => [element],
  ZADD: (element, score) => [String(score % 1_000_000), element],
  RPUSH: (element) => [element],
  XADD: (element) => ['*', 'field', element],
};

/**
 * V8 may hold on to the store of an earlier test for a while, and would free it in the middle of a
 * measurement.
 */
const keptStores: Store[] = [];

function bufferBytes(): number {
  // The second garbage collection waits until the first has freed its buffers.
  collectGarbage();
  collectGarbage();
  return process.memoryUsage().arrayBuffers;
}

class MeasuredStore {
  readonly #store = new Store();
  readonly #before = bufferBytes();
  #commands = 0;

  constructor() {
    keptStores.push(this.#store);
    this.#store.state.agreedVersion = VERSION;
  }

  get bytes(): number {
    return this.#store.quota.usedBytes;
  }

  execute(name: string, ...args: string[]): void {
    this.executeOn('key', name, ...args);
  }

  executeOn(key: string, name: string, ...args: string[]): void {
    const command = commandByName(name);
    assert.ok(command !== undefined);
    this.#store.executor.begin(command.code, [key, ...args], { nowMs: 1, random: 0 });
    this.#commands += 1;
    if (this.#commands % COMMANDS_PER_TURN === 0) this.#store.reclaimer.reclaim();
  }

  assertMemoryWithin(share: number): void {
    const ratio = (bufferBytes() - this.#before) / this.bytes;
    assert.ok(Math.abs(ratio - 1) <= share, `the memory is ${ratio} times the size`);
  }
}

for (const [name, argumentsOf] of Object.entries(ARGUMENTS)) {
  for (const { elementBytes, dataBytes, options } of SIZES) {
    // The size overestimates lists of short elements: see docs/reference/limits.md.
    const percent = name === 'RPUSH' && elementBytes === 24 ? 12 : 10;
    test(
      `the size of the data is within ${percent} % of the memory that ${name} takes for elements of ${elementBytes} bytes`,
      options,
      () => {
        const store = new MeasuredStore();
        for (let index = 0; store.bytes < dataBytes && index < dataBytes / elementBytes; index += 1) {
          const scattered = Math.imul(index, 0x9e3779b1) >>> 0;
          store.execute(name, ...argumentsOf(scattered.toString(16).padEnd(elementBytes, 'x'), scattered));
        }
        store.assertMemoryWithin(percent / 100);
      },
    );
  }
}

test('the memory of a hash stays within a tenth of its size when every third field is removed', () => {
  const store = new MeasuredStore();
  const fields = 120_000;
  for (let field = 0; field < fields; field += 1) store.execute('HSET', String(field), 'x'.repeat(300));
  for (let field = 0; field < fields; field += 3) store.execute('HDEL', String(field));
  store.assertMemoryWithin(0.1);
});

test(
  'the memory of a hash stays within 15 % of its size when its values become shorter',
  THOROUGH_ONLY,
  () => {
    const store = new MeasuredStore();
    for (const value of ['x'.repeat(700), 'x'.repeat(100)])
      for (let field = 0; field < 120_000; field += 1) store.execute('HSET', String(field), value);
    // The unused part of the newest slab is a sixteenth of what is left.
    store.assertMemoryWithin(0.15);
  },
);

test(
  'the memory of a list stays within a tenth of its size when its elements become shorter',
  THOROUGH_ONLY,
  () => {
    const store = new MeasuredStore();
    const elements = 100_000;
    for (let index = 0; index < elements; index += 1) store.execute('RPUSH', 'x'.repeat(700));
    for (let index = 0; index < elements; index += 1)
      store.execute('LSET', String((index * 7919) % elements), 'x'.repeat(300));
    store.assertMemoryWithin(0.1);
  },
);

test(
  'the memory of a stream stays within a tenth of its size when entries are removed here and there',
  THOROUGH_ONLY,
  () => {
    const store = new MeasuredStore();
    const entries = 150_000;
    for (let id = 1; id <= entries; id += 1) store.execute('XADD', `${id}-0`, 'field', 'x'.repeat(300));
    for (let index = 0; index < entries / 3; index += 1)
      store.execute('XDEL', `${((index * 7919) % entries) + 1}-0`);
    store.assertMemoryWithin(0.1);
  },
);

for (const name of ['RPUSH', 'APPEND']) {
  test(
    `the memory of many short values stays within a tenth of their size while ${name} lets them grow`,
    THOROUGH_ONLY,
    () => {
      const store = new MeasuredStore();
      for (let round = 0; round < 5; round += 1)
        for (let key = 0; key < 30_000; key += 1) store.executeOn(`key ${key}`, name, 'x'.repeat(300));
      store.assertMemoryWithin(0.1);
    },
  );
}
