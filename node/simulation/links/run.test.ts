import assert from 'node:assert/strict';
import { test } from 'node:test';
import { missingEvents } from '../testing/missing-events.ts';
import { runLinksSeed } from './run.ts';

test('the runs reach crossed dials, silent connections, outdated DNS answers and restores', () => {
  const events = [
    'link replaced',
    'link fell silent',
    'outdated DNS address',
    'outdated DNS denial',
    'old copy restored',
  ];
  assert.deepEqual(missingEvents(runLinksSeed, events, 20), []);
});

test('a seed repeats exactly, with or without a readable trace', () => {
  const result = runLinksSeed(1);
  assert.deepEqual(
    runLinksSeed(1, () => undefined),
    result,
  );
  assert.notEqual(runLinksSeed(2).hash, result.hash);
});
