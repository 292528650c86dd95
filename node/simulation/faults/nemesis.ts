/**
 * The nemesis injects the faults of a run, such as crashes, pauses, partitions and full disks, as determined
 * by the seed. The run ends with a calm phase without faults, in which the cluster must recover.
 *
 * The kinds of faults for a run are drawn first. This is swarm testing: a run without clogs finds bugs that
 * clogs would hide. The faults then occur at random times. A minimum number of crashes and partitions is
 * scheduled separately, so that no run passes just by luck.
 */
import assert from 'node:assert/strict';
import { drawPatience } from './clean-stop.ts';
import type { CrashKind } from '../disk/disk.ts';
import { DiskFaults } from './disk-faults.ts';
import { ABSENCE_MS, drawKind, DURATION_MAX_MS, FAULT_KINDS, HANG_DURATION_MS } from './fault-options.ts';
import type { FaultCounts, FaultKind, FaultOptions } from './fault-options.ts';
import type { FaultTargets, World } from './fault-targets.ts';
import { LeaderFaults } from './leader-faults.ts';
import { drawMoment } from '../runtime/crash-points.ts';
import type { Notice } from '../network/network.ts';
import { drawPartition } from '../network/partition.ts';
import type { Random } from '../random.ts';

/** In the calm phase, a replica that has exited is restarted within this time, as by a supervisor. */
const WATCH_MS = 250;

/**
 * The fraction of restarts that find an older copy of the disk, if there is a copy that a peer would detect.
 */
const ROLL_BACK_PROBABILITY = 0.5;

/** The fraction of restarts that find the disk lost, until `wipesMax` is reached. */
const WIPE_PROBABILITY = 0.2;

export class Nemesis {
  readonly counts: FaultCounts = {
    ...(Object.fromEntries(FAULT_KINDS.map((kind) => [kind, 0])) as Record<FaultKind, number>),
    restart: 0,
    wipe: 0,
    rollBack: 0,
  };
  readonly #random: Random;
  readonly #options: FaultOptions;
  readonly #targets: FaultTargets;
  readonly #world: World;
  readonly #restartDue = new Set<number>();
  readonly #paused = new Set<number>();
  readonly #diskFaults: DiskFaults;
  readonly #leaderFaults: LeaderFaults;
  #isOneAbsent = false;
  #isCalm = false;

