import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wordWrap } from './word-wrap.ts';

test('wordWrap() fills lines, keeps paragraphs, and gives a longer word a line of its own', () => {
  assert.equal(wordWrap('a bb ccc d\ne extraordinary f', 5), 'a bb\nccc d\ne\nextraordinary\nf');
  assert.equal(wordWrap('', 5), '');
});
