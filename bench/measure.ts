/**
 * Runs the loads on the systems. All systems stay up, but only one is under load at a time. They take turns
 * within every round, so that other activity on the machine affects all of them alike.
 */
import { cpuSeconds, untilQuiet } from './cpu.ts';
import { keysOf, type Load, VALUE_BYTES } from './load.ts';
import { peakResidentBytes, residentBytes } from './memory.ts';
import type { Disturbances, LoadResult, System, SystemName } from './system.ts';
import { giveTurn, inTurn, resumeAll } from './turns.ts';

export interface Measurement extends LoadResult, Partial<Disturbances> {
  readonly operations: number;
  /** The total of all server processes, or undefined if it cannot be measured. */
  readonly cpuUsPerOperation: number | undefined;
  /** Of the leader's process alone. It limits the throughput when each server has its own cores. */
  readonly leaderCpuUsPerOperation: number | undefined;
  /** The memory of the largest server process after the run, or undefined if it cannot be measured. */
  readonly residentBytes: number | undefined;
  readonly gatewayCpuUsPerOperation?: number | undefined;
  /** It includes the earlier runs on the same gateway. */
  readonly gatewayPeakBytes?: number | undefined;
}

/** Indexed by load and then by system, with one measurement for each round. */
export type Measurements = ReadonlyMap<string, ReadonlyMap<SystemName, readonly Measurement[]>>;

/** A shorter first run would neither give a usable rate nor warm the server up. */
const WARM_SECONDS = 0.4;
const FIRST_OPERATIONS_MIN = 500;
const FIRST_OPERATIONS_PER_SLOT = 5;
const FIRST_BYTES_MAX = 64 * 1024 * 1024;
const GROWTH = 4;

/** A load on a system, with what was measured. */
interface Run {
  readonly load: Load;
  readonly system: System;
  /** Operations per second in the latest run, from which the next one gets its length. */
  rate: number;
  measurements: Measurement[];
  failed: boolean;
}

/**
 * If a load fails on a system, the error goes to `progress`, that pair has no figures, and the rest continue.
 */
export async function measure(
  systems: readonly System[],
  loads: readonly Load[],
  keys: number,
  rounds: number,
  runSeconds: number,
  progress: (text: string) => void,
): Promise<Measurements> {
  const runs: Run[] = loads.flatMap((load) =>
    systems
      .filter(({ hasFollowers }) => hasFollowers || load.at !== 'follower')
      .filter(({ name }) => name !== 'etcd' || load.command === undefined)
      .filter(({ accepts }) => accepts?.(load) ?? true)
      .map((system) => ({ load, system, rate: 0, measurements: [], failed: false })),
  );
  const forEach = async (some: readonly Run[], work: (run: Run) => Promise<string>) => {
    for (const run of some.filter(({ failed }) => !failed)) {
      const name = `${run.load.name}, ${run.system.name}`;
      try {
        await giveTurn(systems, run.system);
        progress(`${name}: ${await work(run)}`);
      } catch (error) {
        run.failed = true;
        progress(`${name} failed and has no figures: ${String(error)}`);
      }
    }
  };
  for (const group of inSafeOrder(loads)) {
    const some = runs.filter(({ load }) => group.includes(load));
    await forEach(some, async (run) => {
      const { system, load } = run;
      if (load.warmUpOperations === undefined) {
        run.rate = await warmUp(system, load, keys);
        // That rate is still that of a cold server.
        run.rate = (await runRound(run, runSeconds, keys)).operationsPerSecond;
      } else {
        run.rate = (await system.run(load, load.warmUpOperations, keysOf(load, keys))).operationsPerSecond;
      }
      return 'warmed up';
    });
    for (let round = 1; round <= rounds; round += 1) {
      const byLoad = Map.groupBy(some, ({ load }) => load);
      const turns = [...byLoad.values()].flatMap((each) => inTurn(each, round));
      await forEach(turns, async (run) => {
        const measurement = await measureOnce(run.system, () => runRound(run, runSeconds, keys));
        run.measurements.push(measurement);
        run.rate = measurement.operationsPerSecond;
        return `round ${round} of ${rounds}, ${measurement.operationsPerSecond.toFixed(0)} operations/s`;
      });
    }
  }
  await resumeAll(systems);
  return new Map(
    loads.map((load) => {
      const measured = runs.filter((run) => run.load === load && !run.failed);
      return [load.name, new Map(measured.map(({ system, measurements }) => [system.name, measurements]))];
    }),
  );
}

