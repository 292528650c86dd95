/** The job rate of a queue, on servers that have just started and on the same servers once they are warm. */
import type { ComparedLoad } from './load.ts';
import { type Measurement, type Measurements, measureOnce } from './measure.ts';
import { QUEUE_PROGRAMS, type Queue } from './queues.ts';
import type { LoadResult, System, SystemName } from './system.ts';
import { giveTurn, inTurn } from './turns.ts';

/** Starts new systems without data, passes them to `work`, and stops them. */
type WithFreshSystems = (work: (systems: readonly System[]) => Promise<void>) => Promise<void>;

export function queueLoads(queue: Queue): readonly [cold: ComparedLoad, warm: ComparedLoad] {
  return [{ name: `${queue}_cold`, comparedWith: `${queue}_warm` }, { name: `${queue}_warm` }];
}

/** An operation is a job that was added and completed. */
export async function measureJobRates(
  queue: Queue,
  withFreshSystems: WithFreshSystems,
  jobs: number,
  rounds: number,
  progress: (text: string) => void,
): Promise<Measurements> {
  const [cold, warm] = queueLoads(queue);
  const all = new Map([cold, warm].map(({ name }) => [name, new Map<SystemName, Measurement[]>()]));
  // The second and the third run only warm the servers up.
  const runs = [all.get(cold.name), undefined, undefined, all.get(warm.name)];
  for (let round = 1; round <= rounds; round += 1) {
    await withFreshSystems(async (systems) => {
      for (const [index, bySystem] of runs.entries()) {
        for (const system of inTurn(systems, round)) {
          await giveTurn(systems, system);
          const measurement = await measureOnce(system, async () =>
            completeJobs(queue, await leaderPort(system), jobs),
          );
          const rate = measurement.operationsPerSecond.toFixed(0);
          progress(`${queue}, ${system.name}: round ${round} of ${rounds}, run ${index + 1}, ${rate} jobs/s`);
          bySystem?.set(system.name, [...(bySystem.get(system.name) ?? []), measurement]);
        }
      }
    });
  }
  return all;
}

export async function leaderPort(system: System): Promise<number> {
  return (await system.redisPorts?.())?.[(await system.leader?.()) ?? 0] ?? 0;
}

/** Each run has a new client process, so that only the servers differ between a cold run and a warm one. */
export async function completeJobs(
  queue: Queue,
  port: number,
  jobs: number,
): Promise<LoadResult & { operations: number }> {
  const output = await QUEUE_PROGRAMS[queue].run([String(port), String(jobs)]);
  // A library may print advice about the server's settings first.
  const seconds = Number(output.trim().split('\n').at(-1));
  if (!(seconds > 0)) throw new Error(`the program for ${queue} printed no duration:\n${output}`);
  return { operations: jobs, operationsPerSecond: jobs / seconds };
}
