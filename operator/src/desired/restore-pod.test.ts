import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { inputExample, specOf } from './testing/input-example.ts';
import { restorePod } from './restore-pod.ts';

test('the result of an earlier restore stays until another one has succeeded', (t) => {
  const cwd = mkdtempSync(path.join(tmpdir(), 'paxoskv-restore-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  mkdirSync(path.join(cwd, 'next/earlier'), { recursive: true });
  const pod = restorePod(inputExample({}), { source: { volume: { claimName: 'archive' } } }, 1);
  const script = String(specOf(pod).containers[0].command[2]).replaceAll('/dev/termination-log', 'log');
  const after = (restore: string): string[] => {
    spawnSync('sh', ['-c', `paxosctl() { ${restore}; }; ${script}`], { cwd });
    return readdirSync(path.join(cwd, 'next'));
  };
  assert.deepEqual(after('false'), ['earlier']);
  assert.deepEqual(after('mkdir -p next.unfinished/later'), ['later']);
});
