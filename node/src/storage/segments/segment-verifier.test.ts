import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Corruption } from '../../../lib/errors.ts';
import { MemoryFiles } from '../files/memory-files.ts';
import { appended, closed, entry, opened } from '../log-under-test.ts';

/** Returns a function that verifies a changed image of the first segment of a log with these batches. */
async function logOf(batches: readonly (readonly number[])[]) {
  const files = new MemoryFiles();
  const { log } = await opened(files, { segmentBytes: 4_096 });
  let slot = 0;
  for (const lengths of batches) {
    const values = lengths.map((length) => (length % 2 === 0 ? 'v' : '\0').repeat(length));
    await appended(
      log,
      values.map((value) => entry((slot += 1), value)),
    );
  }
  await closed(log);
  const image = files.images().get('log-000000000001') ?? assert.fail('there is no segment');
  const isIntact = (bytes: Uint8Array, pieceBytes: number): boolean => {
    const { verifier } = log.segmentChecks()[0] ?? assert.fail('there is no check');
    try {
      for (let at = 0; at < bytes.length; at += pieceBytes)
        verifier.verify(bytes.subarray(at, at + pieceBytes));
      verifier.finish();
      return true;
    } catch (error) {
      if (error instanceof Corruption) return false;
      throw error;
    }
  };
  return { image, isIntact };
}

test('an intact segment passes, wherever its batches and records meet the ends of sectors and pieces', async () => {
  for (let length = 0; length < 520; length += 7) {
    const { image, isIntact } = await logOf([[length], [1_201, 0, length], [30], [3_000]]);
    for (const pieceBytes of [512, 1_024, 4_096]) assert.ok(isIntact(image, pieceBytes), `${length}`);
  }
});

test('any changed bit, zeroed sector or truncation of the data of a segment is found', async () => {
  const { image, isIntact } = await logOf([[330], [1_201, 0, 600], [30], [3_000]]);
  for (const [at, byte] of image.entries())
    assert.equal(
      isIntact(image.with(at, byte ^ (1 << (at % 7 === 0 ? 7 : at % 8))), 512),
      false,
      `byte ${at}`,
    );
  const used = image.findLastIndex(Boolean);
  for (let at = 0; at <= used; at += 1)
    assert.equal(isIntact(image.subarray(0, at), 512), false, `cut at ${at}`);
  for (let at = 0; at <= used; at += 512) {
    if (image.subarray(at, at + 512).some(Boolean))
      assert.equal(isIntact(image.slice().fill(0, at, at + 512), 1_024), false, `sector at ${at}`);
  }
});
