/** What the nemesis acts on: the replicas of a run, and the world around them. */
import type { Clock } from '../cluster/clock.ts';
import type { CrashKind, Disk } from '../disk/disk.ts';
import type { Moment } from './crash-points.ts';
import type { Network } from '../network/network.ts';
import type { RequestTimeouts } from './clean-stop.ts';
import type { Time } from '../cluster/time.ts';
import type { Trace } from '../trace.ts';

/** What the cluster lets the nemesis do to its replicas, by place. */
export interface FaultTargets {
  readonly replicaCount: number;
  /** Where the newest leader is, as far as there is one. */
  readonly leaderPlace: number | undefined;
  /**
   * False while there is no process, whatever ended it: the nemesis, a disk error, an assertion of its own.
   */
  isUp(place: number): boolean;
  /** Ends the process, its links and its mount. Only for one that is up, paused or not. */
  crash(place: number, kind: CrashKind): void;
  /** Calls `crash` when that moment comes in this life of the process. Only for one that is up. */
  crashAt(place: number, moment: Moment, crash: () => void): void;
  /**
   * Asks the process to end: it transfers leadership, drains, finishes its requests and ends. Calls `ended`
   * then, unless something else ends it earlier.
   */
  stop(place: number, patience: RequestTimeouts, ended: () => void): boolean;
  /** Starts a new process on the same disk. Only for one that is down. */
  restart(place: number): void;
  pause(place: number): void;
  resume(place: number): void;
  /** Each replica is busy for about `durationMs` when it applies the next slot, but not beyond `untilMs`. */
  slowDownNextSlot(durationMs: number, untilMs: number): void;
  /** Blocks the main thread, without progress. */
  hang(place: number, durationMs: number): void;
  /** May this disk be lost now? The cluster says no while a change of its members is under way. */
  mayWipe(place: number): boolean;
  /** May this disk be replaced by an older copy now, so that a peer is sure to detect it? */
  mayRollBack(place: number): boolean;
  /** Its disk goes back in time: it must be refused, and end. Only for one that is down. */
  rollBack(place: number): void;
  /** Its disk is lost: the next start finds an empty one and is unjoined. Only for one that is down. */
  wipe(place: number): void;
}

export interface World {
  readonly time: Time;
  readonly network: Network;
  /** By place; disks and clocks outlive the processes that use them. */
  readonly disks: readonly Disk[];
  readonly clocks: readonly Clock[];
  readonly trace: Trace;
}
