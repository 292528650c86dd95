import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualLoop } from '../testing/virtual-loop.ts';
import { ClientMemory } from './client-memory.ts';

for (const isInLog of [true, false]) {
  const outcome = isInLog ? 'the log is disconnected after 10 s' : 'only its own reads is never disconnected';
  test(`a slow reader that holds up ${outcome}`, () => {
    const loop = new VirtualLoop();
    const memory = new ClientMemory(1_000, loop).replies;
    let [nowMs, disconnectedAtMs] = [0, 0];
    const reader = {
      memoryBytes: 900,
      // Without a blocked socket, it never counts as stopped.
      transport: undefined,
      resume: () => undefined,
      disconnect() {
        disconnectedAtMs = nowMs;
        memory.remove(reader);
      },
    };
    memory.add(reader);
    memory.changed(reader.memoryBytes);
    while (nowMs < 60_000 && memory.mustWait(reader, isInLog)) {
      nowMs += 10;
      loop.advance(10);
    }
    assert.equal(disconnectedAtMs, isInLog ? 10_000 : 0);
  });
}

test('a fast reader that often holds up the log for a moment is not disconnected', (t) => {
  const loop = new VirtualLoop();
  const memory = new ClientMemory(1_000, loop).replies;
  const disconnect = t.mock.fn();
  const reader = { memoryBytes: 0, transport: undefined, resume: () => undefined, disconnect };
  memory.add(reader);
  for (let nowMs = 0; nowMs < 60_000; nowMs += 10) {
    const change = (nowMs % 100 === 0 ? 900 : 100) - reader.memoryBytes;
    reader.memoryBytes += change;
    memory.changed(change);
    memory.mustWait(reader, true);
    loop.advance(10);
  }
  assert.equal(disconnect.mock.callCount(), 0);
});

test('a transaction waits until most of an oversized reply has been sent, and other commands pass it', (t) => {
  const loop = new VirtualLoop();
  const memory = new ClientMemory(1_000, loop).replies;
  const reader = { memoryBytes: 3_000, transport: undefined, resume: t.mock.fn(), disconnect: t.mock.fn() };
  const other = { ...reader, memoryBytes: 0 };
  for (const holder of [reader, other]) memory.add(holder);
  memory.changed(reader.memoryBytes);
  assert.equal(memory.mustWait(other, false, 'get'), false);
  assert.equal(memory.admits(other, { bytes: 0, isInLog: true, command: 'exec' }), false);
  reader.memoryBytes -= 1_500;
  memory.changed(-1_500);
  loop.advance(10);
  assert.equal(other.resume.mock.callCount(), 1);
  assert.equal(memory.mustWait(other, true, 'exec'), false);
});
