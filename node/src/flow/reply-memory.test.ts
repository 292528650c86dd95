import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReplyMemory } from './reply-memory.ts';

for (const isInLog of [true, false]) {
  const outcome = isInLog ? 'the log is disconnected after 10 s' : 'only its own reads is never disconnected';
  test(`a slow reader that holds up ${outcome}`, (t) => {
    t.mock.timers.enable({ apis: ['setInterval'] });
    const memory = new ReplyMemory(1_000, { bytes: 0 }, () => undefined);
    let [nowMs, cutAtMs] = [0, 0];
    const reader = {
      memoryBytes: 900,
      // Without a blocked socket, it never counts as stopped.
      socket: null,
      resume: () => undefined,
      cut() {
        cutAtMs = nowMs;
        memory.remove(reader);
      },
    };
    memory.add(reader);
    memory.changed(reader.memoryBytes);
    while (nowMs < 60_000 && memory.mustWait(reader, isInLog)) {
      nowMs += 10;
      t.mock.timers.tick(10);
    }
    assert.equal(cutAtMs, isInLog ? 10_000 : 0);
  });
}
