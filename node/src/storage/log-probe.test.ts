import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryFiles } from './files/memory-files.ts';
import { appended, closed, durable, entry, opened, SEGMENT_BYTES } from './log-under-test.ts';
import { eventually } from '../testing/eventually.ts';

test('a probe is pending until the disk completes it, even if the segment is exactly full', async () => {
  for (let length = SEGMENT_BYTES - 1_024; length < SEGMENT_BYTES; length += 8) {
    const { log } = await opened(new MemoryFiles());
    await appended(log, [entry(1, 'x'.repeat(length))]);
    await eventually('the next segment is ready', () => log.segments > 1);
    log.probe();
    assert.ok(log.durability.isPending, `after an entry of ${length} bytes`);
    await durable(log);
    assert.equal(log.durability.isPending, false);
    await closed(log);
  }
});
