/** The targets of the nemesis: the replicas of a run and their environment. */
import type { Clock } from '../runtime/clock.ts';
import type { CrashKind, Disk } from '../disk/disk.ts';
import type { Moment } from '../runtime/crash-points.ts';
import type { Network } from '../network/network.ts';
import type { RequestTimeouts } from './clean-stop.ts';
import type { Time } from '../runtime/time.ts';
import type { Trace } from '../trace.ts';

/** What the cluster lets the nemesis do to its replicas, by place. */
export interface FaultTargets {
  readonly replicaCount: number;
  /** The place of the newest leader, if there is one. */
  readonly leaderPlace: number | undefined;
  /** False while there is no process, whether the nemesis, a disk error or an assertion terminated it. */
  isUp(place: number): boolean;
  /** Kills the process, with its links and its mount. The process must be up, but may be paused. */
  crash(place: number, kind: CrashKind): void;
  /** Calls `crash` when the current process reaches that moment. The process must be up. */
  crashAt(place: number, moment: Moment, crash: () => void): void;
  /**
   * Shuts the process down gracefully: it transfers leadership, drains and finishes its requests. Then calls
   * `ended`, unless something else terminates the process first.
   */
  stop(place: number, patience: RequestTimeouts, ended: () => void): boolean;
  /** Starts a new process on the same disk. The replica must be down. */
  restart(place: number): void;
  pause(place: number): void;
  resume(place: number): void;
  /** Each replica is busy for about `durationMs` when it applies the next slot, but not beyond `untilMs`. */
  slowDownNextSlot(durationMs: number, untilMs: number): void;
  /** Blocks the main thread, without progress. */
  hang(place: number, durationMs: number): void;
  /** Whether this disk may be lost now. It may not while a membership change is in progress. */
  mayWipe(place: number): boolean;
  /** Whether a peer would be sure to detect it if this disk were replaced with an older copy now. */
  mayRollBack(place: number): boolean;
  /**
   * Replaces the disk with an older copy, after which the replica must be refused and exit. The replica must
   * be down.
   */
  rollBack(place: number): void;
  /** Wipes the disk, so that the replica next starts as an unjoined one. The replica must be down. */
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
