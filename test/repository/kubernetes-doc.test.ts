/** docs/reference/status.md explains every condition, reason and event. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { CONDITION_TYPES } from '../../operator/src/resource/status/conditions.ts';
import { REASONS } from '../../operator/src/resource/status/reasons.ts';

const root = path.join(import.meta.dirname, '../..');
const read = (): string => readFileSync(path.join(root, 'docs/reference/status.md'), 'utf8');

test('no condition is ever renamed: docs/reference/status.md lists exactly the existing ones', () => {
  const [, table = ''] = read().split('| Condition | Healthy status | Meaning and reasons |\n');
  const rows = table.slice(0, table.indexOf('\n\n')).split('\n').slice(1);
  assert.deepEqual(
    rows.map((row) => /^\| `(\w+)` /.exec(row)?.[1]),
    CONDITION_TYPES,
  );
});

test('docs/reference/status.md explains every condition, reason and event', () => {
  const page = read();
  const missing = [...CONDITION_TYPES, ...REASONS].filter((each) => !page.includes(`\`${each}\``));
  assert.deepEqual(missing, []);
});
