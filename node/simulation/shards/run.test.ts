import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runShardsSeed } from './run.ts';

test('a seed with shards and gateways repeats exactly, with or without a readable trace', () => {
  const result = runShardsSeed(319);
  for (const event of ['give', 'take', 'drop', 'reply']) assert.ok(event in result.counts, event);
  assert.deepEqual(
    runShardsSeed(319, () => undefined),
    result,
  );
});

// The mutant "id of a resumed connection assigned again" survives if this seed no longer reaches the case.
test('a resumed connection is served although its restarted replica would assign its id again', () => {
  assert.doesNotThrow(() => runShardsSeed(1521));
});
