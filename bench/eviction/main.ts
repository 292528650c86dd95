/**
 * `npm run bench:eviction` compares the cache hit rates of PaxosKV and redis-server, and measures how much
 * constant eviction slows down writes.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import {
  CommandLine,
  HELP_OPTIONS,
  type OptionSpec,
  optionsOrExit,
} from '../../node/lib/cli/command-line.ts';
import { refuseOptionsOfNpm } from '../../node/lib/cli/npm-options.ts';
import { medianOf } from '../ratios.ts';
import { format, textOf } from '../report.ts';
import { paxoskv } from '../systems/paxoskv.ts';
import { redis } from '../systems/redis.ts';
import { ALL_KEYS, FITTING_KEYS, measureHitRate, PLACES, ZIPF_EXPONENT } from './hit-rate.ts';
import { measureWriteRate, WRITE_LOADS } from './write-rate.ts';

const SPECS: readonly OptionSpec[] = [
  { name: 'hits', help: 'measure only the hit rates, which takes two minutes' },
  { name: 'writes', help: 'measure only the write rates' },
  {
    name: 'policies',
    value: 'LIST',
    help: 'policies, separated by commas',
    fallback: 'allkeys-lru,allkeys-lfu',
  },
  { name: 'rounds', value: 'N', help: 'rounds of the write rates', fallback: '3' },
  ...HELP_OPTIONS,
];

const options = optionsOrExit(() => {
  refuseOptionsOfNpm('bench:eviction', SPECS, process.env);
  const line = new CommandLine(SPECS, process.argv.slice(2));
  const answer = line.helpOrVersion('paxoskv', 'Measures eviction: npm run bench:eviction -- [options]');
  if (answer !== undefined) return answer;
  const [hits, writes] = [line.has('hits'), line.has('writes')];
  const policies = line.text('policies')?.split(',') ?? [];
  return { policies, hits: hits || !writes, writes: writes || !hits, rounds: line.integer('rounds', 1, 100) };
});

const dataFolder = path.join(import.meta.dirname, '../../data');
mkdirSync(dataFolder, { recursive: true });
const directory = mkdtempSync(path.join(dataFolder, 'bench-eviction-'));
const ours = paxoskv();
const theirs = redis();

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => void stopAll().finally(() => process.exit(130)));
}

try {
  await ours.start(path.join(directory, ours.name), 1);
  if (options.hits) console.log(await hitRates());
  if (options.writes) console.log(await writeRates());
} finally {
  await stopAll();
}

async function hitRates(): Promise<string> {
  await theirs.start(path.join(directory, theirs.name), 1);
  const rows = [['hit rate in %', 'PaxosKV', 'keys', 'Redis', 'keys', 'difference']];
  for (const policy of options.policies) {
    for (const place of PLACES) {
      const rates = await Promise.all([
        measureHitRate(ours, policy, place),
        measureHitRate(theirs, policy, place),
      ]);
      const cells = rates.flatMap(({ percent, keys }) => [percent.toFixed(1), String(keys)]);
      rows.push([`${policy}, ${place}`, ...cells, (rates[0].percent - rates[1].percent).toFixed(1)]);
      console.error(rows.at(-1)?.join('  '));
    }
  }
  await theirs.stop();
  return `\nZipf ${ZIPF_EXPONENT} over ${ALL_KEYS} keys, of which ${FITTING_KEYS} fit\n${textOf(rows)}\n`;
}

async function writeRates(): Promise<string> {
  const policies = ['noeviction', ...options.policies];
  const rows = [
    ['writes per second', 'no quota', ...policies.slice(1).flatMap((policy) => [policy, 'ratio'])],
  ];
  for (const load of WRITE_LOADS) {
    const rates = policies.map((): number[] => []);
    // The first round only warms up the compiler.
    for (let round = 0; round <= options.rounds; round += 1) {
      for (const [index, policy] of policies.entries()) {
        const rate = await measureWriteRate(ours, load, policy);
        console.error(`${load.name}, ${policy}, round ${round}: ${format(rate)}`);
        if (round > 0) rates[index]?.push(rate);
      }
    }
    const [normal = Number.NaN, ...others] = rates.map((each) => medianOf(each) ?? Number.NaN);
    rows.push([
      load.name,
      format(normal),
      ...others.flatMap((rate) => [format(rate), (rate / normal).toFixed(2)]),
    ]);
  }
  return `\n${textOf(rows)}\n`;
}

async function stopAll(): Promise<void> {
  await Promise.all([ours.stop(), theirs.stop()]);
  rmSync(directory, { recursive: true, force: true });
}
