/** Fills a list with several times the memory limit of PaxosKV, and drains it. Valkey has no limit. */
import type { Lineup } from './lineup.ts';
import type { Load } from './load.ts';
import { type Measurement, type Measurements, measureOnce } from './measure.ts';
import type { SystemName } from './system.ts';
import { inTurn } from './turns.ts';

const JOB = 'x'.repeat(16 * 1024);

function listLoad(name: string, ...words: readonly string[]): Load {
  return { name, operation: 'put', clients: 50, pipeline: 1, command: { name, words: () => words } };
}

export const BACKLOG_LOADS: readonly Load[] = [
  listLoad('backlog_fill', 'LPUSH', 'backlog', JOB),
  listLoad('backlog_drain', 'RPOP', 'backlog'),
];

/** Each round has new servers. A system drains its list before the next one fills its own. */
export async function measureBacklog(
  lineup: Lineup,
  jobs: number,
  rounds: number,
  progress: (text: string) => void,
): Promise<Measurements> {
  const all = new Map(BACKLOG_LOADS.map(({ name }) => [name, new Map<SystemName, Measurement[]>()]));
  for (let round = 1; round <= rounds; round += 1) {
    await lineup.with('backlog', 0, async (systems) => {
      for (const system of inTurn(systems, round)) {
        for (const load of BACKLOG_LOADS) {
          const run = async () => ({ ...(await system.run(load, jobs, 1)), operations: jobs });
          const measurement = await measureOnce(system, run);
          const rate = measurement.operationsPerSecond.toFixed(0);
          progress(`${load.name}, ${system.name}: round ${round} of ${rounds}, ${rate} jobs/s`);
          const bySystem = all.get(load.name);
          bySystem?.set(system.name, [...(bySystem.get(system.name) ?? []), measurement]);
        }
      }
    });
  }
  return all;
}
