/**
 * `npm run bench` compares PaxosKV with other stores or with another checkout, in one run. The figures
 * depend on the machine; the ratios depend on it much less.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { optionsOrExit } from '../node/lib/cli/command-line.ts';
import { BACKLOG_LOADS, measureBacklog } from './backlog.ts';
import { drawCurves } from './curve-chart.ts';
import { curvesOf } from './curves.ts';
import { describeGateway } from './gateway-report.ts';
import { IdleBenchmark } from './idle/benchmark.ts';
import { describeIdle, type IdleFigures } from './idle/figures.ts';
import { measureJobRates, queueLoads } from './job-rates.ts';
import { Lineup } from './lineup.ts';
import { LOAD_GROUPS } from './load.ts';
import { readRecordedRun, RECORDED_FILE, withGroups } from './manual/recorded-run.ts';
import { measure, type Measurements } from './measure.ts';
import { describeModel, type ModelledRun, runModel } from './model/benchmark.ts';
import { parseBenchOptions } from './options.ts';
import { measureOutages, type Outage, type OutageTimes } from './outage.ts';
import { describeScenarios } from './overload/scenario-report.ts';
import { measureScenarios, type ScenarioFigures } from './overload/scenarios.ts';
import { QUEUE_PROGRAMS } from './queues.ts';
import { ratiosOf } from './ratios.ts';
import { describeResults, plain, resultsRecord } from './report.ts';
import { SearchBenchmark } from './search/benchmark.ts';
import { describeSearch, type SearchFigures } from './search/figures.ts';
import { ShardsBenchmark } from './shards/benchmark.ts';
import { describeScaling, type ScalingFigures } from './shards/figures.ts';
import { describePipelines, type PipelineFigures, PipelinesBenchmark } from './shards/pipelines.ts';
import { StandbyBenchmark } from './standby/benchmark.ts';
import { describeStandby, type StandbyFigures } from './standby/figures.ts';
import { describeStarts, measureStarts, type StartCosts } from './start-cost.ts';
import { measureInSlices } from './time-slices.ts';
import { ZonesBenchmark } from './zones/benchmark.ts';
import { describeZones, type ZoneFigures } from './zones/figures.ts';

/** The Linux file system type of tmpfs, where a sync costs nothing. */
const TMPFS_MAGIC = 0x0102_1994;

interface Figures {
  measurements: Measurements;
  outageTimes: OutageTimes;
  scenarioFigures: ScenarioFigures;
  startCosts?: StartCosts;
  zones?: ZoneFigures | undefined;
  idle?: IdleFigures | undefined;
  modelled?: readonly ModelledRun[];
  search?: SearchFigures | undefined;
  standby?: StandbyFigures | undefined;
  scaling?: readonly ScalingFigures[] | undefined;
  pipelines?: readonly PipelineFigures[] | undefined;
}

const options = optionsOrExit(() => parseBenchOptions(process.argv.slice(2), process.env));
const dataFolder = path.join(import.meta.dirname, '../data');
mkdirSync(dataFolder, { recursive: true });
const directory = mkdtempSync(path.join(dataFolder, 'bench-'));
const lineup = new Lineup(options, directory, progress);
const zonesBenchmark = new ZonesBenchmark(options, directory, progress);
const idleBenchmark = new IdleBenchmark(options, directory, progress);
const searchBenchmark = new SearchBenchmark(options, directory, progress);
const standbyBenchmark = new StandbyBenchmark(options, directory, progress);
const shardsBenchmark = new ShardsBenchmark(options, directory, progress);
const pipelinesBenchmark = new PipelinesBenchmark(options.rounds, directory, progress);

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => void stopAll().finally(() => process.exit(130)));
}

try {
  if (statfsSync(directory).type === TMPFS_MAGIC) {
    progress(`${dataFolder} is on tmpfs, where a sync costs nothing, so the results will be unrealistic.`);
  }
  for (const queue of options.queues) await QUEUE_PROGRAMS[queue].prepare(progress);
  await (options.slices ? compareInSlices() : report(await measureAll()));
} finally {
  await stopAll();
}

async function compareInSlices(): Promise<void> {
  const ratios = await lineup.with('slices', options.keys, (systems) =>
    measureInSlices(systems, options, progress),
  );
  console.log(`\n${describeResults(new Map(), ratios, new Map())}\n`);
  if (options.json) console.log(JSON.stringify({ ratios }));
}

