import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { eventually } from '../node/lib/testing/eventually.ts';
import { ServerProcess } from './processes.ts';
import type { System } from './system.ts';
import { redis } from './systems/redis.ts';
import { runInSlices } from './time-slices.ts';

const skip = process.platform !== 'linux' && 'this system has no /proc';

function idleSystem(t: TestContext): System {
  const server = new ServerProcess('sleep', ['600']);
  t.after(() => server.kill());
  return { ...redis(), pids: () => [server.pid] };
}

function isSuspended(system: System): boolean {
  return system.pids().every((pid) => readFileSync(`/proc/${pid}/stat`, 'latin1').includes(') T '));
}

test('the systems take turns, and their rates leave out the turns of the other', { skip }, async (t) => {
  const systems = [idleSystem(t), idleSystem(t)];
  const rates = await runInSlices(systems, async (system) => {
    const beganMs = performance.now();
    for (const expected of [false, true, false])
      await eventually('the next turn', () => isSuspended(system) === expected);
    return { operations: performance.now() - beganMs, operationsPerSecond: 1_000 };
  });
  assert.equal(rates.filter((rate) => Number.isFinite(rate) && rate > 1_001).length, 2, rates.join());
  assert.ok(!systems.some(isSuspended));
});

test('a failed run leaves no system suspended', { skip }, async (t) => {
  const systems = [idleSystem(t), idleSystem(t)];
  const failed = eventually('a suspension', () => systems.some(isSuspended)).then(() => {
    throw new Error('no space');
  });
  await assert.rejects(
    runInSlices(systems, () => failed),
    /no space/,
  );
  assert.ok(!systems.some(isSuspended));
});
