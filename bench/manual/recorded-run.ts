/** The run from which the manual's figures are generated. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { IdleFigures } from '../idle/figures.ts';
import type { Measurement, Measurements } from '../measure.ts';
import type { Machine } from '../origin.ts';
import type { Outage } from '../outage.ts';
import type { Queue } from '../queues.ts';
import type { StandbyFigures } from '../standby/figures.ts';
import type { SystemName } from '../system.ts';
import type { ZoneFigures } from '../zones/figures.ts';

export const RECORDED_FILE = path.join(import.meta.dirname, '../results/recorded.json');

type BySystem<T> = Readonly<Partial<Record<SystemName, readonly T[]>>>;

/** One value for each round. JSON has null where a round was discarded. */
export type RecordedRates = readonly (number | null)[];

/** `ScalingFigures` as they are read from JSON. */
export interface RecordedScaling {
  readonly load: string;
  readonly count: number;
  readonly one: RecordedRates;
  readonly shards: RecordedRates;
  readonly independent: RecordedRates;
}

/** The groups that can be recorded without the others. */
interface SeparateGroups {
  readonly zones?: ZoneFigures | undefined;
  readonly idle?: IdleFigures | undefined;
}

/** The fields of `bench/results/recorded.json` that the manual uses. */
export interface RecordedRun extends SeparateGroups {
  readonly machine: Machine;
  readonly versions?: Readonly<Partial<Record<SystemName | Queue, string>>>;
  readonly keys: number;
  readonly restartKeys: number;
  readonly jobs: number;
  readonly rounds: number;
  readonly runSeconds: number;
  /** Indexed by the name of the load, with one measurement for each round. */
  readonly measurements: Readonly<Record<string, BySystem<Measurement>>>;
  readonly outagesMs: Readonly<Partial<Record<Outage, BySystem<number>>>>;
  readonly standby?: StandbyFigures;
  readonly scaling?: readonly RecordedScaling[];
}

export function readRecordedRun(): RecordedRun {
  return JSON.parse(readFileSync(RECORDED_FILE, 'utf8')) as RecordedRun;
}

/** Replaces the groups that have new figures, and keeps everything else. */
export function withGroups(run: RecordedRun, { zones, idle }: SeparateGroups): RecordedRun {
  return { ...run, zones: zones ?? run.zones, idle: idle ?? run.idle };
}

/** Returns the measurements of the given systems only. */
export function measurementsOf(run: RecordedRun, systems: readonly SystemName[]): Measurements {
  return new Map(
    Object.entries(run.measurements).map(([load, bySystem]) => [
      load,
      new Map(systems.map((system) => [system, bySystem[system] ?? []])),
    ]),
  );
}