/**
 * Loads with other value sizes come later, because reads would otherwise return their values. Those in
 * another database come last, because they add keys.
 */
export function inSafeOrder(loads: readonly Load[]): Load[][] {
  return [
    loads.filter((load) => !load.valueBytes && !load.database),
    loads.filter((load) => load.valueBytes && !load.database),
    loads.filter((load) => load.database),
  ];
}

async function runRound(
  { system, load, rate }: Run,
  seconds: number,
  keys: number,
): Promise<LoadResult & { operations: number }> {
  if (load.operation === 'get' || load.operations !== undefined || system.writeFor === undefined) {
    const operations = load.operations ?? Math.max(load.clients * load.pipeline, Math.ceil(rate * seconds));
    return { ...(await system.run(load, operations, keysOf(load, keys))), operations };
  }
  const wholeSeconds = Math.ceil(seconds);
  const result = await system.writeFor(load, wholeSeconds, keysOf(load, keys));
  return { ...result, operations: Math.round(result.operationsPerSecond * wholeSeconds) };
}

/** Returns a rough estimate of the operations per second. */
export async function warmUp(system: System, load: Load, keys: number): Promise<number> {
  if (load.command?.setup !== undefined) {
    const { words, timesPerKey } = load.command.setup;
    await system.run(
      { ...load, pipeline: 16, command: { name: 'setup', words } },
      Math.max(FIRST_OPERATIONS_MIN, timesPerKey * keys),
      keys,
    );
  }
  if (load.operation === 'put' && system.writeFor !== undefined) {
    return (await system.writeFor(load, 1, keysOf(load, keys))).operationsPerSecond;
  }
  const slots = load.clients * load.pipeline;
  const few = Math.max(FIRST_OPERATIONS_MIN, slots * FIRST_OPERATIONS_PER_SLOT);
  let operations = Math.max(slots, Math.min(few, FIRST_BYTES_MAX / (load.valueBytes ?? VALUE_BYTES)));
  for (;;) {
    const { operationsPerSecond } = await system.run(load, operations, keysOf(load, keys));
    if (operations / operationsPerSecond >= WARM_SECONDS) return operationsPerSecond;
    operations *= GROWTH;
  }
}

/** Observes the servers during `run`, and afterwards until they have done the work that it has left. */
export async function measureOnce(
  system: System,
  run: () => Promise<LoadResult & { operations: number }>,
): Promise<Measurement> {
  const leader = (await system.leader?.()) ?? 0;
  await system.disturbances?.();
  const pids = system.pids();
  const before = pids.map((pid) => cpuSeconds([pid]));
  const result = await run();
  await untilQuiet(pids);
  const microseconds = system.pids().map((pid, index) => {
    const [start, end] = [before[index], cpuSeconds([pid])];
    const isKnown = start !== undefined && end !== undefined && result.operations > 0;
    return isKnown ? ((end - start) * 1e6) / result.operations : undefined;
  });
  const isKnown = microseconds.every((each) => each !== undefined);
  const gateway = system.gatewayPid?.();
  return {
    ...result,
    cpuUsPerOperation: isKnown ? microseconds.reduce((sum, each) => sum + each, 0) : undefined,
    leaderCpuUsPerOperation: microseconds[leader],
    residentBytes: residentBytes(pids),
    ...(gateway !== undefined && {
      gatewayCpuUsPerOperation: microseconds[pids.indexOf(gateway)],
      gatewayPeakBytes: peakResidentBytes(gateway),
    }),
    ...(await system.disturbances?.()),
  };
}
