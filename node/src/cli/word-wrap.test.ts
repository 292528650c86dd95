import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wrapped } from './word-wrap.ts';

test('wrapped() fills lines, keeps paragraphs, and gives a longer word a line of its own', () => {
  assert.equal(wrapped('a bb ccc d\ne extraordinary f', 5), 'a bb\nccc d\ne\nextraordinary\nf');
  assert.equal(wrapped('', 5), '');
});
