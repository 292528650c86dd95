/** The figures of the scenarios as tables, and whether PaxosKV meets its targets. */
import { medianOf } from '../ratios.ts';
import { format, MEGABYTE, textOf, worstOf } from '../report.ts';
import {
  BESIDE_LIGHT_CLIENTS,
  CAPACITY,
  CAPACITY_FACTORS,
  type ErrorCounts,
  type LoadFigures,
  offeredName,
  type ScenarioFigures,
  sumOfErrors,
} from './scenarios.ts';

const GOODPUT_PERCENT_MIN = 90;
/** A light client's p99 may be this many times that on redis-server, or `LIGHT_P99_MS`, whichever is more. */
const LIGHT_P99_FACTOR = 3;
const LIGHT_P99_MS = 100;

type Rounds = readonly LoadFigures[];

/** Rates and latencies are medians of the rounds, errors and elections are sums, and memory is the peak. */
const COLUMNS: Readonly<Record<string, (rounds: Rounds) => string>> = {
  'offered/s': (rounds) => format(medianOf(rounds.map(({ offered }) => offered))),
  'goodput/s': (rounds) => format(goodputOf(rounds)),
  errors: (rounds) => describeErrors(rounds.map(({ errors }) => errors)),
  elections: (rounds) => format(electionsOf(rounds)),
  'peak MB': (rounds) => {
    const bytes = worstOf(rounds.map(({ peakResidentBytes }) => peakResidentBytes));
    return format(bytes === undefined ? undefined : bytes / MEGABYTE);
  },
  'light p99 ms': (rounds) => format(lightP99Of(rounds)),
  'light errors': (rounds) =>
    describeErrors(rounds.map(({ lightErrors }) => lightErrors).filter((each) => each !== undefined)),
};

/** Returns the empty string if no scenario ran. */
export function describeScenarios(figures: ScenarioFigures): string {
  if (figures.size === 0) return '';
  const rows = [...figures].flatMap(([load, bySystem]) =>
    [...bySystem].map(([system, rounds]) => [
      load,
      system,
      ...Object.values(COLUMNS).map((cell) => cell(rounds)),
    ]),
  );
  const targets = [...overloadTargets(figures), ...fairnessTargets(figures)].map(
    ([isMet, text]) => `${isMet ? 'met   ' : 'MISSED'}  ${text}`,
  );
  return [textOf([['load', 'system', ...Object.keys(COLUMNS)], ...rows]), '', ...targets].join('\n');
}

type Target = readonly [isMet: boolean, text: string];

function overloadTargets(figures: ScenarioFigures): Target[] {
  const roundsOf = (load: string): Rounds => figures.get(load)?.get('paxoskv') ?? [];
  const highest = offeredName(Math.max(...CAPACITY_FACTORS));
  const goodput = goodputOf(roundsOf(highest));
  if (goodput === undefined) return [];
  const loads = [CAPACITY, ...CAPACITY_FACTORS.map(offeredName)];
  const percent = (100 * goodput) / Math.max(...loads.map((load) => goodputOf(roundsOf(load)) ?? 0));
  return [
    undisturbed(highest, roundsOf(highest)),
    [
      percent >= GOODPUT_PERCENT_MIN,
      `${highest}: ${format(percent)} % of the peak goodput; the target is ${GOODPUT_PERCENT_MIN} %`,
    ],
  ];
}

function fairnessTargets(figures: ScenarioFigures): Target[] {
  return BESIDE_LIGHT_CLIENTS.flatMap(({ name }): Target[] => {
    const rounds = figures.get(name)?.get('paxoskv') ?? [];
    const ours = lightP99Of(rounds);
    const theirs = lightP99Of(figures.get(name)?.get('redis') ?? []);
    if (ours === undefined) return [];
    if (theirs === undefined) return [undisturbed(name, rounds)];
    const limit = Math.max(LIGHT_P99_MS, LIGHT_P99_FACTOR * theirs);
    const text = `${name}: a light client's p99 is ${format(ours)} ms; the target is ${format(limit)} ms`;
    return [undisturbed(name, rounds), [ours <= limit, text]];
  });
}

function undisturbed(load: string, rounds: Rounds): Target {
  const errors = sumOfErrors(rounds.flatMap((each) => [each.errors, each.lightErrors ?? {}]));
  const isMet = Object.keys(errors).length === 0 && electionsOf(rounds) === 0;
  return [isMet, `${load}: no errors and no elections`];
}

function goodputOf(rounds: Rounds): number | undefined {
  return medianOf(rounds.map(({ goodput }) => goodput));
}

function lightP99Of(rounds: Rounds): number | undefined {
  return medianOf(rounds.map(({ lightP99Ms }) => lightP99Ms));
}

function electionsOf(rounds: Rounds): number | undefined {
  const known = rounds.flatMap(({ elections }) => elections ?? []);
  return known.length === 0 ? undefined : known.reduce((sum, count) => sum + count);
}

function describeErrors(counts: readonly ErrorCounts[]): string {
  if (counts.length === 0) return '-';
  const parts = Object.entries(sumOfErrors(counts)).map(([code, count]) => `${count} ${code}`);
  return parts.length === 0 ? '0' : parts.join(', ');
}
