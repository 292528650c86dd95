/** The person who seeds standbys, requests and cancels switchovers, forces a promotion, and resumes writes. */
import { isInProgress, type ReplicationStep } from '../../lib/admin-api/replication.ts';
import { nextStep, openingStep } from '../../src/replication/plan/next-step.ts';
import type { AdminLink } from '../groups/admin-link.ts';
import type { Group } from '../groups/group.ts';
import { seedGroup } from '../groups/seeding.ts';
import { SlowBackups } from '../groups/slow-backups.ts';
import type { Random } from '../random.ts';
import type { Lineage } from './lineage.ts';
import type { StandbyWorld } from './world.ts';

const REVIEW_MEAN_MS = 20;
const BACKUP_MEAN_MS = 10;
const CANCEL_SHARE = 0.06;
/** A standby that runs normally ends the wait of its primary before a person does. */
const RESUME_SHARE = 0.03;
/** Up to this difference of the clocks, a `give` is correct at any time. */
const HARMLESS_SKEW_MS = 100;

export class Administrator {
  /** No switchover is requested once this many have been taken. */
  handoversWanted = Infinity;
  readonly #random: Random;
  readonly #world: StandbyWorld;
  readonly #groups: Lineage;
  readonly #link: AdminLink;
  readonly #backups: SlowBackups;
  #wantsPromotion = false;
  /** The group that is being promoted by force. */
  #successor: Group | undefined;

  constructor(random: Random, world: StandbyWorld, groups: Lineage, link: AdminLink) {
    this.#random = random;
    this.#world = world;
    this.#groups = groups;
    this.#link = link;
    this.#backups = new SlowBackups(random, world.time, BACKUP_MEAN_MS);
  }

  start(): void {
    this.#world.time.schedule(this.#random.exponential(REVIEW_MEAN_MS), () => {
      this.#review();
      this.start();
    });
  }

  forcePromotion(): void {
    this.#wantsPromotion = true;
  }

  get isPromoting(): boolean {
    return this.#wantsPromotion && this.#groups.promotions === 0;
  }

  /**
   * Sends a step that no plan asks for. These four check only the state of the group that logs them, so they
   * must be safe at any time.
   */
  sendStrayStep(group: Group): void {
    const random = this.#random;
    const handover = random.pick(this.#groups.running).status?.handover ?? null;
    if (handover === null) return;
    const { number, to } = handover;
    const steps: ReplicationStep[] = [{ step: 'take', number }];
    if (random.chance(0.5))
      steps.push({ step: 'decline', number }, { step: 'abort', number, reason: 'stray' });
    if (this.#world.options.skewMs <= HARMLESS_SKEW_MS) steps.push({ step: 'give', number, to });
    this.#link.submit(group, random.pick(steps), undefined, random.chance(0.3) ? to : group.id);
  }

  /** Asks a second standby for its verdict on a handover that goes to the first. */
  confuseStandbys(group: Group): void {
    const { role, handover = null } = group.status ?? {};
    if (role !== 'standby' || !isInProgress(handover) || handover.to === group.id) return;
    const { number, to, phase } = handover;
    if (phase === 'given')
      this.#link.submit(group, { step: 'take', number }, undefined, this.#random.pick([to, group.id]));
    else if (this.#random.chance(0.5)) this.#link.submit(group, { step: 'decline', number });
  }

  #review(): void {
    const { primary, running } = this.#groups;
    if (this.isPromoting && this.#promote()) return;
    if (!this.#world.isCalm && this.#random.chance(CANCEL_SHARE)) this.#cancel(this.#random.pick(running));
    if (primary?.status === undefined) return this.#rescueGiver();
    this.#resumeWrites(primary);
    const { handover } = primary.status;
    if (isInProgress(handover)) {
      // The plan would abort it too, but only after a deadline that is much longer than a run.
      if (this.#isLost(this.#groups.byId(handover.to))) this.#cancel(primary);
      return;
    }
    for (const group of running.filter((each) => this.#isLost(each))) group.destroy();
    if (this.#groups.running.length <= this.#world.options.standbys) return this.#seed(primary);
    const target = this.#random
      .shuffle(running)
      .find(({ status }) => status?.following?.primary === primary.id);
    if (target !== undefined && this.#groups.handovers < this.handoversWanted)
      this.#link.submit(primary, openingStep(primary.status, target.id, []));
  }

  /** Vouches for the standbys that a restarted primary awaits in vain. It is the newest primary. */
  #resumeWrites({ id, machines }: Group): void {
    if (this.isPromoting) return;
    for (const { replica } of machines)
      for (const standby of replica?.replication.status()?.awaitedStandbys ?? []) {
        if (!this.#groups.byId(standby).isDestroyed && !this.#random.chance(RESUME_SHARE)) continue;
        this.#world.count('writes resumed by a person');
        replica?.replication.submit(id, { step: 'enlist', standby }, () => undefined);
      }
  }

  #cancel(group: Group): void {
    const step = group.status && nextStep({ own: group.status, peer: undefined, isCancelled: true });
    if (step !== undefined) this.#link.submit(group, step);
  }

  /** Delayed steps can give the role to a standby that was destroyed. Only a forced promotion ends that. */
  #rescueGiver(): void {
    for (const group of this.#groups.running) {
      if (group.status?.role !== 'giving') continue;
      const { handover, term } = group.status;
      if (handover === null || term.promotions < this.#groups.promotions) continue;
      const { isDestroyed, status } = this.#groups.byId(handover.to);
      if (isDestroyed && (status?.term.handover ?? 0) < handover.number)
        this.#link.submit(group, { step: 'promote', term });
    }
  }

  /** Whether a group can return only by being seeded again. */
  #isLost({ status, isDestroyed }: Group): boolean {
    if (isDestroyed || status?.role === 'fenced') return true;
    if (status === undefined || status.following === null) return false;
    const source = this.#groups.byId(status.following.primary);
    if (source.isDestroyed) return true;
    if (status.term.promotions < this.#groups.promotions) return true;
    const next = status.following.slot + 1;
    return (
      status.problem?.cause === 'gap' &&
      source.machines.every(({ log }) => log !== undefined && (log.firstSlot === 0 || log.firstSlot > next))
    );
  }

  /** The source is sometimes another standby, or a replica that lags behind. */
  #seed(primary: Group): void {
    const { time, count } = this.#world;
    const source = this.#random.chance(0.7) ? primary : this.#random.pick(this.#groups.running);
    const machine = this.#random.pick(source.machines);
    this.#backups.take(machine, (backup, role) => {
      count(`seed (${role})`);
      seedGroup(this.#groups.add(), backup, time);
    });
  }

  /**
   * Returns false while no group can be promoted. Half of the time, the old primary has not really stopped,
   * and must be fenced.
   */
  #promote(): boolean {
    const { running } = this.#groups;
    if (this.#successor === undefined) {
      this.#successor = this.#random
        .shuffle(running)
        .find(({ status }) => (status?.role ?? 'primary') !== 'primary');
      if (this.#successor === undefined) return false;
      if (this.#random.chance(0.5))
        for (const group of running) if (group !== this.#successor) group.destroy();
    }
    const { status } = this.#successor;
    // A switchover that was in progress has made the promotion unnecessary.
    if (status === undefined || status.role === 'primary') return (this.#wantsPromotion = false);
    this.#link.submit(this.#successor, { step: 'promote', term: status.term });
    return true;
  }
}
