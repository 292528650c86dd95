import assert from 'node:assert/strict';
import path from 'node:path';
import { test } from 'node:test';
import { LOAD_GROUPS, QUICK_LOADS, RECORDED_LOADS } from './load.ts';
import { type BenchOptions, parseBenchOptions } from './options.ts';

function parsed(...argv: readonly string[]): BenchOptions {
  const options = parseBenchOptions(argv);
  assert.ok(typeof options === 'object');
  return options;
}

function namesOf({ loads }: BenchOptions): string[] {
  return loads.map(({ name }) => name);
}

test('parseBenchOptions() measures writes, reads, BullMQ and a restart by default, and records nothing', () => {
  const options = parsed();
  const { put, get, follower, values } = LOAD_GROUPS;
  assert.deepEqual(options.loads, [...put, ...get, ...follower, values[2]]);
  assert.deepEqual([options.outages, options.rounds, options.runSeconds], [['restart'], 3, 4]);
  assert.deepEqual([options.queues, options.jobs, options.restartKeys], [['bullmq'], 8_000, 1_000_000]);
  assert.deepEqual(
    [options.peers, options.against, options.record],
    [['etcd', 'valkey', 'redis'], undefined, false],
  );
  assert.deepEqual([options.keys, options.besideFewKeys, options.curve], [100_000, false, false]);
});

test('parseBenchOptions() supports --quick', () => {
  const options = parsed('--quick', '--json');
  assert.deepEqual([options.loads, options.rounds, options.runSeconds], [QUICK_LOADS, 3, 1.5]);
  assert.equal(options.json, true);
  assert.equal(parsed('--quick', '--seconds', '5').runSeconds, 5);
});

test('parseBenchOptions() measures a fixed set of loads with --record', () => {
  const options = parsed('--record');
  assert.deepEqual(options.loads, RECORDED_LOADS);
  assert.deepEqual(
    [options.record, options.queues, options.outages],
    [true, ['bullmq', 'sidekiq'], ['restart', 'failover']],
  );
  assert.deepEqual([options.standby, options.shards], [true, true]);
  assert.deepEqual([options.zones, options.idle, options.recordsPart], [true, true, false]);
  assert.deepEqual([options.rounds, options.runSeconds, options.standbySeconds], [3, 1.5, 4]);
  assert.throws(
    () => parsed('--record', '--only', 'put'),
    /--only must be a list of zones, idle with --record/,
  );
  assert.throws(() => parsed('--record', '--quick'), /--record measures a fixed set of loads/);
});

test('parseBenchOptions() records the zones and an idle cluster without the other groups', () => {
  const options = parsed('--record', '--only', 'zones,idle');
  assert.deepEqual(
    [options.record, options.recordsPart, options.zones, options.idle],
    [true, true, true, true],
  );
  assert.deepEqual([options.loads, options.queues, options.outages, options.shards], [[], [], [], false]);
  assert.deepEqual([options.zoneSeconds, options.zoneJobs, options.idleSeconds], [0.8, 1_500, 12]);
  assert.equal(parsed('--record', '--only', 'idle').zones, false);
  assert.throws(() => parsed('--record', '--only', 'zones,put'), /--only must be a list of zones, idle/);
  assert.throws(() => parsed('--record', '--only', 'zones', '--quick'), /cannot be combined with --quick/);
});

test('parseBenchOptions() applies --seconds and --jobs to the zones and to an idle cluster', () => {
  const options = parsed('--only', 'zones,idle', '--seconds', '3', '--jobs', '10');
  assert.deepEqual([options.zoneSeconds, options.zoneJobs, options.idleSeconds], [3, 10, 3]);
  assert.equal(options.recordsPart, false);
});

test('parseBenchOptions() takes groups and single loads, each load once', () => {
  const options = parsed('--only', 'put_c50,connections,failover,curve', '--keys', '5000000');
  assert.deepEqual(namesOf(options).slice(0, 5), ['put_c50', 'put_c5000', 'get_c50', 'get_c5000', 'put_c1']);
  assert.equal(new Set(namesOf(options)).size, options.loads.length);
  assert.deepEqual([options.outages, options.curve], [['failover'], true]);
  assert.deepEqual([options.keys, options.besideFewKeys], [5_000_000, true]);
});

test('parseBenchOptions() gives the loads of scenarios ten seconds, unless told otherwise', () => {
  const options = parsed('--only', 'overload');
  assert.deepEqual([options.scenarios, options.scenarioSeconds, options.loads], [['overload'], 10, []]);
  assert.equal(parsed('--only', 'fairness', '--seconds', '3').scenarioSeconds, 3);
});

test('parseBenchOptions() compares two checkouts alone', () => {
  const argv = ['--against', '..', '--peers', 'none', '--keys', '500', '--seconds', '0.5'];
  const options = parseBenchOptions(argv, { INIT_CWD: import.meta.dirname });
  assert.ok(typeof options === 'object');
  assert.deepEqual([options.against, options.peers], [path.dirname(import.meta.dirname), []]);
  assert.deepEqual([options.besideFewKeys, options.restartKeys, options.runSeconds], [false, 500, 0.5]);
  assert.throws(() => parsed('--against', import.meta.dirname), /--against must be a checkout of PaxosKV/);
  assert.throws(() => parsed('--peers', 'etcd,zookeeper'), /--peers must be a list of .*zookeeper/);
  assert.throws(() => parsed('--seconds', 'long'), /--seconds must be a number/);
});

test('parseBenchOptions() names the rule that an option breaks', () => {
  assert.throws(() => parseBenchOptions(['--rounds', '0']), /^InvalidInput: --rounds must be a whole number/);
  assert.throws(
    () => parseBenchOptions(['--only', 'put,toString']),
    /^InvalidInput: --only must be a list of put, get, follower, .*such as put_c50.*toString/,
  );
  assert.throws(
    () => parseBenchOptions(['--quick', '--only', 'put']),
    /^InvalidInput: --only cannot be combined with --quick/,
  );
});

test('parseBenchOptions() lists every group in its help', () => {
  const help = parseBenchOptions(['--help']);
  assert.ok(typeof help === 'string');
  for (const name of ['values', 'restart', 'failover']) assert.match(help, new RegExp(`^  ${name} `, 'm'));
});
