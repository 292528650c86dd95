import { test } from 'node:test';
import { assertSplitsSurviveKills } from './testing/killed-splits.ts';

test('kills of the source and the target at each step leave a linearizable history', (t) =>
  assertSplitsSurviveKills(t, ['source', 'target']));
