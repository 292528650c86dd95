import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withGeneratedParts } from '../../scripts/generate/generated-parts.ts';

function page(body: string): string {
  return `a\n<!-- generated: x (npm run generate) -->${body}<!-- end of generated: x -->\nb\n`;
}

test('withGeneratedParts() replaces only the text between the markers, which must exist', () => {
  assert.equal(withGeneratedParts(page('\nold\n'), { x: '$& new' }), page('\n\n$& new\n\n'));
  assert.equal(withGeneratedParts(page('\nold\n'), { x: '' }), page('\n'));
  assert.throws(
    () => withGeneratedParts(page('\n'), { y: '' }),
    /must contain <!-- generated: y \(npm run generate\) -->/,
  );
  assert.throws(
    () => withGeneratedParts('<!-- generated: x (npm run generate) -->', { x: '' }),
    /must contain/,
  );
});
