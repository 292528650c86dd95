import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SourceValue } from '../../lib/redis/rdb/encoder/source-value.ts';
import { chunksOf } from './element-chunks.ts';

const listOf = (elements: readonly string[]): SourceValue => ({
  type: 'list',
  length: elements.length,
  from: (index: number) => elements.slice(index),
  all: () => elements,
});
const offsetsOf = (value: SourceValue, side: string): number[] =>
  [...chunksOf(value, side)].map(({ offset }) => offset);

test('chunks end where the receipts of earlier releases expect them to', () => {
  const short = listOf(Array.from({ length: 2_500 }, (_, index) => String(index)));
  assert.deepEqual(offsetsOf(short, 'right'), [0, 1_000, 2_000]);
  assert.deepEqual(offsetsOf(short, 'left'), [0, 500, 1_500]);
  assert.deepEqual(
    offsetsOf(listOf(Array.from({ length: 5 }, () => 'x'.repeat(256 * 1024))), 'right'),
    [0, 2, 4],
  );
});

test('infinite scores are spelled as Redis reads them', () => {
  const members = [-Infinity, 0.1, Infinity].map((score, index) => ({ score, member: `m${index}` }));
  const [chunk] = chunksOf({ type: 'zset', length: 3, all: () => members }, 'any');
  assert.deepEqual(chunk?.words, ['-inf', 'm0', '0.1', 'm1', 'inf', 'm2']);
});
