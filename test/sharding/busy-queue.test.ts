import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { test } from 'node:test';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { installAll } from '../programs/testing/languages.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import type { Site } from '../testing/standby.ts';
import { keyWithin } from '../testing/stepped-split.ts';

const PROGRAM = path.join(import.meta.dirname, '../programs/node/bullmq-backlog.mjs');
const JOBS = THOROUGH ? 1_000_000 : 3_000;

interface Result {
  readonly completed: number;
  readonly waiting: number;
  /** The periods in which no job was completed. */
  readonly pauses: readonly (readonly [fromMs: number, untilMs: number])[];
}

function loggedAtMs({ cluster }: Site, text: string): number {
  const line = cluster.lines(0).find((each) => each.includes(text));
  const atMs = Date.parse(/\d{4}-\S+?Z/.exec(line ?? '')?.[0] ?? '');
  assert.ok(atMs > 0, `the replica has not logged the time of "${text}": ${line}`);
  return atMs;
}

function longestMs(pauses: Result['pauses']): number {
  return Math.max(0, ...pauses.map(([fromMs, untilMs]) => untilMs - fromMs));
}

test(`a busy BullMQ queue with ${JOBS} jobs changes shards, and no job is lost or repeated`, async (t) => {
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
      if (line.value.startsWith(start)) return line.value.slice(start.length);
    }
  };
  await printed('busy');
  const split = await cluster.seedSplit(2);
  await split.startReplicator();
  await split.finish();
  assert.equal((await split.source.cluster.status(0))?.keys, 0);
  child.stdin.end();
  const { completed, waiting, pauses } = JSON.parse(await printed('done')) as Result;
  const givenMs = loggedAtMs(split.source, 'is given');
  const takenMs = loggedAtMs(split.target, 'shard 1 serves');
  const atHandover = pauses.filter(([fromMs, untilMs]) => fromMs <= takenMs && untilMs >= givenMs);
  t.diagnostic(
    `${completed} jobs ran, and ${waiting} are waiting. The handover took ${takenMs - givenMs} ms, and paused ` +
      `the worker for ${longestMs(atHandover)} ms. Its longest pause at any time was ${longestMs(pauses)} ms.`,
  );
  for (const line of split.target.replicatorLines) t.diagnostic(line);
});
