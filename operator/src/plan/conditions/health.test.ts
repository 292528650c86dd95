import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HEALTH_EXAMPLES } from '../../../testing/health-examples.ts';

const TRUE_CONDITIONS = { Current: ['Ready'], InProgress: [], Failed: ['Stalled'] };

for (const [what, { status }, health] of HEALTH_EXAMPLES) {
  test(`a cluster that ${what} is ${TRUE_CONDITIONS[health][0] ?? 'neither Ready nor Stalled'}`, () => {
    const summary = status.conditions.filter(({ type }) => type === 'Ready' || type === 'Stalled');
    assert.equal(summary.length, 2);
    assert.deepEqual(
      summary.filter((each) => each.status === 'True').map(({ type }) => type),
      TRUE_CONDITIONS[health],
    );
  });
}
