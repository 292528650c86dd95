/** How long clients wait for a write when servers restart or the leader dies. */
import { setTimeout as pause } from 'node:timers/promises';
import type { System, SystemName } from './system.ts';
import { inTurn } from './turns.ts';

export const OUTAGES = ['restart', 'failover'] as const;
export type Outage = (typeof OUTAGES)[number];

/** The duration of each round in milliseconds, indexed by outage and then by system. */
export type OutageTimes = ReadonlyMap<Outage, ReadonlyMap<SystemName, readonly number[]>>;

const WRITE_EVERY_MS = 10;
/** Far longer than any server takes to load its data. */
const OUTAGE_MS_MAX = 300_000;

export async function measureOutages(
  systems: readonly System[],
  outages: readonly Outage[],
  rounds: number,
  progress: (text: string) => void,
): Promise<OutageTimes> {
  const all = new Map<Outage, Map<SystemName, number[]>>();
  for (const outage of outages) {
    const bySystem = new Map<SystemName, number[]>();
    all.set(outage, bySystem);
    for (let round = 1; round <= rounds; round += 1) {
      for (const system of inTurn(systems, round)) {
        const cause = outage === 'restart' ? system.restart : system.killLeader;
        if (cause === undefined) continue;
        const milliseconds = await cause();
        progress(`${outage}, ${system.name}: round ${round} of ${rounds}, ${milliseconds.toFixed(0)} ms`);
        bySystem.set(system.name, [...(bySystem.get(system.name) ?? []), milliseconds]);
      }
    }
  }
  return all;
}

/**
 * Returns the milliseconds until a write is acknowledged. Sends a new write every 10 ms without waiting for
 * earlier ones, because a write that was sent to a dead leader may never get a reply.
 */
export async function untilWritten(write: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  const writtenAt: number[] = [];
  while (writtenAt.length === 0) {
    if (performance.now() - startedAt > OUTAGE_MS_MAX) {
      throw new Error(`no write was acknowledged within ${OUTAGE_MS_MAX} ms`);
    }
    void write().then(
      () => writtenAt.push(performance.now()),
      // A write that fails is part of the outage.
      () => undefined,
    );
    await pause(WRITE_EVERY_MS);
  }
  return Math.min(...writtenAt) - startedAt;
}
