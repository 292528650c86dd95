import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { THOROUGH } from '../../node/src/testing/thorough.ts';
import { installAll } from '../programs/testing/languages.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { keyWithin } from '../testing/stepped-split.ts';

const PROGRAM = path.join(import.meta.dirname, '../programs/node/bullmq-backlog.mjs');
const JOBS = THOROUGH ? 1_000_000 : 3_000;

test(`a busy BullMQ queue with ${JOBS} jobs changes shards, and every job runs once`, async (t) => {
  assert.equal((await installAll(['node'])).get('node'), undefined);
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  const tag = keyWithin({ first: 8_192, last: 16_383 }, 'queue');
  const child = spawn(
    process.execPath,
    [PROGRAM, String(cluster.address(0).clusterPort), tag, String(JOBS)],
    { stdio: ['pipe', 'pipe', 'inherit'] },
  );
  t.after(() => child.kill('SIGKILL'));
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const printed = async (start: string): Promise<string> => {
    for (;;) {
      const line = await lines.next();
      assert.ok(line.done !== true, 'the BullMQ load has failed: see its error above');
      if (line.value.startsWith(start)) return line.value;
    }
  };
  await printed('busy');
  const split = await cluster.seedSplit(2);
  await split.startMover();
  await split.finish();
  assert.equal((await split.source.cluster.status(0))?.keys, 0);
  child.stdin.end();
  t.diagnostic(await printed('done'));
  // These lines have the times of the handover.
  for (const line of split.target.replicatorLines) t.diagnostic(line);
});
