/** Formats the results as text and as JSON. */
import type { Measurement, Measurements } from './measure.ts';
import { thisMachine } from './origin.ts';
import type { OutageTimes } from './outage.ts';
import { medianOf, type Ratio, type Ratios } from './ratios.ts';

/** Three significant digits, because the measurements are not more precise than that. */
const DIGITS = 3;
export const MEGABYTE = 1e6;

type Figure = (each: Measurement) => number | undefined;

/** These columns show the median of the rounds, whereas `WORST_COLUMNS` show the worst round. */
const COLUMNS: Readonly<Record<string, Figure>> = {
  'ops/s': (each) => each.operationsPerSecond,
  'p50 ms': (each) => each.p50Ms,
  'p99 ms': (each) => each.p99Ms,
  'CPU µs/op': (each) => each.cpuUsPerOperation,
  'leader µs/op': (each) => each.leaderCpuUsPerOperation,
  'memory MB': (each) => (each.residentBytes === undefined ? undefined : each.residentBytes / MEGABYTE),
};
const WORST_COLUMNS: Readonly<Record<string, Figure>> = {
  'max ms': (each) => each.maxMs,
  'stop ms': (each) => each.longestStopMs,
  'leaders lost': (each) => each.leadersLost,
};

/** Returns a table of medians, a table of outages, and the ratios with their spread. */
export function describeResults(
  measurements: Measurements,
  ratios: Ratios,
  outageTimes: OutageTimes = new Map(),
): string {
  const rows = [...measurements].flatMap(([load, bySystem]) =>
    [...bySystem].map(([system, rounds]) => [
      load,
      system,
      ...Object.values(COLUMNS).map((figure) => format(medianOf(rounds.map(figure)))),
      ...Object.values(WORST_COLUMNS).map((figure) => format(worstOf(rounds.map(figure)))),
    ]),
  );
  const outageRows = [...outageTimes].flatMap(([outage, bySystem]) =>
    [...bySystem].map(([system, times]) => [
      outage,
      system,
      ...[times.length, medianOf(times), percentileOf(times, 0.99), Math.max(...times)].map(format),
    ]),
  );
  const ratioRows = Object.entries(ratios).flatMap(([name, ratio]) =>
    ratio === undefined
      ? []
      : [
          [
            name,
            format(ratio.median),
            range(ratio.lowerQuartile, ratio.upperQuartile),
            range(ratio.min, ratio.max),
          ],
        ],
  );
  return [
    [['load', 'system', ...Object.keys(COLUMNS), ...Object.keys(WORST_COLUMNS)], ...rows],
    [['outage', 'system', 'runs', 'p50 ms', 'p99 ms', 'max ms'], ...outageRows],
    [['paxoskv / other', 'ratio', 'middle half', 'all rounds'], ...ratioRows],
  ]
    .filter((table) => table.length > 1)
    .map(textOf)
    .join('\n\n');
}

/** The results as JSON: every figure of every round, and the machine on which they were measured. */
export function resultsRecord(
  measurements: Measurements,
  ratios: Ratios,
  setting: Readonly<Record<string, unknown>>,
  outageTimes: OutageTimes = new Map(),
): Record<string, unknown> {
  const numbers = (pick: (ratio: Ratio) => unknown) =>
    Object.fromEntries(
      Object.entries(ratios).map(([name, ratio]) => [name, ratio === undefined ? null : pick(ratio)]),
    );
  return {
    date: new Date().toISOString(),
    machine: thisMachine(),
    ...setting,
    ratios: numbers((ratio) => rounded(ratio.median)),
    ratioRanges: numbers((ratio) => [rounded(ratio.min), rounded(ratio.max)]),
    measurements: plain(measurements),
    outagesMs: plain(outageTimes),
  };
}

export function plain<T>(
  bySystems: ReadonlyMap<string, ReadonlyMap<string, T>>,
): Record<string, Record<string, T>> {
  return Object.fromEntries([...bySystems].map(([name, bySystem]) => [name, Object.fromEntries(bySystem)]));
}

export function worstOf(values: readonly (number | undefined)[]): number | undefined {
  const known = values.filter((value) => value !== undefined);
  return known.length === 0 ? undefined : Math.max(...known);
}

/** The nearest-rank percentile, where `part` is a fraction between 0 and 1. */
export function percentileOf(values: readonly number[], part: number): number | undefined {
  return values.toSorted((a, b) => a - b)[Math.ceil(values.length * part) - 1];
}

function range(from: number, to: number): string {
  return `${format(from)}..${format(to)}`;
}

function rounded(value: number): number {
  return Number(value.toPrecision(DIGITS));
}

export function format(value: number | undefined): string {
  return value === undefined
    ? '-'
    : rounded(value).toLocaleString('en', { maximumSignificantDigits: DIGITS });
}

/** Formats a table. The first column is left-aligned, and the others are right-aligned. */
export function textOf(rows: readonly (readonly string[])[]): string {
  const widths = rows[0]?.map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0))) ?? [];
  return rows
    .map((row) =>
      row
        .map((cell, column) => {
          const width = widths[column] ?? 0;
          return column === 0 ? cell.padEnd(width) : cell.padStart(width + 2);
        })
        .join(''),
    )
    .join('\n');
}