  constructor(random: Random, options: FaultOptions, targets: FaultTargets, world: World) {
    this.#random = random;
    this.#options = options;
    this.#targets = targets;
    this.#world = world;
    this.#diskFaults = new DiskFaults(random, world, {
      count: (kind, what) => this.#count(kind, what),
      later: (end) => this.#later(end),
    });
    this.#leaderFaults = new LeaderFaults(random, targets, world, {
      isCalm: () => this.#isCalm,
      count: (kind, what) => this.#count(kind, what),
      crash: (place) => this.#crashNow(place),
    });
  }

  get isCalm(): boolean {
    return this.#isCalm;
  }

  /** Schedules all faults and the calm phase. All replicas should already be started. */
  start(): void {
    const { crashesMin, partitionsMin } = this.#options;
    assert.ok(this.#leftMs >= 10_000, 'the run is too short for the guaranteed faults');
    this.#spread(crashesMin, () => this.#crash());
    this.#spread(partitionsMin, () => this.#partition());
    this.#next();
    this.#world.time.schedule(this.#leftMs, () => this.calm());
  }

  /** Ends all faults: the network is restored, every replica runs, and no disk is slow or full. */
  calm(): void {
    if (this.#isCalm) return;
    this.#isCalm = true;
    this.#world.trace.event('calm');
    this.#world.network.calm();
    for (const disk of this.#world.disks) disk.calm();
    for (const place of this.#paused) this.#targets.resume(place);
    this.#paused.clear();
    this.#restartAll();
  }

  /** This continues in the calm phase, because an earlier disk error may surface only then. */
  #restartAll(): void {
    for (const place of this.#places()) this.#restart(place);
    this.#world.time.schedule(WATCH_MS, () => this.#restartAll());
  }

  get #leftMs(): number {
    return this.#options.calmMs - this.#world.time.now;
  }

  /**
   * Injects one fault in each of `count` equal parts of the first 85% of the run, retrying until it finds a
   * target.
   */
  #spread(count: number, fault: () => boolean): void {
    const partMs = (this.#leftMs * 0.85) / count;
    const attempt = (): void => {
      if (!this.#isCalm && !fault()) this.#world.time.schedule(50, attempt);
    };
    for (let part = 0; part < count; part += 1) {
      this.#world.time.schedule(this.#random.between(part, part + 1) * partMs, attempt);
    }
  }

  #next(): void {
    this.#world.time.schedule(this.#random.exponential(this.#options.gapMeanMs), () => {
      if (this.#isCalm) return;
      this.#reviveTheDead();
      const kind = drawKind(this.#random, this.#options.weights);
      if (kind !== undefined) this.#perform(kind);
      this.#next();
    });
  }

  #perform(kind: FaultKind): boolean {
    switch (kind) {
      case 'crash':
        return this.#crash();
      case 'longDowntime':
        return this.#longDowntime();
      case 'stop':
        return this.#stop();
      case 'crashMidStep':
        return this.#crashMidStep(this.#pickUp());
      case 'crashOfAll':
        return this.#crashOfAll();
      case 'pause':
        return this.#pause();
      case 'slowApply':
        return this.#slowApply();
      case 'hang':
        return this.#hang();
      case 'partition':
        return this.#partition();
      case 'relay':
        return this.#leaderFaults.relay();
      case 'isolatedLeader':
        return this.#leaderFaults.isolatedLeader();
      case 'clog':
        return this.#clog();
      case 'reset':
        return this.#reset();
      case 'slowDisk':
        return this.#diskFaults.slowDisk(this.#random.pick(this.#places()));
      case 'fullDisk':
        return this.#diskFaults.fullDisk(this.#random.pick(this.#places()));
      case 'diskError':
        return this.#diskFaults.diskError(this.#pickUp());
      case 'clockJump':
        return this.#diskFaults.clockJump(this.#random.pick(this.#places()));
    }
  }

  // Faults of replicas. Each returns whether it found a target.

  #crash(): boolean {
    const place = this.#pickUp();
    if (place === undefined) return false;
    // A rollback needs all other replicas to be up, so that they detect it. That is more likely now than at
    // the restart.
    const isOlder = this.#mayLoseDisk(place) && this.#targets.mayRollBack(place);
    this.#crashNow(place);
    if (isOlder && this.#random.chance(ROLL_BACK_PROBABILITY)) this.#rollBack(place);
    return true;
  }

  /** Keeps one replica at a time down for long, so a quorum remains unless another fault occurs. */
  #longDowntime(): boolean {
    const place = this.#pickUp();
    if (place === undefined || this.#isOneAbsent) return false;
    this.#isOneAbsent = true;
    this.#paused.delete(place);
    this.#targets.crash(place, this.#drawCrashKind());
    this.#restartDue.add(place);
    this.#count('longDowntime', `of ${place}`);
    this.#world.time.schedule(this.#random.between(...ABSENCE_MS), () => {
      this.#isOneAbsent = false;
      if (!this.#isCalm) this.#restart(place);
    });
    return true;
  }

  /** A graceful shutdown takes time, during which other faults can hit the replica. */
  #stop(): boolean {
    const place = this.#pickUp();
    if (place === undefined) return false;
    const patience = drawPatience(this.#random);
    const isAsked = this.#targets.stop(place, patience, () => {
      this.#paused.delete(place);
      this.#world.trace.event(`stopped ${place}`);
      this.#restartLater(place);
    });
    if (isAsked)
      this.#count('stop', `of ${place}, drains ${patience.drainMs} ms, then ${patience.finishMs} ms`);
    return isAsked;
  }

  /** Crashes the replica between the parts of a step, which may be soon or at the next election. */
  #crashMidStep(place: number | undefined): boolean {
    if (place === undefined) return false;
    const moment = drawMoment(this.#random);
    const kind = this.#drawCrashKind();
    this.#targets.crashAt(place, moment, () => {
      if (this.#isCalm || !this.#targets.isUp(place)) return;
      this.#count('crashMidStep', `of ${place}, ${moment.kind}`);
      this.#crashOne(place, kind);
    });
    return true;
  }

  #drawCrashKind(): CrashKind {
    return this.#random.chance(0.5) ? 'power' : 'kill';
  }

  #crashOfAll(): boolean {
    for (const place of this.#places()) {
      if (this.#targets.isUp(place)) this.#crashOne(place, 'power');
    }
    this.#count('crashOfAll', 'of all');
    return true;
  }

  #crashNow(place: number): void {
    this.#crashOne(place, this.#drawCrashKind());
    this.#count('crash', `of ${place}`);
  }

  #crashOne(place: number, kind: CrashKind): void {
    this.#paused.delete(place);
    this.#targets.crash(place, kind);
    this.#restartLater(place);
  }

  #restartLater(place: number): void {
    this.#restartDue.add(place);
    const restart = (): void => {
      if (!this.#isCalm) this.#restart(place);
    };
    // Some supervisors wait, while others restart the process before any peer has noticed.
    if (this.#random.chance(0.3)) this.#world.time.schedule(this.#random.between(0, 20), restart);
    else this.#later(restart);
  }

  /** Restarts replicas that have exited on their own, as they must after a disk error. */
  #reviveTheDead(): void {
    for (const place of this.#places()) {
      if (!this.#targets.isUp(place) && !this.#restartDue.has(place)) this.#restartLater(place);
    }
  }

  #restart(place: number): void {
    this.#restartDue.delete(place);
    if (this.#targets.isUp(place)) return;
    if (!this.#isCalm) this.#loseDisk(place);
    this.#count('restart', `of ${place}`);
    this.#targets.restart(place);
    if (!this.#isCalm && this.#random.chance(this.#options.crashAgainShare)) this.#crashMidStep(place);
  }

  /** Possibly wipes or rolls back the disk, if the run allows it and the cluster can tolerate it. */
  #loseDisk(place: number): void {
    if (!this.#mayLoseDisk(place)) return;
    if (this.#targets.mayRollBack(place) && this.#random.chance(ROLL_BACK_PROBABILITY)) {
      this.#rollBack(place);
    } else if (this.#random.chance(WIPE_PROBABILITY)) {
      this.#targets.wipe(place);
      this.#count('wipe', `of ${place}`);
    }
  }

  #mayLoseDisk(place: number): boolean {
    const lost = this.counts.wipe + this.counts.rollBack;
    return lost < this.#options.wipesMax && this.#targets.mayWipe(place);
  }

  #rollBack(place: number): void {
    this.#targets.rollBack(place);
    this.#count('rollBack', `of ${place}`);
  }

  #pause(): boolean {
    const place = this.#pickUp();
    if (place === undefined || this.#paused.has(place)) return false;
    this.#paused.add(place);
    this.#count('pause', `of ${place}`);
    this.#targets.pause(place);
    this.#later(() => {
      if (!this.#paused.delete(place)) return;
      this.#world.trace.event(`resume ${place}`);
      this.#targets.resume(place);
    });
    return true;
  }

  #slowApply(): boolean {
    const durationMs = this.#durationMs();
    this.#count('slowApply', `of the next slot, ${Math.round(durationMs)} ms`);
    this.#targets.slowDownNextSlot(durationMs, this.#options.calmMs);
    return true;
  }

  #hang(): boolean {
    const place = this.#pickUp();
    if (place === undefined) return false;
    this.#count('hang', `of ${place}`);
    this.#targets.hang(place, Math.min(this.#leftMs, this.#random.between(...HANG_DURATION_MS)));
    return true;
  }

  // Faults of links.

  #partition(): boolean {
    const { network } = this.#world;
    const { shape, cuts } = drawPartition(this.#random, this.#targets.replicaCount, this.#leaderPerhaps());
    this.#count('partition', `${shape} ${cuts.map(([from, to]) => `${from}-${to}`).join(' ')}`);
    for (const [from, to] of cuts) network.cut(from, to);
    const notice = this.#drawNotice();
    if (notice !== 'never') for (const [from, to] of cuts) network.reset(from, to, notice);
    this.#later(() => {
      this.#world.trace.event(`heal ${shape}`);
      for (const [from, to] of cuts) network.mend(from, to);
    });
    return true;
  }

  /** Clogs one path, all paths from one replica, or all paths to it. */
  #clog(): boolean {
    const { network } = this.#world;
    const place = this.#random.pick(this.#places());
    const others = this.#places().filter((other) => other !== place);
    const some = this.#random.chance(0.5) ? others : [this.#random.pick(others)];
    const outward = this.#random.chance(0.5);
    this.#count('clog', `${outward ? 'from' : 'to'} ${place}, ${outward ? 'to' : 'from'} ${some.join(' ')}`);
    const durationMs = this.#durationMs();
    for (const other of some) network.clog(outward ? place : other, outward ? other : place, durationMs);
    return true;
  }

  #reset(): boolean {
    const [a = 0, b = 1] = this.#random.shuffle(this.#places());
    this.#count('reset', `${a}-${b}`);
    this.#world.network.reset(a, b, this.#drawNotice());
    return true;
  }

  #drawNotice(): Notice {
    return this.#random.pick(['soon', 'late', 'never']);
  }

  // Random choices and scheduling.

  #places(): number[] {
    return Array.from({ length: this.#targets.replicaCount }, (_, place) => place);
  }

  #pickUp(): number | undefined {
    const leader = this.#leaderPerhaps();
    const up = this.#places().filter((place) => this.#targets.isUp(place));
    if (leader !== undefined && up.includes(leader)) return leader;
    return up.length === 0 ? undefined : this.#random.pick(up);
  }

  #leaderPerhaps(): number | undefined {
    return this.#random.chance(this.#options.leaderShare) ? this.#targets.leaderPlace : undefined;
  }

  #durationMs(): number {
    return Math.min(DURATION_MAX_MS, this.#random.exponential(this.#options.durationMeanMs));
  }

  /** Ends a fault after its duration, unless the calm phase has already ended all faults. */
  #later(end: () => void): void {
    this.#world.time.schedule(this.#durationMs(), () => {
      if (!this.#isCalm) end();
    });
  }

  #count(kind: keyof FaultCounts, what: string): void {
    this.counts[kind] += 1;
    this.#world.trace.event(`${kind} ${what}`);
  }
}
