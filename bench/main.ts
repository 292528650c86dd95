/**
 * `npm run bench`: PaxosKV beside etcd and redis-server, on this machine, in one run. The figures
 * depend on the machine; the ratios depend on it much less.
 */
import { mkdirSync, mkdtempSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { optionsOrExit } from '../node/src/cli/command-line.ts';
import { drawCurves } from './curve-chart.ts';
import { curvesOf } from './curves.ts';
import { LOAD_GROUPS } from './load.ts';
import { measure } from './measure.ts';
import { parseBenchOptions } from './options.ts';
import { measureOutages } from './outage.ts';
import { describeScenarios } from './overload/scenario-report.ts';
import { measureScenarios } from './overload/scenarios.ts';
import { isOnPath } from './processes.ts';
import { ratiosOf } from './ratios.ts';
import { describeResults, plain, resultsRecord } from './report.ts';
import type { System } from './system.ts';
import { etcd } from './systems/etcd.ts';
import { paxoskv, paxoskvWithFewKeys } from './systems/paxoskv.ts';
import { redis } from './systems/redis.ts';

/** Linux's number for a file system in memory, where a sync costs nothing. */
const TMPFS_MAGIC = 0x0102_1994;

const options = optionsOrExit(() => parseBenchOptions(process.argv.slice(2), process.env));
const dataFolder = path.join(import.meta.dirname, '../data');
mkdirSync(dataFolder, { recursive: true });
// All systems write below one directory, so that all of them have the same disk.
const directory = mkdtempSync(path.join(dataFolder, 'bench-'));
const systems = [paxoskv(), ...(options.besideFewKeys ? [paxoskvWithFewKeys()] : []), etcd(), redis()].filter(
  isInstalled,
);

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => void stopAll().finally(() => process.exit(130)));
}

try {
  if (statfsSync(directory).type === TMPFS_MAGIC) {
    console.error(`${dataFolder} is in memory: a sync costs nothing there, so these figures mean little.`);
  }
  for (const system of systems) {
    console.error(`starting ${system.name}: ${system.setting}`);
    await system.start(path.join(directory, system.name), options.keys);
  }
  const { loads, outages, keys, rounds, runSeconds, scenarios, scenarioSeconds } = options;
  // First, since loads change what is stored.
  const outageTimes = await measureOutages(systems, outages, rounds, progress);
  const measurements = await measure(systems, loads, keys, rounds, runSeconds, progress);
  const scenarioFigures = await measureScenarios(systems, scenarios, rounds, scenarioSeconds, progress);
  const ratios = ratiosOf(measurements, loads, outageTimes);
  const settings = Object.fromEntries(systems.map((system) => [system.name, system.setting]));
  const record = {
    ...resultsRecord(
      measurements,
      ratios,
      { keys, rounds, runSeconds, scenarioSeconds, settings },
      outageTimes,
    ),
    scenarios: plain(scenarioFigures),
  };

  const reports = [describeResults(measurements, ratios, outageTimes), describeScenarios(scenarioFigures)];
  console.log(`\n${reports.filter((text) => text !== '').join('\n\n')}\n`);
  const name = `${new Date().toISOString().slice(0, 19).replaceAll(':', '-')}Z`;
  keep(`${name}.json`, `${JSON.stringify(record, undefined, 2)}\n`);
  if (options.curve) keep(`${name}.svg`, drawCurves(curvesOf(measurements, LOAD_GROUPS.curve)));
  if (options.json) console.log(JSON.stringify(record));
} finally {
  await stopAll();
}

function progress(text: string): void {
  console.error(text);
}

function isInstalled(system: System): boolean {
  const missing = system.needs.filter((program) => !isOnPath(program));
  if (missing.length > 0) console.error(`skipping ${system.name}: no ${missing.join(', ')} on PATH`);
  return missing.length === 0;
}

function keep(name: string, text: string): void {
  const file = path.join(import.meta.dirname, 'results', name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, text);
  console.log(`kept in ${path.relative(process.cwd(), file)}`);
}

async function stopAll(): Promise<void> {
  await Promise.all(systems.map((system) => system.stop()));
  rmSync(directory, { recursive: true, force: true });
}
