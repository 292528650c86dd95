/** Dropped entries must die young, or each few megabytes of log would stay until a full collection. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Window } from './window.ts';

const MIB = 2 ** 20;

test('dropped entries are freed without a full collection', () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as (options?: { type: 'minor' }) => void;
  const window = new Window(0);
  // This moves the window to the old generation, as in a replica that has run for a moment.
  collect();
  collect();
  const before = process.memoryUsage().arrayBuffers;
  for (let slot = 1; slot <= 160; slot += 1) {
    const value = { kind: 'commands', bytes: new Uint8Array(MIB / 8) } as const;
    window.put({ slot, ballot: { round: 1, replica: 1 }, value });
    if (slot > 4) window.trim(slot - 4, slot - 4);
    if (slot % 40 === 0) collect({ type: 'minor' });
  }
  for (let round = 0; round < 2; round += 1) collect({ type: 'minor' });
  const keptBytes = process.memoryUsage().arrayBuffers - before;
  assert.ok(keptBytes < 4 * MIB, `${keptBytes} of ${20 * MIB} bytes are kept`);
});
