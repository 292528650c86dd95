/** A seed that fails in a range runs in the bundle, but is replayed from the sources. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempDisposableSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';

const MAIN = path.join(import.meta.dirname, '../../node/simulation/main.ts');

/** Returns the first summary of seed 7, which includes the hash of its trace. */
async function summaryOf(args: readonly string[], temporaryFolder: string): Promise<string> {
  const { stdout } = await promisify(execFile)(process.execPath, [MAIN, ...args], {
    env: { ...process.env, TMPDIR: temporaryFolder, NODE_DISABLE_COMPILE_CACHE: '1' },
    maxBuffer: 2 ** 28,
  });
  const summary = /^seed 7 [0-9a-f]{16}\b.*/m.exec(stdout)?.[0];
  assert.ok(summary !== undefined, stdout.slice(-1_000));
  return summary;
}

for (const subject of ['replicas', 'gateways', 'standby', 'shards']) {
  test(`a seed of ${subject} has the same trace in a range as alone, and the bundle is deleted`, async () => {
    using folder = mkdtempDisposableSync(path.join(tmpdir(), 'paxoskv-test-'));
    const flags = subject === 'replicas' ? [] : [`--${subject}`];
    assert.equal(
      await summaryOf([...flags, '--first-seed', '7', '--seeds', '1'], folder.path),
      await summaryOf([...flags, '--seed', '7'], folder.path),
    );
    assert.deepEqual(readdirSync(folder.path), []);
  });
}
