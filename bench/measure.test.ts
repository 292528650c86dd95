import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { cpuSeconds, nanosecondsBetween, threadTimes, ticksOf } from './cpu.ts';
import { keysOf, type Load, LOAD_GROUPS } from './load.ts';
import { measure } from './measure.ts';
import { residentBytesOf } from './memory.ts';
import { isInstalled, launchedBy, runTool } from './processes.ts';
import type { System, SystemName } from './system.ts';
import { redis } from './systems/redis.ts';

test('ticksOf() adds user and system time behind a name with spaces and parentheses', () => {
  assert.equal(ticksOf('42 (a (b) c) S 1 42 42 0 -1 4194304 100 0 0 0 250 50 7 2 20 0 11 0'), 309);
});

test(
  'cpuSeconds() sees the work of a process',
  { skip: process.platform !== 'linux' && 'this system has no /proc' },
  () => {
    const before = cpuSeconds([process.pid]) ?? 0;
    while ((cpuSeconds([process.pid]) ?? 0) === before);
    assert.ok((cpuSeconds([process.pid]) ?? 0) > before);
  },
);

test(
  'threadTimes() sees the work of a process',
  { skip: process.platform !== 'linux' && 'this system has no /proc' },
  () => {
    const before = threadTimes(process.pid);
    assert.ok(before.size > 1);
    while (nanosecondsBetween(before, threadTimes(process.pid)) <= 0);
  },
);

test('nanosecondsBetween() counts new threads, and is not reduced by those that have ended', () => {
  const before = new Map(Object.entries({ 1: 100, 2: 5_000 }));
  assert.equal(nanosecondsBetween(before, new Map(Object.entries({ 1: 130, 3: 7 }))), 37);
});

test('launchedBy() applies only to the programs that its work starts', async () => {
  const outputs = [launchedBy(['echo', 'via'], () => runTool('echo', ['a'])), runTool('echo', ['b'])];
  assert.deepEqual(await Promise.all(outputs), ['via echo a\n', 'b\n']);
});

test('residentBytesOf() reads the status of a process', () => {
  assert.equal(residentBytesOf('VmHWM:\t  900 kB\nVmRSS:\t  512 kB\nRssAnon:\t 1 kB\n'), 512 * 1024);
  assert.throws(() => residentBytesOf('Name:\tzombie\n'), /names no resident memory/);
});

test('keysOf() lets loads with large values draw from fewer keys', () => {
  const [small, , large] = LOAD_GROUPS.values;
  assert.equal(keysOf(LOAD_GROUPS.put[0] ?? assert.fail(), 5_000_000), 5_000_000);
  assert.equal(keysOf(small ?? assert.fail(), 100_000), 100_000);
  assert.equal(keysOf(large ?? assert.fail(), 100_000), 64);
});

const skip = redis().needs.every(isInstalled) ? false : 'redis is not installed';

test('measure() lets a real redis-server meet a load in every round', { skip }, async (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-bench-'));
  const system = redis();
  t.after(async () => {
    await system.stop();
    rmSync(directory, { recursive: true });
  });
  await system.start(path.join(directory, 'redis'), 1_000);
  const load: Load = { name: 'get_c5', operation: 'get', clients: 5, pipeline: 1 };
  const measurements = await measure([system], [load], 1_000, 2, 0.05, () => undefined);
  const rounds = measurements.get('get_c5')?.get('redis') ?? [];
  assert.equal(rounds.length, 2);
  for (const { operationsPerSecond, p99Ms = 0 } of rounds) assert.ok(operationsPerSecond > 0 && p99Ms > 0);
});

test('measure() keeps the figures of the others when a system fails a load', async () => {
  const figures = { operationsPerSecond: 5_000, p50Ms: 1, p99Ms: 2, maxMs: 3 };
  const broken: Load = { name: 'put_c1', operation: 'put', clients: 1, pipeline: 1 };
  const read: Load = { name: 'get_c1_follower', operation: 'get', clients: 1, pipeline: 1, at: 'follower' };
  const system = (name: SystemName, hasFollowers: boolean): System => ({
    name,
    needs: [],
    setting: '',
    hasFollowers,
    start: () => Promise.resolve(),
    pids: () => [process.pid],
    run: (load) =>
      load === broken && name === 'etcd' ? Promise.reject(new Error('no space')) : Promise.resolve(figures),
    stop: () => Promise.resolve(),
  });
  const lines: string[] = [];
  const systems = [system('etcd', true), system('redis', false)];
  const measurements = await measure(systems, [broken, read], 10, 2, 1, (line) => lines.push(line));
  assert.deepEqual([...(measurements.get('put_c1')?.keys() ?? [])], ['redis']);
  assert.deepEqual([...(measurements.get('get_c1_follower')?.keys() ?? [])], ['etcd']);
  assert.ok(lines.includes('put_c1, etcd failed and has no figures: Error: no space'), lines.join('\n'));
});

test('measure() keeps to the lengths that a load sets, and skips a system that does not accept it', async () => {
  const lengths: number[] = [];
  const system: System = {
    ...redis(),
    run(_, operations) {
      lengths.push(operations);
      return Promise.resolve({ operationsPerSecond: 100 });
    },
    writeFor: () => Promise.reject(new Error('a run of a fixed length has no time limit')),
  };
  const load: Load = {
    name: 'jobs',
    operation: 'put',
    clients: 1,
    pipeline: 1,
    operations: 7,
    warmUpOperations: 3,
  };
  await measure(
    [system, { ...system, name: 'etcd', accepts: () => false }],
    [load],
    10,
    2,
    1,
    () => undefined,
  );
  assert.deepEqual(lengths, [3, 7, 7]);
});

test('measure() reverses the order of the systems in every second round', async () => {
  const order: string[] = [];
  const systems = (['paxoskv', 'against'] as const).map((name): System => ({
    ...redis(),
    name,
    run: () => Promise.resolve({ operationsPerSecond: 100 }),
  }));
  await measure(systems, LOAD_GROUPS.put.slice(0, 1), 10, 3, 1, (line) => {
    order.push(...(/, (\w+): round/.exec(line)?.slice(1) ?? []));
  });
  assert.deepEqual(order, ['paxoskv', 'against', 'against', 'paxoskv', 'paxoskv', 'against']);
});
