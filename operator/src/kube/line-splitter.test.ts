import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import * as fc from '../../../node/lib/testing/fast-check.ts';
import { BadAnswer } from './errors.ts';
import { splitLines } from './line-splitter.ts';

async function linesIn(chunks: Iterable<Buffer>): Promise<string[]> {
  return await Array.fromAsync(splitLines(asyncly(chunks)));
}

async function* asyncly(chunks: Iterable<Buffer>): AsyncGenerator<Buffer> {
  yield* chunks;
}

suite('splitLines()', () => {
  test('returns the same lines however the bytes are split', async () => {
    const line = fc
      .string({ unit: 'grapheme', minLength: 1 })
      .filter((each) => each.trim() !== '' && !each.includes('\n'));
    await fc.assert(
      fc.property(fc.array(line), fc.integer({ min: 1, max: 7 }), async (lines, size) => {
        const bytes = Buffer.from(lines.map((each) => `${each}\n`).join(''));
        const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, index) =>
          bytes.subarray(index * size, (index + 1) * size),
        );
        assert.deepEqual(await linesIn(chunks), lines);
      }),
    );
  });

  test('drops an incomplete last line, and refuses a line that is too long', async () => {
    assert.deepEqual(await linesIn([Buffer.from('one\n\ntw')]), ['one']);
    const mebibyte = Buffer.alloc(1024 * 1024, 'x');
    await assert.rejects(linesIn(Array.from({ length: 17 }, () => mebibyte)), BadAnswer);
  });
});
