import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualLoop } from '../testing/virtual-loop.ts';
import { ClientMemory } from './client-memory.ts';
import type { GrowingRead } from './growing-reads.ts';
import type { ReplyHolder, ReplyMemory } from './reply-memory.ts';

const LIMIT_BYTES = 1_000;
const STOPPED = { unsentBytes: 1, receivedBytes: 0, deliveryMark: () => '' };

class Holder implements ReplyHolder {
  memoryBytes = 0;
  transport: ReplyHolder['transport'];
  state: 'new' | 'resumed' | 'disconnected' = 'new';
  read: GrowingRead | undefined;
  readonly #memory: ReplyMemory;

  constructor(memory: ReplyMemory) {
    this.#memory = memory;
    memory.add(this);
  }

  hold(bytes: number): void {
    this.memoryBytes += bytes;
    this.#memory.changed(bytes);
  }

  resume(): void {
    this.state = 'resumed';
  }

  disconnect(): void {
    this.state = 'disconnected';
    this.read?.stopGrowing();
    this.#memory.remove(this);
  }
}

/** Three searches have begun while memory was ample, and have then grown. */
function crowded() {
  const loop = new VirtualLoop();
  const memory = new ClientMemory(LIMIT_BYTES, loop).replies;
  const holders = [new Holder(memory), new Holder(memory), new Holder(memory)] as const;
  for (const holder of holders) {
    holder.read = memory.growing.open(holder, 'ft.search', 50);
    assert.ok(memory.beginStream(holder) && holder.read.mayGrow());
  }
  for (const holder of holders) holder.hold(150);
  assert.deepEqual(
    holders.map(({ read }) => read?.mayGrow()),
    [true, false, false],
  );
  const statesAfter = (ms: number): string => {
    for (let left = ms; left > 0; left -= 10) loop.advance(10);
    return holders.map(({ state }) => state).join(' ');
  };
  return { memory, holders, statesAfter };
}

test('the oldest read may outgrow the whole limit, and the others wait for as long as it takes', () => {
  const {
    holders: [first],
    statesAfter,
  } = crowded();
  first.hold(2 * LIMIT_BYTES);
  assert.ok(first.read?.mayGrow());
  assert.equal(statesAfter(60_000), 'new new new');
  first.read?.stopGrowing();
  assert.equal(statesAfter(10), 'new resumed new');
});

test('the oldest read waits for replies that are being sent, but not for a client that has stopped', () => {
  const {
    holders: [first, second],
    statesAfter,
  } = crowded();
  first.read?.stopGrowing();
  assert.ok(second.read?.mayGrow());
  second.read?.stopGrowing();
  assert.equal(statesAfter(60_000), 'new new new');
  first.transport = STOPPED;
  assert.equal(statesAfter(2_000), 'disconnected new resumed');
});

test('a read that fails while it waits is resumed, so that it can send its error', () => {
  const { holders, statesAfter } = crowded();
  holders[2].read?.stopGrowing();
  assert.equal(statesAfter(10), 'new new resumed');
});

test('further searches wait in order, while other commands pass', () => {
  const { memory, holders, statesAfter } = crowded();
  const [admitted, later] = [new Holder(memory), new Holder(memory)];
  assert.ok(!memory.mustWait(admitted, false, 'get'));
  assert.ok(memory.mustWait(admitted, false, 'ft.search'));
  assert.ok(memory.admits(later, { bytes: 0, isInLog: false, command: 'get' }));
  assert.ok(!memory.admits(later, { bytes: 0, isInLog: false, command: 'ft.search' }));
  for (const holder of holders) holder.disconnect();
  statesAfter(10);
  assert.equal(later.state, 'new');
  assert.ok(!memory.mustWait(admitted, false, 'ft.search'));
  memory.growing.endDelay(admitted);
  statesAfter(10);
  assert.equal(later.state, 'resumed');
});
