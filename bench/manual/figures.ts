/** Turns the recorded run into the manual's tables and chart. Performs no I/O. */
import { drawCurves } from '../curve-chart.ts';
import { curvesOf } from '../curves.ts';
import { LOAD_GROUPS, VALUE_BYTES } from '../load.ts';
import type { Measurement } from '../measure.ts';
import type { Outage } from '../outage.ts';
import { medianOf } from '../ratios.ts';
import { format } from '../report.ts';
import type { SystemName } from '../system.ts';
import { idlePart, shardsPart, standbyPart } from './group-figures.ts';
import { type Column, count, introduced, markdownTable, paragraph } from './markdown.ts';
import { machineText, softwareText } from './origin-text.ts';
import { measurementsOf, type RecordedRun } from './recorded-run.ts';
import { zonesPart } from './zone-figures.ts';

const TITLES = {
  paxoskv: 'PaxosKV',
  etcd: 'etcd',
  valkey: 'Three Valkeys',
  valkey_alone: 'One Valkey',
  redis: 'One Redis',
} as const;
type ShownSystem = keyof typeof TITLES;

const WRITES = {
  put_c1: 'Writes, 1 client',
  put_c50: 'Writes, 50 clients',
  put_c1000: 'Writes, 1,000 clients',
  put_c50_p16: 'Writes, 50 clients, pipelines of 16',
  mixed_c50_p16: 'Mixed writes with TTLs, 50 clients, pipelines of 16',
  put_c50_1MiB: 'Writes of 1 MiB, 50 clients',
};
const READS = {
  get_c1: 'Reads, 1 client',
  get_c50: 'Reads, 50 clients',
  get_c1000: 'Reads, 1,000 clients',
  get_c50_p16: 'Reads, 50 clients, pipelines of 16',
  get_c50_follower: 'Reads from a follower, 50 clients',
};
const COMMANDS = {
  hset_c50: '`HSET`',
  hget_c50: '`HGET`',
  zadd_c50: '`ZADD`',
  evalsha_c50: '`EVALSHA` of a rate limiter that calls five commands',
};
const JOBS = {
  bullmq_cold: 'BullMQ, first run on new servers',
  bullmq_warm: 'BullMQ, fourth run',
  sidekiq_cold: 'Sidekiq, first run on new servers',
  sidekiq_warm: 'Sidekiq, fourth run',
};

/** The generated parts of README.md, by the name in their markers. */
export function readmeParts(run: RecordedRun): Record<string, string> {
  const loads = { put_c50: 'Writes', get_c50: 'Reads' };
  const table = markdownTable('Operations per second', loads, [
    ...columnsOf(run, ['paxoskv', 'etcd', 'valkey'], ['operationsPerSecond']),
    ratioColumn(run, 'etcd'),
  ]);
  const nodeMajor = Number.parseInt(run.machine.node.replace(/^v/, ''));
  const setting =
    `Three replicas on Node.js ${nodeMajor} and 50 clients share one machine with ${run.machine.cores} cores, ` +
    `and values have ${VALUE_BYTES} bytes:`;
  return { speed: introduced(setting, table), bullmq: bullmqComparison(run) };
}

function bullmqComparison(run: RecordedRun): string {
  const [cold, warm] = ['bullmq_cold', 'bullmq_warm'].map((load) => {
    const ours = median(run, load, 'paxoskv', 'operationsPerSecond');
    const theirs = median(run, load, 'valkey', 'operationsPerSecond');
    return ours === undefined || !theirs ? undefined : Math.round((100 * ours) / theirs);
  });
  if (cold === undefined || warm === undefined) return '';
  return paragraph(
    `Scripts cost more, because every replica executes them. BullMQ reaches ${cold}% of its rate on three ` +
      `Valkeys when the servers have just started, and ${warm}% once they have warmed up. Unlike ` +
      'PaxosKV, Valkey acknowledges these jobs before it has replicated them.',
  );
}

