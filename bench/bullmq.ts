/** The job rate of BullMQ, on servers that have just started and on the same servers once they are warm. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { ComparedLoad } from './load.ts';
import { type Measurement, type Measurements, measureOnce } from './measure.ts';
import { runTool } from './processes.ts';
import type { LoadResult, System, SystemName } from './system.ts';
import { inTurn } from './turns.ts';
import { packageVersion } from './versions.ts';

/** BullMQ is a pinned dependency of the tests of real programs, not of the product. */
const PROGRAMS = path.join(import.meta.dirname, '../test/programs/node');

const COLD = 'bullmq_cold';
const WARM = 'bullmq_warm';
export const BULLMQ_LOADS: readonly ComparedLoad[] = [{ name: COLD, comparedWith: WARM }, { name: WARM }];

/** The name of each run on the same servers. Those without a name only warm the servers up. */
const RUNS = [COLD, undefined, undefined, WARM];

/** Starts new systems without data, passes them to `work`, and stops them. */
type WithFreshSystems = (work: (systems: readonly System[]) => Promise<void>) => Promise<void>;

export function bullmqVersion(): Promise<string | undefined> {
  return packageVersion(path.join(PROGRAMS, 'node_modules/bullmq'));
}

/** An operation is a job that was added and completed. */
export async function measureBullmq(
  withFreshSystems: WithFreshSystems,
  jobs: number,
  rounds: number,
  progress: (text: string) => void,
): Promise<Measurements> {
  if (!existsSync(path.join(PROGRAMS, 'node_modules/.package-lock.json'))) {
    progress('installing BullMQ');
    await runTool('npm', ['ci', '--prefix', PROGRAMS, '--no-audit', '--no-fund']);
  }
  const all = new Map(BULLMQ_LOADS.map(({ name }) => [name, new Map<SystemName, Measurement[]>()]));
  for (let round = 1; round <= rounds; round += 1) {
    await withFreshSystems(async (systems) => {
      for (const [index, name] of RUNS.entries()) {
        for (const system of inTurn(systems, round)) {
          const measurement = await measureOnce(system, () => completeJobs(system, jobs));
          const rate = measurement.operationsPerSecond.toFixed(0);
          progress(`bullmq, ${system.name}: round ${round} of ${rounds}, run ${index + 1}, ${rate} jobs/s`);
          const bySystem = name === undefined ? undefined : all.get(name);
          bySystem?.set(system.name, [...(bySystem.get(system.name) ?? []), measurement]);
        }
      }
    });
  }
  return all;
}

/** Each run has a new client process, so that only the servers differ between a cold run and a warm one. */
async function completeJobs(system: System, jobs: number): Promise<LoadResult & { operations: number }> {
  const port = (await system.redisPorts?.())?.[(await system.leader?.()) ?? 0];
  const program = path.join(PROGRAMS, 'bullmq-rate.mjs');
  const output = await runTool(process.execPath, [program, String(port), String(jobs)]);
  // BullMQ may print advice about the server's settings first.
  const seconds = Number(output.trim().split('\n').at(-1));
  if (!(seconds > 0)) throw new Error(`the BullMQ program printed no duration:\n${output}`);
  return { operations: jobs, operationsPerSecond: jobs / seconds };
}
