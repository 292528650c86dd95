import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { EXIT } from '../../node/lib/cli/exit-code.ts';

const PAGE = path.join(import.meta.dirname, '../../docs/reference/paxosctl.md');

test('docs/reference/paxosctl.md lists every exit code', () => {
  const codes = [...readFileSync(PAGE, 'utf8').matchAll(/^\| (\d) \| /gm)].map(([, code]) => Number(code));
  assert.deepEqual(codes, Object.values(EXIT));
});
