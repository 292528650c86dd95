import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { VirtualLoop } from '../testing/virtual-loop.ts';
import { ClientMemory, type MemoryHolder } from './client-memory.ts';
import type { ReplyHolder } from './reply-memory.ts';

const KIB = 1024;
const MIB = 1024 * KIB;
const LIMIT_BYTES = 16 * MIB;

function setUp(): { loop: VirtualLoop; memory: ClientMemory } {
  const loop = new VirtualLoop();
  return { loop, memory: new ClientMemory(LIMIT_BYTES, loop) };
}

class Sender implements MemoryHolder {
  readonly bytesMax: number;
  readonly isArriving = true;
  readonly isInFlight = false;
  receivedBytes = 0;
  memoryBytes = 0;
  waitsForServer = false;
  state: 'sending' | 'waiting' | 'done' | 'disconnected' = 'sending';
  readonly #memory: ClientMemory;

  constructor(memory: ClientMemory, bytes: number) {
    this.#memory = memory;
    this.bytesMax = bytes;
    memory.add(this);
  }

  /** Sends more if the given part of the memory allows it. */
  send(part: 'largeRequests' | 'largeBodies' | 'growing', bytesMax: number): this {
    if (this.state !== 'sending') return this;
    const memory = this.#memory;
    const bytes = Math.min(bytesMax, this.bytesMax - this.receivedBytes);
    const neededBytes = this.receivedBytes === 0 ? this.bytesMax : this.receivedBytes + bytes;
    if (!(part === 'growing' ? memory.growing.mayGrow(this) : memory[part].reserve(this, neededBytes))) {
      this.state = 'waiting';
      return this;
    }
    this.receivedBytes += bytes;
    if (part !== 'largeBodies') this.hold(bytes);
    if (this.receivedBytes === this.bytesMax) this.#end('done');
    return this;
  }

  hold(bytes: number): void {
    this.memoryBytes += bytes;
    this.#memory.changed(bytes);
  }

  readonly resume = (): void => void (this.state = 'sending');
  readonly admitted = this.resume;
  readonly disconnect = (): void => this.#end('disconnected');
  readonly timeOut = this.disconnect;

  #end(state: 'done' | 'disconnected'): void {
    this.state = state;
    this.#memory.remove(this);
    this.#memory.largeBodies.release(this);
  }
}

class Reader implements ReplyHolder {
  readonly memoryBytes: number;
  readonly transport = { receivedBytes: 0, unsentBytes: 1, deliveryMark: (): number => this.readBytes };
  readonly disconnect: () => void;
  readBytes = 0;
  isDisconnected = false;
  isResumed = false;

  constructor({ replies }: ClientMemory, bytes: number) {
    this.memoryBytes = bytes;
    this.disconnect = () => {
      this.isDisconnected = true;
      replies.remove(this);
    };
    replies.add(this);
    replies.changed(bytes);
  }

  resume(): void {
    this.isResumed = true;
  }
}

const SENDERS = fc.array(
  fc.record({
    bytes: fc.integer({ min: 1, max: 24 }).map((count) => count * MIB),
    stepBytes: fc.constantFrom(512 * KIB, MIB),
    stopsAtBytes: fc.constantFrom(Infinity, Infinity, 512 * KIB),
  }),
  { minLength: 2, maxLength: 10 },
);

for (const part of ['largeRequests', 'largeBodies', 'growing'] as const) {
  test(`memory stays bounded, and every client that keeps sending finishes (${part})`, async () => {
    await fc.assert(
      fc.property(SENDERS, (plans) => {
        const { loop, memory } = setUp();
        const clients = plans.map((plan) => ({ plan, sender: new Sender(memory, plan.bytes) }));
        const steady = clients.filter(({ plan }) => plan.stopsAtBytes === Infinity);
        while (steady.some(({ sender }) => sender.state !== 'done')) {
          assert.ok(loop.nowMs() < 400_000, 'a steady sender is disconnected or waits forever');
          for (const { plan, sender } of clients)
            if (sender.receivedBytes < plan.stopsAtBytes) sender.send(part, plan.stepBytes);
          const held = clients.map(({ sender }) =>
            sender.state === 'done' || sender.state === 'disconnected' ? 0 : sender.receivedBytes,
          );
          assert.ok(held.reduce((sum, bytes) => sum + bytes) - Math.max(...held) <= LIMIT_BYTES);
          loop.advance(200);
        }
        for (const { sender } of clients) sender.disconnect();
        loop.advance(1_000);
        assert.deepEqual([memory.bytes, loop.timerCount], [0, 0]);
      }),
    );
  });
}

test('four large Redis requests arrive at a time, and a late one is disconnected only for one that waits', () => {
  const { loop, memory } = setUp();
  const begin = (): Sender => new Sender(memory, 2 * MIB).send('largeRequests', 1);
  const senders = Array.from({ length: 4 }, begin);
  const states = (): string => senders.map(({ state }) => state).join(' ');
  loop.advance(100_000);
  senders.push(begin());
  assert.equal(states(), 'sending sending sending sending waiting');
  loop.advance(50);
  assert.equal(states(), 'disconnected sending sending sending sending');
});

test('a large Redis request has 30 s, not counting stalls of the process and waits for the server', () => {
  const { loop, memory } = setUp();
  const slow = new Sender(memory, LIMIT_BYTES).send('largeRequests', 1);
  const next = new Sender(memory, LIMIT_BYTES).send('largeRequests', 1);
  slow.waitsForServer = true;
  loop.advance(60_000);
  slow.waitsForServer = false;
  loop.stall(60_000);
  loop.advance(29_800);
  assert.deepEqual([slow.state, next.state], ['sending', 'waiting']);
  loop.advance(200);
  assert.deepEqual([slow.state, next.state], ['disconnected', 'sending']);
});

test('if memory exceeds the limit without the largest client, that client is disconnected', () => {
  const { memory } = setUp();
  const senders = [8, 40, 8, 1].map((count) => new Sender(memory, count * MIB));
  for (const sender of senders) sender.hold(sender.bytesMax);
  assert.deepEqual(
    senders.map(({ state }) => state),
    ['sending', 'disconnected', 'sending', 'sending'],
  );
});

for (const [readingMs, limitMs] of [
  [0, 1_000],
  [20_000, 10_000],
] as const) {
  test(`a client that stops after reading for ${readingMs} ms may delay others for ${limitMs} ms`, () => {
    const { loop, memory } = setUp();
    const reader = new Reader(memory, 10 * MIB);
    const waiting = new Reader(memory, 0);
    waiting.transport.unsentBytes = 0;
    loop.advance(60_000);
    assert.ok(!memory.replies.admits(waiting, { bytes: 10 * MIB, isInLog: false }));
    assert.ok(memory.replies.admits(reader, { bytes: 0, isInLog: false }), 'a short reply passes');
    for (; reader.readBytes < readingMs; reader.readBytes += 100) loop.advance(100);
    loop.advance(limitMs);
    assert.deepEqual([reader.isDisconnected, waiting.isResumed], [false, false]);
    loop.advance(250);
    assert.deepEqual([reader.isDisconnected, waiting.isResumed], [true, true]);
  });
}
