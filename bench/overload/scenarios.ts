/** What happens when clients ask for more than a system can do. The systems take turns in every round. */
import { setTimeout as pause } from 'node:timers/promises';
import { cpuSeconds } from '../cpu.ts';
import { residentBytes } from '../memory.ts';
import { until } from '../processes.ts';
import { percentileOf } from '../report.ts';
import type { System, SystemName } from '../system.ts';
import { inTurn } from '../turns.ts';
import { type BulkLoad, LARGE_VALUES, LONG_SCRIPTS, PIPELINED_ZADDS, WIDE_ZADDS } from './bulk-loads.ts';
import { type RunningLoad, startClosedLoop, startLightClient, startOpenLoop } from './generators.ts';

export const SCENARIOS = ['overload', 'fairness'] as const;
export type Scenario = (typeof SCENARIOS)[number];

export type ErrorCounts = Readonly<Record<string, number>>;

/** One load on one system, in one round. */
export interface LoadFigures {
  /** Requests per second; undefined in a closed loop. */
  readonly offered?: number;
  /** Successful replies per second. */
  readonly goodput: number;
  readonly errors: ErrorCounts;
  /** Undefined for a system without a leader. */
  readonly elections: number | undefined;
  /** The peak of the largest server process, or undefined if it cannot be measured. */
  readonly peakResidentBytes: number | undefined;
  /** The highest 99th percentile among the light clients. */
  readonly lightP99Ms?: number;
  readonly lightErrors?: ErrorCounts;
}

/** By load, then by system: the figures of each round. */
export type ScenarioFigures = ReadonlyMap<string, ReadonlyMap<SystemName, readonly LoadFigures[]>>;

export const CAPACITY = 'capacity';
export const CAPACITY_FACTORS = [1, 2, 10];
export const BESIDE_LIGHT_CLIENTS = [PIPELINED_ZADDS, LONG_SCRIPTS, LARGE_VALUES];

/** One light client for each replica. A single server gets the same number. */
const LIGHT_CLIENTS = 3;
const WARM_UP_SECONDS = 2;
const MEMORY_SAMPLE_MS = 100;
const IDLE_SAMPLE_MS = 500;
/** Servers that together use less than this share of one processor have worked off their backlog. */
const IDLE_CPU_SHARE = 0.2;

export function offeredName(factor: number): string {
  return `offered_${factor}x`;
}

/** A system, and the ports at which its servers speak the Redis protocol. */
interface Target {
  readonly system: System;
  readonly ports: readonly number[];
}

export async function measureScenarios(
  systems: readonly System[],
  scenarios: readonly Scenario[],
  rounds: number,
  seconds: number,
  progress: (text: string) => void,
): Promise<ScenarioFigures> {
  const all = new Map<string, Map<SystemName, LoadFigures[]>>();
  for (const scenario of scenarios) {
    for (let round = 1; round <= rounds; round += 1) {
      for (const system of inTurn(systems, round)) {
        const ports = await system.redisPorts?.();
        if (ports === undefined) continue;
        const steps = scenario === 'overload' ? overload : fairness;
        for await (const [name, figures] of steps({ system, ports }, seconds)) {
          progress(`${name}, ${system.name}: round ${round} of ${rounds}, ${figures.goodput.toFixed(0)}/s`);
          const bySystem = all.get(name) ?? new Map<SystemName, LoadFigures[]>();
          all.set(name, bySystem.set(system.name, [...(bySystem.get(system.name) ?? []), figures]));
        }
      }
    }
  }
  return all;
}

/** Finds the capacity in a closed loop, and then offers multiples of it in an open loop. */
async function* overload(target: Target, seconds: number): AsyncGenerator<[string, LoadFigures]> {
  const closedLoop = () => startClosedLoop(target.ports, WIDE_ZADDS);
  await observe(target.system, WARM_UP_SECONDS, closedLoop);
  const capacity = await observe(target.system, seconds, closedLoop);
  yield [CAPACITY, capacity];
  for (const factor of CAPACITY_FACTORS) {
    const offered = factor * capacity.goodput;
    const openLoop = () => startOpenLoop(target.ports, WIDE_ZADDS, offered);
    yield [offeredName(factor), { offered, ...(await observe(target.system, seconds, openLoop)) }];
  }
}

async function* fairness(target: Target, seconds: number): AsyncGenerator<[string, LoadFigures]> {
  for (const load of BESIDE_LIGHT_CLIENTS) yield [load.name, await besideLightClients(target, load, seconds)];
}

async function besideLightClients(
  { system, ports }: Target,
  load: BulkLoad,
  seconds: number,
): Promise<LoadFigures> {
  let clients: Awaited<ReturnType<typeof startLightClient>>[] = [];
  const figures = await observe(system, seconds, async () => {
    const bulk = await startClosedLoop(ports, load);
    const lightPorts = Array.from({ length: LIGHT_CLIENTS }, (_, index) => ports[index % ports.length] ?? 0);
    clients = await Promise.all(lightPorts.map(startLightClient));
    const stop = async () => {
      await Promise.all([bulk, ...clients].map((each) => each.stop()));
    };
    return { outcomes: bulk.outcomes, stop };
  });
  return {
    ...figures,
    lightP99Ms: Math.max(...clients.map(({ latenciesMs }) => percentileOf(latenciesMs, 0.99) ?? 0)),
    lightErrors: sumOfErrors(clients.map(({ outcomes }) => outcomes.errors)),
  };
}

/** Goodput is that of the given time. The other figures include the time until the servers are idle again. */
async function observe(
  system: System,
  seconds: number,
  start: () => Promise<RunningLoad>,
): Promise<LoadFigures> {
  await system.disturbances?.();
  const load = await start();
  const startedAt = performance.now();
  let peakResidentBytes: number | undefined;
  const sampleMemoryUntil = async (endAt: number): Promise<void> => {
    while (performance.now() < endAt) {
      await pause(MEMORY_SAMPLE_MS);
      const bytes = residentBytes(system.pids());
      if (bytes !== undefined) peakResidentBytes = Math.max(peakResidentBytes ?? 0, bytes);
    }
  };
  let goodput: number;
  try {
    await sampleMemoryUntil(startedAt + seconds * 1_000);
    goodput = (load.outcomes.succeeded * 1_000) / (performance.now() - startedAt);
  } finally {
    await load.stop();
  }
  await until(`${system.name} is idle`, async () => {
    const before = cpuSeconds(system.pids()) ?? 0;
    await sampleMemoryUntil(performance.now() + IDLE_SAMPLE_MS);
    const usedMs = ((cpuSeconds(system.pids()) ?? 0) - before) * 1_000;
    return usedMs < IDLE_CPU_SHARE * IDLE_SAMPLE_MS ? true : undefined;
  });
  const elections = (await system.disturbances?.())?.leadersLost;
  return { goodput, errors: load.outcomes.errors, elections, peakResidentBytes };
}

export function sumOfErrors(counts: readonly ErrorCounts[]): ErrorCounts {
  const sum: Record<string, number> = {};
  for (const [code, count] of counts.flatMap((each) => Object.entries(each))) {
    sum[code] = (sum[code] ?? 0) + count;
  }
  return sum;
}
