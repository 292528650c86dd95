import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chooseSafeQuota } from './safe-quota-choice.ts';

const EXEMPT = { bytes: 100, isEnforced: false };
const ENFORCED = { bytes: 100, isEnforced: true };

for (const [name, bytes, current, data, isEnforced] of [
  [
    'a new cluster with a higher configured quota',
    100,
    undefined,
    { isNew: true, configuredBytes: 500 },
    true,
  ],
  ['an upgraded cluster with little data', 100, undefined, { usedBytes: 50 }, true],
  ['an upgraded cluster with data near the quota', 100, undefined, { usedBytes: 51 }, false],
  ['an upgraded cluster with data above the quota', 100, undefined, { usedBytes: 150 }, false],
  ['an upgraded cluster with a higher configured quota', 100, undefined, { configuredBytes: 101 }, false],
  [
    'an upgraded cluster with a safe configured quota',
    100,
    undefined,
    { usedBytes: 90, configuredBytes: 100 },
    true,
  ],
  ['an exempt cluster whose data has shrunk', 100, EXEMPT, { usedBytes: 1 }, false],
  ['an exempt cluster that gets enough memory', 300, EXEMPT, { usedBytes: 150 }, true],
  ['an exempt cluster that gets a little more memory', 160, EXEMPT, { usedBytes: 150 }, false],
  ['an exempt cluster that gets a safe configured quota', 100, EXEMPT, { configuredBytes: 80 }, true],
  ['a cluster whose configured quota is raised', 100, ENFORCED, { configuredBytes: 500 }, true],
  ['a cluster that gets a smaller member', 10, ENFORCED, { usedBytes: 90 }, true],
] as const) {
  test(`the safe quota is ${isEnforced ? '' : 'not '}enforced in ${name}`, () => {
    const use = { isNew: false, usedBytes: 0, configuredBytes: 0, ...data };
    assert.deepEqual(chooseSafeQuota(bytes, current, use), { bytes, isEnforced });
  });
}
