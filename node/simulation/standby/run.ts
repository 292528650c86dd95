/**
 * Runs one simulation of a primary and its standbys. A run is short and dense: most faults and requests
 * directly follow a step of a switchover.
 */
import { isInProgress } from '../../lib/admin-api/replication.ts';
import { Time } from '../cluster/time.ts';
import { Random } from '../random.ts';
import { clearCaches, type CountedResult, within } from '../run.ts';
import { Trace } from '../trace.ts';
import { AdminLink } from './admin-link.ts';
import { Administrator } from './administrator.ts';
import { Faults } from './faults.ts';
import type { Group } from './group.ts';
import { Groups, statusText } from './groups.ts';
import { Mover } from './mover.ts';
import { WallClocks } from './wall-clocks.ts';
import { Workload } from './workload.ts';
import { drawStandbyRunOptions, type StandbyWorld } from './world.ts';

const FAULTS_MS = 400;
/** Covers the longest timeout that recovery may wait for, which is that of a stalled snapshot transfer. */
const RECOVERY_MS_MAX = 12_000;
/** The probability that a change of a group's replication state is followed by a fault in that group. */
const FAULT_AT_STEP_SHARE = 0.08;

/** Throws if a checker or an assertion fails. `readable` receives the trace, line by line. */
export function runStandbySeed(seed: number, readable?: (line: string) => void): CountedResult {
  clearCaches();
  const random = new Random(seed).fork('standby');
  const time = new Time();
  const trace = new Trace(time, readable);
  const options = drawStandbyRunOptions(random.fork('options'));
  trace.event(JSON.stringify(options));
  const counts: Record<string, number> = {};
  const count = (kind: string): void => void (counts[kind] = (counts[kind] ?? 0) + 1);
  const clocks = new WallClocks(time);
  const run = new StandbyRun(random, {
    time,
    trace,
    options,
    clocks,
    count,
    isCalm: false,
    uncertaintyMs: 0,
  });
  run.injectFaults();
  run.recover();
  run.checkOutcome();
  return { seed, hash: trace.hash, counts: { ...counts, 'virtual millisecond': Math.floor(time.now) } };
}

class StandbyRun {
  readonly #random: Random;
  readonly #world: StandbyWorld;
  readonly #groups: Groups;
  readonly #link: AdminLink;
  readonly #workload: Workload;
  readonly #faults: Faults;
  readonly #administrator: Administrator;

  constructor(random: Random, world: StandbyWorld) {
    const groups = new Groups(random.fork('groups'), world);
    this.#random = random;
    this.#world = world;
    this.#groups = groups;
    this.#link = new AdminLink(random.fork('link'), world);
    this.#workload = new Workload(random.fork('workload'), world, groups);
    this.#faults = new Faults(random.fork('faults'), world, groups);
    this.#administrator = new Administrator(random.fork('administrator'), world, groups, this.#link);
    groups.onChange = (group) => this.#disturb(group);
    groups.onAdded = (group) => {
      for (let number = 1; number <= world.options.moversPerGroup; number += 1)
        new Mover(group, random.fork(`mover ${number} of ${group.name}`), world, groups, this.#link).start();
    };
  }

  injectFaults(): void {
    const { time, options } = this.#world;
    const first = this.#bootstrap();
    this.#workload.start();
    for (let bursts = 0; bursts < 2; bursts += 1) this.#workload.burst(first);
    this.#administrator.start();
    this.#faults.start();
    const sometime = (): number => this.#random.between(FAULTS_MS / 4, FAULTS_MS);
    time.schedule(sometime(), () => this.#faults.upgrade(first));
    if (options.forcesPromotion) time.schedule(sometime(), () => this.#administrator.forcePromotion());
    time.runUntil(time.now + FAULTS_MS);
  }

  /** Once the faults have ended, a switchover must succeed. */
  recover(): void {
    const groups = this.#groups;
    this.#world.trace.event('the faults end');
    this.#world.isCalm = true;
    this.#faults.end();
    const wanted = groups.handovers + 1;
    this.#administrator.handoversWanted = wanted;
    this.#await(() => (groups.handovers >= wanted ? undefined : this.#stuck('no switchover succeeds')));
    this.#workload.stop();
    this.#await(() => this.#unsettled() ?? this.#workload.drain());
  }

  checkOutcome(): void {
    const groups = this.#groups;
    const workload = this.#workload;
    this.#await(() => workload.audit());
    for (const { status } of groups.all) {
      if (status === undefined || status.promotion === null) continue;
      const lost = workload.ledger.checkPromotion(status.term.promotions, status.promotion.completeThroughMs);
      if (lost > 0) this.#world.count('promotion lost writes');
    }
    this.#await(() => this.#unsettled() ?? this.#lagging());
    for (const group of groups.running)
      for (const { replica } of group.machines)
        if (replica !== undefined) groups.checker.checkContents(group, replica, 'the end');
  }

  #bootstrap(): Group {
    const group = this.#groups.add();
    const { machines } = group;
    const { firstVersion } = this.#world.options;
    for (const machine of machines) machine.supports = firstVersion;
    group.start();
    this.#await(() =>
      machines.every(({ id }) => id !== undefined) ? undefined : 'Liveness: a replica does not start',
    );
    const ids = machines.map(({ id }) => id ?? 0);
    machines[0]?.replica?.admin.createCluster(group.id, group.configurationOf(ids, firstVersion));
    this.#await(() =>
      machines.every(({ replica }) => (replica?.applier.applied ?? 0) > 1)
        ? undefined
        : 'Liveness: the cluster did not form',
    );
    return group;
  }

  #disturb(group: Group): void {
    const { time, options, isCalm } = this.#world;
    const random = this.#random;
    if (random.chance(0.5)) this.#workload.burst(group);
    if (isCalm) return;
    this.#administrator.confuseStandbys(group);
    if (random.chance(FAULT_AT_STEP_SHARE))
      time.schedule(random.exponential(2), () => this.#faults.strike(group));
    if (random.chance(options.strayStepShare / 2)) this.#link.repeat(group);
    if (random.chance(options.strayStepShare))
      this.#administrator.sendStrayStep(random.pick(this.#groups.running));
  }

  /** One group must serve, and all others must follow it. */
  #unsettled(): string | undefined {
    const { primary, running } = this.#groups;
    const isSettled =
      primary?.status !== undefined &&
      !this.#administrator.isPromoting &&
      !isInProgress(primary.status.handover) &&
      running.length > 1 &&
      running.every((group) => group === primary || group.status?.following?.primary === primary.id);
    return isSettled ? undefined : this.#stuck('the roles do not settle');
  }

  #lagging(): string | undefined {
    const { primary, running } = this.#groups;
    const isCurrent = ({ machines }: Group): boolean =>
      machines.every(({ replica }) => {
        const status = replica?.replication.status();
        if (replica === undefined || status === undefined || replica.backups.mustWait) return false;
        const { cluster, following, problem } = status;
        const slot = following?.verifiedSlot ?? replica.applier.applied;
        return (
          (following?.primary ?? cluster) === primary?.id &&
          slot === primary.applied &&
          (following === null || problem === null)
        );
      });
    return running.every(isCurrent) ? undefined : this.#stuck('a replica does not catch up');
  }

  #stuck(what: string): string {
    const states = this.#groups.running.map(
      ({ name, applied, status }) => `${name} at slot ${applied} is ${statusText(status)}`,
    );
    return `Liveness: ${what} after the faults have ended: ${states.join('; ')}`;
  }

  #await(fault: () => string | undefined): void {
    within(this.#world.time, RECOVERY_MS_MAX, 5, fault);
  }
}
