import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SubscriptionQuery } from '../../pubsub/subscription-query.ts';
import { NameBatches } from './name-batches.ts';

const echo = (): NameBatches<SubscriptionQuery> => new NameBatches((query) => Promise.resolve(query));

test('the names of one turn and one kind travel together, and later ones begin another query', async () => {
  const batches = echo();
  const together = { kind: 'channel', names: ['a', 'b', 'c'] };
  assert.deepEqual(
    await Promise.all([
      batches.ask('channel', ['a', 'b']),
      batches.ask('shard', ['a']),
      batches.ask('channel', ['b', 'c']),
    ]),
    [together, { kind: 'shard', names: ['a'] }, together],
  );
  assert.deepEqual(await batches.ask('channel', ['d']), { kind: 'channel', names: ['d'] });
});

test('a large query travels alone, because it may be refused', async () => {
  const batches = echo();
  const asked = [['a'], ['x'.repeat(1024 * 1024)], ['b']];
  assert.deepEqual(
    await Promise.all(asked.map((names) => batches.ask('channel', names))),
    asked.map((names) => ({ kind: 'channel', names })),
  );
});
