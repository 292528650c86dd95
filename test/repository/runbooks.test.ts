/** Each alert links to the runbook that has its name. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { ALERTS } from '../../monitoring/alerts/rules.ts';

const RUNBOOKS = path.join(import.meta.dirname, '../../docs/runbooks');

test('each alert has its runbook, and each runbook its alert', () => {
  const pages = globSync('*.md', { cwd: RUNBOOKS }).map((file) => path.basename(file, '.md'));
  assert.deepEqual(pages.toSorted(), ALERTS.map(({ name }) => name).toSorted());
});
