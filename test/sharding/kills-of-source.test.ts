import { test } from 'node:test';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { assertSplitsSurviveKills } from './testing/killed-splits.ts';

if (THOROUGH)
  test('kills of the source at each step leave a linearizable history', (t) =>
    assertSplitsSurviveKills(t, ['source']));
