/**
 * Compares two checkouts on a machine whose speed changes from second to second. Both clusters are under
 * load throughout a round, but only one of them runs at a time, for a short slice.
 */
import { completeJobs, leaderPort } from './job-rates.ts';
import { keysOf } from './load.ts';
import { inSafeOrder, warmUp } from './measure.ts';
import type { BenchOptions } from './options.ts';
import { type Ratio, ratio, type Ratios } from './ratios.ts';
import type { LoadResult, System } from './system.ts';
import { inTurn } from './turns.ts';

/** It holds dozens of rounds of consensus, and is too short for an election. */
const SLICE_MS = 40;
const WARM_UP_ROUNDS = 2;

type Run = (system: System) => Promise<LoadResult & { readonly operations: number }>;
type Interval = readonly [fromMs: number, toMs: number];

/** Returns the throughput of the first system divided by that of the second, for each load. */
export async function measureInSlices(
  systems: readonly System[],
  { loads, queues, keys, jobs, rounds, runSeconds }: BenchOptions,
  progress: (text: string) => void,
): Promise<Ratios> {
  const ratios: Record<string, Ratio> = {};
  const compare = async (name: string, run: Run): Promise<void> => {
    const rates: (readonly number[])[] = [];
    for (let round = 1; round <= WARM_UP_ROUNDS + rounds; round += 1)
      rates.push(inTurn(await runInSlices(inTurn(systems, round), run), round));
    const [own, other] = systems.map((_, index) => rates.slice(WARM_UP_ROUNDS).map((each) => each[index]));
    const found = ratio(own, other);
    if (found !== undefined) ratios[`${name}_vs_against`] = found;
    progress(`${name}: ${found?.median.toFixed(2)} of the other checkout`);
  };
  for (const load of inSafeOrder(loads).flat()) {
    let rate = 0;
    for (const system of systems) rate = Math.max(rate, await warmUp(system, load, keys));
    const operations = Math.max(load.clients * load.pipeline, Math.ceil(rate * runSeconds));
    await compare(load.name, (system) =>
      system.run(load, operations, keysOf(load, keys)).then((result) => ({ ...result, operations })),
    );
  }
  for (const queue of queues)
    await compare(`${queue}_warm`, async (system) => completeJobs(queue, await leaderPort(system), jobs));
  return ratios;
}

/** Returns the operations of each system per second in which it was allowed to run. */
export async function runInSlices(systems: readonly System[], run: Run): Promise<number[]> {
  const pids = systems.map((system) => system.pids());
  const slices = systems.map((): Interval[] => []);
  let turn = 0;
  let sinceMs = performance.now();
  const signal = (index: number, name: NodeJS.Signals): void => {
    for (const pid of pids[index] ?? []) process.kill(pid, name);
  };
  const nextTurn = (): void => {
    signal(turn, 'SIGSTOP');
    slices[turn]?.push([sinceMs, (sinceMs = performance.now())]);
    turn = (turn + 1) % systems.length;
    signal(turn, 'SIGCONT');
  };
  for (let index = 1; index < systems.length; index += 1) signal(index, 'SIGSTOP');
  const timer = setInterval(nextTurn, SLICE_MS);
  try {
    const results = await Promise.all(
      systems.map(async (system) => ({ ...(await run(system)), endMs: performance.now() })),
    );
    nextTurn();
    return results.map(({ operations, operationsPerSecond, endMs }, index) => {
      const startMs = endMs - (1_000 * operations) / operationsPerSecond;
      return (1_000 * operations) / overlapMs(slices[index] ?? [], [startMs, endMs]);
    });
  } finally {
    clearInterval(timer);
    for (const index of systems.keys()) signal(index, 'SIGCONT');
  }
}

function overlapMs(slices: readonly Interval[], [startMs, endMs]: Interval): number {
  return slices.reduce(
    (sum, [fromMs, toMs]) => sum + Math.max(0, Math.min(toMs, endMs) - Math.max(fromMs, startMs)),
    0,
  );
}
