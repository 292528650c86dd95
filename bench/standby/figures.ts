/** The results of the standby benchmark, and their report. */
import { medianOf, ratio } from '../ratios.ts';
import { format, percentileOf, textOf } from '../report.ts';

export type Distance = 'nearby' | 'distant';
export type Pace = 'steady' | 'full speed';

export interface Times {
  readonly p50Ms: number | undefined;
  readonly p99Ms: number | undefined;
  readonly maxMs: number | undefined;
}

export interface LagFigures extends Times {
  readonly distance: Distance;
  readonly pace: Pace;
  readonly jobsPerSecond: number;
}

/** The CPU time of the primary's leader for one job, in microseconds, with one value for each round. */
export interface CpuFigures {
  readonly pace: Pace;
  readonly alone: number[];
  readonly followed: number[];
}

export interface StandbyFigures {
  /** From the start of the seed until the standby has caught up. */
  readonly seedMs: number;
  readonly lags: readonly LagFigures[];
  /** From the end of an outage until a write arrives within the target for the lag again. */
  readonly catchUp: Times;
  readonly leaderCpu: readonly CpuFigures[];
  readonly switchoverPause: Times;
}

/** The targets for the 99th percentile of the lag. */
export const LAG_MS_MAX: Readonly<Record<Distance, number>> = { nearby: 100, distant: 1_000 };
const PAUSE_MS_MAX = 2_000;
const LEADER_COST_MAX = 1.1;

export function timesOf(valuesMs: readonly number[]): Times {
  return { p50Ms: medianOf(valuesMs), p99Ms: percentileOf(valuesMs, 0.99), maxMs: percentileOf(valuesMs, 1) };
}

export function describeStandby({
  seedMs,
  lags,
  catchUp,
  leaderCpu,
  switchoverPause,
}: StandbyFigures): string {
  const times = [
    ['standby', 'jobs/s', 'p50 ms', 'p99 ms', 'max ms', 'target'],
    ...lags.map((lag) =>
      timesRow(`lag, ${lag.distance}, ${lag.pace}`, lag, LAG_MS_MAX[lag.distance], lag.jobsPerSecond),
    ),
    timesRow('catching up after an outage', catchUp),
    timesRow('pause of a switchover', switchoverPause, PAUSE_MS_MAX),
  ];
  const cpu = leaderCpu.map(({ pace, alone, followed }) => {
    const cost = ratio(followed, alone);
    const figures = [medianOf(alone), medianOf(followed), cost?.median].map(format);
    return [
      pace,
      ...figures,
      `${format(cost?.min)}..${format(cost?.max)}`,
      verdict(cost?.median, LEADER_COST_MAX),
    ];
  });
  return [
    `Seeding the standby under load took ${format(seedMs / 1_000)} s, until it had caught up.`,
    textOf(times),
    textOf([['leader µs/job', 'alone', 'with a standby', 'ratio', 'all rounds', 'target'], ...cpu]),
  ].join('\n\n');
}

function timesRow(
  name: string,
  { p50Ms, p99Ms, maxMs }: Times,
  targetMs?: number,
  jobsPerSecond?: number,
): string[] {
  return [name, ...[jobsPerSecond, p50Ms, p99Ms, maxMs].map(format), verdict(p99Ms, targetMs)];
}

function verdict(value: number | undefined, target: number | undefined): string {
  if (value === undefined || target === undefined) return '-';
  return `${format(target)}: ${value <= target ? 'met' : 'missed'}`;
}
