/**
 * The liveness thread of one simulated process, and the long work that blocks its main thread. A turn takes
 * no virtual time, so the work is modelled as a block that follows the turn.
 */
import { ActivityMonitor, CHECK_INTERVAL_MS } from '../../src/link/liveness/activity-monitor.ts';
import type { ReplicaId } from '../../src/paxos/ballot.ts';
import type { Clock } from '../runtime/clock.ts';
import type { Process } from '../runtime/process.ts';
import type { Time } from '../runtime/time.ts';

type SendPulse = (leader: ReplicaId | undefined) => void;

export class SimulatedLivenessThread {
  readonly #time: Time;
  readonly #clock: Clock;
  readonly #process: Process;
  readonly #sendPulse: SendPulse;
  readonly #monitor = new ActivityMonitor();
  #leader: ReplicaId | undefined;
  #ticks = 0;
  #steps = 0;

  constructor(time: Time, clock: Clock, process: Process, sendPulse: SendPulse) {
    this.#time = time;
    this.#clock = clock;
    this.#process = process;
    this.#sendPulse = sendPulse;
  }

  readonly noteLeader = (leader: ReplicaId | undefined): void => {
    this.#leader = leader;
  };

  /** Blocks the main thread, unless it is blocked already. A hang is a block without progress. */
  block(durationMs: number, makesProgress: boolean): void {
    if (this.#process.blocked) return;
    this.#process.block();
    this.#ticks += 1;
    this.#check(this.#time.now + durationMs, makesProgress);
  }

  /** The checks of a responsive replica have no effect, so they are left out. */
  #check(untilMs: number, makesProgress: boolean): void {
    this.#time.schedule(this.#clock.worldMs(CHECK_INTERVAL_MS), () => {
      if (this.#process.ended) return;
      if (this.#time.now >= untilMs) return this.#process.unblock();
      if (!this.#process.frozen) {
        if (makesProgress) this.#steps += 1;
        if (this.#monitor.check(this.#ticks, this.#steps) === 'busy') this.#sendPulse(this.#leader);
      }
      this.#check(untilMs, makesProgress);
    });
  }
}
