/** The CPU time that a replica of a new cluster uses until the cluster is ready. */
import type { Lineup } from './lineup.ts';
import { medianOf, ratio } from './ratios.ts';
import type { SystemName } from './system.ts';

/** The milliseconds per replica in each round. */
export type StartCosts = Partial<Record<SystemName, number[]>>;

export async function measureStarts(lineup: Lineup, rounds: number): Promise<StartCosts> {
  const costs: StartCosts = {};
  // The first start only fills the compile cache.
  await lineup.with('start', 0, async () => {});
  for (let round = 1; round <= rounds; round += 1) {
    await lineup.with('start', 0, async (systems) => {
      for (const system of systems) {
        const seconds = lineup.startCpuSeconds[system.name];
        if (seconds === undefined) throw new Error('CPU time can be measured only on Linux');
        (costs[system.name] ??= []).push((1000 * seconds) / system.pids().length);
      }
    });
  }
  return costs;
}

export function describeStarts(costs: StartCosts): string {
  const lines = Object.entries(costs).map(
    ([name, rounds]) => `start, ${name}: ${medianOf(rounds)?.toFixed(0)} ms of CPU time per replica`,
  );
  const compared = ratio(costs.paxoskv, costs.against);
  if (compared !== undefined) lines.push(`start, paxoskv / against: ${compared.median.toFixed(2)}`);
  return lines.join('\n');
}
