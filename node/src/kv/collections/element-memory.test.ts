import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { VERSION } from '../../paxos/cluster-version.ts';
import { commandByName } from '../commands.ts';
import { Store } from '../store.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

/** Beside so much data, the unused part of the newest slab, up to 1 MiB, is small. Short elements take long to add. */
const SIZES = [
  { elementBytes: 24, dataBytes: 10_000_000 },
  { elementBytes: 1_000, dataBytes: 30_000_000 },
];

const ARGUMENTS: Record<string, (element: string, score: number) => string[]> = {
  HSET: (element) => [element.slice(0, 8), element.slice(8)],
  SADD: (element) => [element],
  ZADD: (element, score) => [String(score % 1_000_000), element],
  RPUSH: (element) => [element],
  XADD: (element) => ['*', 'field', element],
};

/** V8 may hold on to the store of an earlier test for a while, and would free it in the middle of a measurement. */
const keptStores: Store[] = [];

function bufferBytes(): number {
  // The second collection waits until the first has freed its buffers.
  collectGarbage();
  collectGarbage();
  return process.memoryUsage().arrayBuffers;
}

class MeasuredStore {
  readonly #store = new Store();
  readonly #before = bufferBytes();

  constructor() {
    keptStores.push(this.#store);
    this.#store.agreedVersion = VERSION;
  }

  get bytes(): number {
    return this.#store.bytes;
  }

  execute(name: string, ...args: string[]): void {
    const command = commandByName(name);
    assert.ok(command !== undefined);
    this.#store.begin(command.code, ['key', ...args], { nowMs: 1, random: 0 });
  }

  assertMemoryWithin(share: number): void {
    const ratio = (bufferBytes() - this.#before) / this.bytes;
    assert.ok(Math.abs(ratio - 1) <= share, `the memory is ${ratio} times the size`);
  }
}

for (const [name, argumentsOf] of Object.entries(ARGUMENTS)) {
  for (const { elementBytes, dataBytes } of SIZES) {
    test(`the size of the data is within a tenth of the memory that ${name} takes for elements of ${elementBytes} bytes`, () => {
      const store = new MeasuredStore();
      for (let index = 0; store.bytes < dataBytes && index < dataBytes / elementBytes; index += 1) {
        const scattered = Math.imul(index, 0x9e3779b1) >>> 0;
        store.execute(name, ...argumentsOf(scattered.toString(16).padEnd(elementBytes, 'x'), scattered));
      }
      store.assertMemoryWithin(0.1);
    });
  }
}

test('the memory of a hash stays within a tenth of its size when every third field is removed', () => {
  const store = new MeasuredStore();
  const fields = 120_000;
  for (let field = 0; field < fields; field += 1) store.execute('HSET', String(field), 'x'.repeat(300));
  for (let field = 0; field < fields; field += 3) store.execute('HDEL', String(field));
  store.assertMemoryWithin(0.1);
});

test('the memory of a hash stays within 15 % of its size when its values become shorter', () => {
  const store = new MeasuredStore();
  for (const value of ['x'.repeat(700), 'x'.repeat(100)])
    for (let field = 0; field < 120_000; field += 1) store.execute('HSET', String(field), value);
  store.assertMemoryWithin(0.15);
});
