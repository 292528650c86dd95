/** All groups of a run, with their true states, which only checkers and faults may rely on. */
import assert from 'node:assert/strict';
import { type ReplicationStatus, termText } from '../../lib/admin-api/replication.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import type { Random } from '../random.ts';
import { Group, type GroupListener } from './group.ts';
import { checkOnePrimary, StateChecker } from './state-checker.ts';
import type { StandbyWorld } from './world.ts';

export class Groups implements GroupListener {
  readonly all: Group[] = [];
  readonly checker: StateChecker;
  /** The number of handovers that have been taken. */
  handovers = 0;
  onAdded: ((group: Group) => void) | undefined;
  /** Called just after a step has changed the replication state of a group. */
  onChange: ((group: Group) => void) | undefined;
  readonly #random: Random;
  readonly #world: StandbyWorld;

  constructor(random: Random, world: StandbyWorld) {
    this.#random = random;
    this.#world = world;
    this.checker = new StateChecker(world);
  }

  get running(): Group[] {
    return this.all.filter(({ isDestroyed }) => !isDestroyed);
  }

  get promotions(): number {
    return Math.max(...this.all.map(({ status }) => status?.term.promotions ?? 0));
  }

  /** The group that serves the newest branch of the history. */
  get primary(): Group | undefined {
    const { promotions } = this;
    return this.running.find(
      ({ status }) => status?.role === 'primary' && status.term.promotions === promotions,
    );
  }

  byId(id: string): Group {
    return this.all.find((group) => group.id === id) ?? assert.fail(`no group has the ID ${id}`);
  }

  add(): Group {
    const number = this.all.length + 1;
    const group = new Group(number, this.#random.fork(number), this.#world, this);
    this.all.push(group);
    this.onAdded?.(group);
    return group;
  }

  reached(group: Group, replica: AssembledReplica, status: ReplicationStatus): void {
    this.checker.check(group, replica, status);
  }

  advanced(group: Group, status: ReplicationStatus, before: ReplicationStatus | undefined): void {
    const text = statusText(status);
    if (text === statusText(before)) return;
    const { trace, count, time } = this.#world;
    trace.event(`${group.name} at slot ${group.applied}: ${text}`);
    checkOnePrimary(group, this.all);
    if (before === undefined) return;
    if (status.taken?.number !== before.taken?.number) this.handovers += 1;
    if (
      status.following !== null &&
      before.following !== null &&
      status.following.primary !== before.following.primary
    )
      count('second standby moved on');
    time.schedule(0, () => this.onChange?.(group));
  }
}

export function statusText(status: ReplicationStatus | undefined): string {
  if (status === undefined) return 'new';
  const { role, term, following, handover, declined, problem } = status;
  return (
    `${role}${following === null ? '' : ` of G${Number(following.primary)}`}, term ${termText(term)}` +
    (handover === null ? '' : `, handover ${handover.number} to G${Number(handover.to)} ${handover.phase}`) +
    (declined === 0 ? '' : `, declined ${declined}`) +
    (problem === null ? '' : `, problem ${problem.cause}`)
  );
}
