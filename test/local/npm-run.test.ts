/** Options that npm consumes itself never silently change what a program does. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { test } from 'node:test';

test('npm run refuses options without -- before a program does anything', () => {
  const programs = {
    start: 'node/local/main.ts',
    paxosctl: 'node/ctl/main.ts',
    simulate: 'node/simulation/main.ts',
    mutants: 'node/simulation/mutants/main.ts',
    bench: 'bench/main.ts',
    'bench:eviction': 'bench/eviction/main.ts',
    'bench:transfer': 'bench/transfer/main.ts',
  };
  for (const [script, file] of Object.entries(programs)) {
    const env = { ...process.env, npm_lifecycle_event: script, npm_config_help: 'true' };
    const program = path.join(import.meta.dirname, '../..', file);
    const { status, stderr } = spawnSync(process.execPath, [program, '--help'], { env, encoding: 'utf8' });
    assert.equal(status, 2, script);
    assert.match(stderr, /must have -- before its options/, script);
  }
});
