import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { HAS_PROPORTIONAL_FLAG, PROPORTIONAL_FLAG } from './setup/startup-memory.ts';

function run(...args: string[]) {
  return spawnSync(process.execPath, args, { encoding: 'utf8' });
}

test('V8 knows every flag that a replica sets', () => {
  const program = `(await import(${JSON.stringify(import.meta.resolve('./v8-flags.ts'))})).setV8Flags()`;
  const { status, stderr } = run('--input-type=module', '--eval', program);
  assert.deepEqual({ status, stderr }, { status: 0, stderr: '' });
});

test('the flag that speeds up loading is used with this Node.js, and is off by default', () => {
  assert.ok(run('--v8-options').stdout.includes(`default: --no-${PROPORTIONAL_FLAG}\n`));
  assert.ok(HAS_PROPORTIONAL_FLAG);
});