/** The generated parts of docs/reference/performance.md, by the name in their markers. */
export function performanceParts(run: RecordedRun): Record<string, string> {
  const loads = { ...WRITES, ...READS };
  const rates = (systems: readonly ShownSystem[]) => columnsOf(run, systems, ['operationsPerSecond']);
  const commands = markdownTable('Operations per second', COMMANDS, rates(['paxoskv', 'valkey', 'redis']));
  const commandsSetting =
    'Each command is sent by 50 clients. All clients use the same large hash or sorted set:';
  return {
    zones: zonesPart(run),
    throughput: markdownTable('Operations per second', loads, [
      ...rates(['paxoskv', 'etcd', 'valkey', 'redis']),
      ratioColumn(run, 'etcd'),
    ]),
    latency: markdownTable(
      'Milliseconds, median / 99th percentile',
      loads,
      columnsOf(run, ['paxoskv', 'etcd', 'redis'], ['p50Ms', 'p99Ms']),
    ),
    cpu: markdownTable(
      'Microseconds per operation, leader / all servers',
      loads,
      columnsOf(run, ['paxoskv', 'etcd', 'valkey'], ['leaderCpuUsPerOperation', 'cpuUsPerOperation']),
    ),
    idle: idlePart(run),
    commands: commands === '' ? '' : `## Types and scripts\n\n${introduced(commandsSetting, commands)}`,
    queues: introduced(
      `Each run adds ${count(run.jobs)} jobs in batches, and one worker processes several jobs at a time:`,
      markdownTable('Jobs per second', JOBS, rates(['paxoskv', 'valkey', 'valkey_alone'])),
    ),
    failover: outageTable(run, 'failover', "The leader's process is killed"),
    restart: outageTable(run, 'restart', `All servers restart with ${count(run.restartKeys)} keys`),
    standby: standbyPart(run),
    shards: shardsPart(run),
    method: method(run),
  };
}

/** Draws the rows of the tables that have writes of the default size without pipelines. */
export function performanceChart(run: RecordedRun): string {
  const loads = LOAD_GROUPS.put.filter(({ pipeline }) => pipeline === 1);
  return drawCurves(curvesOf(measurementsOf(run, ['paxoskv', 'etcd', 'redis']), loads));
}

function median(
  run: RecordedRun,
  load: string,
  system: SystemName,
  field: keyof Measurement,
): number | undefined {
  return medianOf(run.measurements[load]?.[system]?.map((round) => round[field]) ?? []);
}

/** Returns one column for each system, whose cells have the medians of `fields`. */
function columnsOf(
  run: RecordedRun,
  systems: readonly ShownSystem[],
  fields: readonly (keyof Measurement)[],
): Column<string>[] {
  return systems.map((system) => ({
    title: TITLES[system],
    cell(load) {
      const medians = fields.map((field) => median(run, load, system, field));
      return medians.includes(undefined) ? undefined : medians.map(format).join(' / ');
    },
  }));
}

/**
 * Divides the two medians, unlike the benchmark's report, so that the ratio agrees with the cells beside it.
 */
function ratioColumn(run: RecordedRun, other: ShownSystem): Column<string> {
  return {
    title: `Ratio to ${TITLES[other]}`,
    cell(load) {
      const ours = median(run, load, 'paxoskv', 'operationsPerSecond');
      const theirs = median(run, load, other, 'operationsPerSecond');
      return ours === undefined || !theirs ? undefined : (ours / theirs).toFixed(1);
    },
  };
}

function outageTable(run: RecordedRun, outage: Outage, label: string): string {
  const columns = (['paxoskv', 'etcd', 'valkey'] as const).map((system) => ({
    title: TITLES[system],
    cell() {
      const milliseconds = medianOf(run.outagesMs[outage]?.[system] ?? []);
      return milliseconds === undefined ? undefined : (milliseconds / 1_000).toFixed(2);
    },
  }));
  return markdownTable<Outage>('Seconds until a write is acknowledged', { [outage]: label }, columns);
}

function method({ machine, versions = {}, keys, rounds, runSeconds }: RecordedRun): string {
  return [
    '| Setting | Value |',
    '| --- | --- |',
    `| Machine | ${machineText(machine)} |`,
    `| Software | ${softwareText(machine, versions)} |`,
    `| Data | ${count(keys)} keys with values of ${VALUE_BYTES} bytes |`,
    `| Duration | ${rounds} rounds of about ${runSeconds} s for each workload and system |`,
  ].join('\n');
}