async function measureAll(): Promise<Figures> {
  const { loads, outages, keys, restartKeys, rounds, runSeconds, scenarios, scenarioSeconds } = options;
  const figures: Figures = { measurements: new Map(), outageTimes: new Map(), scenarioFigures: new Map() };
  if (options.start) figures.startCosts = await measureStarts(lineup, rounds);
  const failovers = outages.filter((outage) => outage === 'failover');
  if (failovers.length + loads.length + scenarios.length > 0) {
    await lineup.with('loads', keys, async (systems) => {
      // Failovers come first, because the loads change the stored data.
      figures.outageTimes = await measureOutages(systems, failovers, rounds, progress);
      figures.measurements = await measure(systems, loads, keys, rounds, runSeconds, progress);
      // The scenarios write to all servers of a system, which the replicas of Valkey refuse.
      const writable = systems.filter(({ name }) => name !== 'valkey');
      figures.scenarioFigures = await measureScenarios(
        writable,
        scenarios,
        rounds,
        scenarioSeconds,
        progress,
      );
    });
  }
  for (const queue of options.queues) {
    const jobRates = await measureJobRates(
      queue,
      (work) => lineup.with('queue', 0, work),
      options.jobs,
      rounds,
      progress,
    ).catch(withoutResults(queue));
    figures.measurements = new Map([...figures.measurements, ...jobRates]);
  }
  if (options.backlog) {
    const rates = await measureBacklog(lineup, options.backlogJobs, rounds, progress).catch(
      withoutResults('backlog'),
    );
    figures.measurements = new Map([...figures.measurements, ...rates]);
  }
  const restarts: Outage[] = outages.filter((outage) => outage === 'restart');
  if (restarts.length > 0) {
    const times = await lineup
      .with('restart', restartKeys, (systems) => measureOutages(systems, restarts, rounds, progress))
      .catch(withoutResults('restart'));
    figures.outageTimes = new Map([...figures.outageTimes, ...times]);
  }
  if (options.zones) figures.zones = await measureGroup('zones', zonesBenchmark);
  if (options.idle) figures.idle = await measureGroup('idle', idleBenchmark);
  if (options.standby) figures.standby = await measureGroup('standby', standbyBenchmark);
  if (options.pipelines) figures.pipelines = await measureGroup('pipelines', pipelinesBenchmark);
  if (options.shards) figures.scaling = await measureGroup('shards', shardsBenchmark);
  if (options.model) figures.modelled = runModel();
  if (options.search) figures.search = await measureGroup('search', searchBenchmark);
  return figures;
}

/** Returns undefined if the benchmark fails. */
async function measureGroup<T>(
  name: string,
  benchmark: { measure(): Promise<T>; stop(): Promise<void> },
): Promise<T | undefined> {
  try {
    return await benchmark.measure();
  } catch (error) {
    withoutResults(name)(error);
    return undefined;
  } finally {
    await benchmark.stop();
  }
}

/** Reports a failure late in the run without discarding what has already been measured. */
function withoutResults(name: string): (error: unknown) => never[] {
  return (error) => {
    progress(`${name} failed and has no figures: ${String(error)}`);
    process.exitCode = 1;
    return [];
  };
}

async function report(figures: Figures): Promise<void> {
  const { measurements, outageTimes, scenarioFigures, startCosts, standby, scaling, pipelines } = figures;
  const { zones, idle, search, modelled } = figures;
  const { keys, restartKeys, jobs, rounds, runSeconds, scenarioSeconds } = options;
  const { settings } = lineup;
  const loads = [
    ...options.loads,
    ...options.queues.flatMap(queueLoads),
    ...(options.backlog ? BACKLOG_LOADS : []),
  ];
  const ratios = ratiosOf(measurements, loads, outageTimes);
  const versions = { ...lineup.versions };
  for (const queue of options.queues) versions[queue] = await QUEUE_PROGRAMS[queue].version();
  const setting = { keys, restartKeys, jobs, rounds, runSeconds, scenarioSeconds, settings, versions };
  const record = {
    ...resultsRecord(measurements, ratios, setting, outageTimes),
    scenarios: plain(scenarioFigures),
    startCpuMs: startCosts,
    zones,
    idle,
    modelled,
    search,
    standby,
    scaling,
    pipelines,
  };
  // The results are saved first, so that no later failure can lose them.
  if (options.record) {
    const recorded = options.recordsPart ? withGroups(readRecordedRun(), figures) : record;
    save(RECORDED_FILE, `${JSON.stringify(recorded, undefined, 2)}\n`);
  }
  const reports = [
    Object.entries(settings)
      .map(([name, text]) => `${name}: ${text}`)
      .join('\n'),
    describeResults(measurements, ratios, outageTimes),
    describeStarts(startCosts ?? {}),
    describeGateway(measurements),
    describeScenarios(scenarioFigures),
    zones === undefined ? '' : describeZones(zones),
    idle === undefined ? '' : describeIdle(idle),
    standby === undefined ? '' : describeStandby(standby),
    modelled === undefined ? '' : describeModel(modelled),
    describeSearch(search ?? {}),
    describeScaling(scaling ?? []),
    describePipelines(pipelines ?? []),
  ];
  console.log(`\n${reports.filter((text) => text !== '').join('\n\n')}\n`);

  if (options.record) updateManual();
  if (options.curve) {
    // Git ignores the data folder.
    save(path.join(dataFolder, 'curve.svg'), drawCurves(curvesOf(measurements, LOAD_GROUPS.curve)));
  }
  if (options.json) console.log(JSON.stringify(record));
}

function updateManual(): void {
  try {
    const generator = path.join(import.meta.dirname, '../scripts/generate/main.ts');
    execFileSync(process.execPath, [generator, '--without-helm'], { stdio: 'inherit' });
  } catch (error) {
    const advice = 'Fix the cause and run: npm run generate';
    throw new Error(`The results are saved, but the manual could not be updated. ${advice}`, {
      cause: error,
    });
  }
}

function progress(text: string): void {
  console.error(text);
}

function save(file: string, text: string): void {
  writeFileSync(file, text);
  console.log(`saved ${path.relative(process.cwd(), file)}`);
}

async function stopAll(): Promise<void> {
  await Promise.all([
    lineup.stop(),
    zonesBenchmark.stop(),
    idleBenchmark.stop(),
    searchBenchmark.stop(),
    standbyBenchmark.stop(),
    shardsBenchmark.stop(),
    pipelinesBenchmark.stop(),
  ]);
  rmSync(directory, { recursive: true, force: true });
}
