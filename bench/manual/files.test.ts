import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { generatedDocuments, readRecordedRun, REGENERATE_COMMAND, regenerateDocuments } from './files.ts';

test('the README, the performance page and its chart show the recorded run', () => {
  if (process.env['RECORD'] === '1') regenerateDocuments();
  for (const [file, text] of generatedDocuments(readRecordedRun())) {
    assert.equal(readFileSync(file, 'utf8'), text, `${file} is stale: ${REGENERATE_COMMAND}`);
  }
});
