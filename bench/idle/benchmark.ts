/** Measures the CPU time of clusters without clients. All systems are observed at the same time. */
import { setTimeout as pause } from 'node:timers/promises';
import { nanosecondsBetween, threadTimes } from '../cpu.ts';
import { Lineup } from '../lineup.ts';
import type { BenchOptions } from '../options.ts';
import { originOf } from '../origin.ts';
import type { System, SystemName } from '../system.ts';
import { type IdleCost, idleCostOf, type IdleFigures } from './figures.ts';

export class IdleBenchmark {
  readonly #options: BenchOptions;
  readonly #progress: (text: string) => void;
  readonly #lineup: Lineup;

  constructor(options: BenchOptions, directory: string, progress: (text: string) => void) {
    this.#options = options;
    this.#progress = (text) => progress(`idle: ${text}`);
    this.#lineup = new Lineup(options, directory, this.#progress);
  }

  async measure(): Promise<IdleFigures> {
    const { rounds, idleSeconds } = this.#options;
    const millicores: Partial<Record<SystemName, IdleCost[]>> = {};
    await this.#lineup.with('idle', 0, async (systems) => {
      // The servers are still compiling code and collecting the garbage of their start.
      await pause(idleSeconds * 1_000);
      for (let round = 1; round <= rounds; round += 1) {
        this.#progress(`round ${round} of ${rounds}`);
        await Promise.all(
          systems.map(async (system) =>
            (millicores[system.name] ??= []).push(await observe(system, idleSeconds)),
          ),
        );
      }
    });
    return { ...originOf(this.#lineup.versions, rounds, idleSeconds), millicores };
  }

  async stop(): Promise<void> {
    await this.#lineup.stop();
  }
}

/** The servers get no requests in the measured time, not even for their status. */
async function observe(system: System, seconds: number): Promise<IdleCost> {
  const leader = (await system.leader?.()) ?? 0;
  const servers = system.pids().map((pid) => ({ pid, before: threadTimes(pid) }));
  const beganMs = performance.now();
  await pause(seconds * 1_000);
  const usedNs = servers.map(({ pid, before }) => nanosecondsBetween(before, threadTimes(pid)));
  const elapsedMs = performance.now() - beganMs;
  if (((await system.leader?.()) ?? 0) !== leader) throw new Error(`${system.name} has changed its leader`);
  return idleCostOf(usedNs, leader, elapsedMs);
}
