import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { whenChanged } from './installation.ts';

test('tests that need the same program at the same time install it once', async (t) => {
  using folder = mkdtempDisposableSync(path.join(tmpdir(), 'paxoskv-installation-'));
  const target = path.join(folder.path, 'program');
  const install = t.mock.fn(() => mkdir(target));
  await Promise.all([whenChanged('1.0', target, install), whenChanged('1.0', target, install)]);
  assert.equal(install.mock.callCount(), 1);
});
