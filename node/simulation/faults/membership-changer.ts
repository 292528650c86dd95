/**
 * Simulates an operator that randomly adds and removes replicas, promotes learners, replaces lost voters and
 * transfers leadership. It uses the admin API like a real program: any replica may respond, responses may be
 * late or duplicated, and some requests must be refused.
 */
import type { ReplicaId } from '../../src/paxos/ballot.ts';
import type { Configuration, Member } from '../../src/paxos/configuration.ts';
import type { AdminAnswer, ReplicaAdmin } from '../../src/replica/admin-api.ts';
import type { Random } from '../random.ts';
import type { Time } from '../runtime/time.ts';
import type { Trace } from '../trace.ts';
import { Violation } from '../violation.ts';

/** The desired number of voters, which is redrawn occasionally. */
const VOTERS_CHOICES = [1, 2, 3, 3, 4, 5];
/** Longer than the replica's own timeout, so a missing response means that its process has died. */
const PATIENCE_MS = 8_000;

export type OperatorAct = 'learner added' | 'learner promoted' | 'member removed' | 'leadership transferred';
export type OperatorCounts = Record<OperatorAct | 'change refused' | 'change unknown', number>;

/** The operator's view of the cluster. */
export interface Surroundings {
  /** Picks a machine to send a request to, usually the leader if there is one. */
  ask(): { readonly place: number; readonly admin: ReplicaAdmin; readonly known: Configuration } | undefined;
  /** The running unjoined replicas, described as members. */
  strangers(): readonly Member[];
  /** True if this member's disk is lost, or now belongs to another replica. */
  isLost(id: ReplicaId): boolean;
  nameOf(id: ReplicaId): string;
  /** A change was requested, and its outcome is unknown. */
  changeIsOpen: boolean;
}

interface Plan {
  readonly act: OperatorAct;
  readonly text: string;
  readonly ask: (admin: ReplicaAdmin, done: (answer: AdminAnswer) => void) => void;
  /** True if the cluster must refuse the request. */
  readonly forbidden?: boolean;
}

export class MembershipChanger {
  readonly counts: OperatorCounts = {
    'learner added': 0,
    'learner promoted': 0,
    'member removed': 0,
    'leadership transferred': 0,
    'change refused': 0,
    'change unknown': 0,
  };
  readonly #random: Random;
  readonly #surroundings: Surroundings;
  readonly #time: Time;
  readonly #trace: Trace;
  readonly #endMs: number;
  readonly #pauseMeanMs: number;
  #wanted: number;
  /** Identifies the request in progress, so that late responses to earlier ones are ignored. */
  #asked = 0;

  constructor(random: Random, surroundings: Surroundings, time: Time, trace: Trace, endMs: number) {
    this.#random = random;
    this.#surroundings = surroundings;
    this.#time = time;
    this.#trace = trace;
    this.#endMs = endMs;
    this.#pauseMeanMs = random.pick([150, 600, 2_000]);
    this.#wanted = random.pick(VOTERS_CHOICES);
  }

  start(): void {
    this.#time.schedule(this.#random.exponential(this.#pauseMeanMs), () => {
      if (this.#time.now < this.#endMs) this.#act();
    });
  }

  #act(): void {
    if (this.#random.chance(0.08)) this.#wanted = this.#random.pick(VOTERS_CHOICES);
    const asked = this.#surroundings.ask();
    const plan = asked === undefined ? undefined : this.#plan(asked.known);
    if (asked === undefined || plan === undefined) return this.start();
    const number = ++this.#asked;
    const wasOpen = this.#surroundings.changeIsOpen;
    if (plan.act !== 'leadership transferred') this.#surroundings.changeIsOpen = true;
    const { place } = asked;
    this.#trace.event(`operator asks ${place}: ${plan.text}`);
    const finish = (): void => {
      if (number !== this.#asked) return;
      this.#asked += 1;
      this.start();
    };
    plan.ask(asked.admin, (answer) => {
      this.#note(plan, place, answer);
      // Once a change completes, no earlier change is still pending. A refusal says nothing about earlier
      // changes.
      const isRefused = answer.kind === 'refused' && answer.code !== 'unknown-outcome';
      if (number === this.#asked && plan.act !== 'leadership transferred') {
        this.#surroundings.changeIsOpen = answer.kind !== 'done' && (wasOpen || !isRefused);
      }
      finish();
    });
    this.#time.schedule(PATIENCE_MS, finish);
  }

  #note(plan: Plan, place: number, answer: AdminAnswer): void {
    const text = answer.kind === 'done' ? answer.text : `${answer.code}, ${answer.reason}`;
    this.#trace.event(`operator hears from ${place}: ${text}`);
    if (answer.kind === 'done') {
      if (plan.forbidden === true) throw new Violation(`IdsAreUsedOnce: a replica agreed to ${plan.text}`);
      if (!answer.already) this.counts[plan.act] += 1;
    } else this.counts[answer.code === 'unknown-outcome' ? 'change unknown' : 'change refused'] += 1;
  }

  #plan(known: Configuration): Plan | undefined {
    const whim = this.#random.next();
    if (whim < 0.12) return this.#transfer(known);
    if (whim < 0.16) return this.#impossible(known);
    const lost = known.members.find(({ id }) => this.#surroundings.isLost(id));
    const voters = known.members.filter(({ voter }) => voter);
    const learners = known.members.filter(({ voter, id }) => !voter && !this.#surroundings.isLost(id));
    // A lost member is sometimes removed first and sometimes last, so that both orders are tested.
    if (lost !== undefined && this.#random.chance(0.5)) return this.#remove(lost.id);
    if (voters.length > this.#wanted || whim < 0.2) return this.#remove(this.#random.pick(voters).id);
    const [learner] = this.#random.shuffle(learners);
    if (learner !== undefined) {
      return this.#random.chance(0.05) ? this.#remove(learner.id) : this.#promote(learner.id);
    }
    const strangers = this.#surroundings
      .strangers()
      .filter(({ id }) => known.members.every((member) => member.id !== id));
    if (voters.length < this.#wanted && strangers.length > 0) return this.#add(this.#random.pick(strangers));
    return undefined;
  }

  #transfer({ members }: Configuration): Plan {
    const to = this.#random.chance(0.5) ? undefined : this.#random.pick(members).id;
    return {
      act: 'leadership transferred',
      text: `transfer leadership${to === undefined ? '' : ` to ${this.#surroundings.nameOf(to)}`}`,
      ask: (admin, done) => admin.transfer(to, done),
    };
  }

  /** Plans to add a removed replica again, which must be refused. */
  #impossible({ removed, members }: Configuration): Plan | undefined {
    const addresses = members[0]?.addresses;
    if (removed.length === 0 || addresses === undefined) return undefined;
    const id = this.#random.pick(removed);
    return {
      act: 'learner added',
      text: `add ${this.#surroundings.nameOf(id)}, which was removed`,
      ask: (admin, done) => admin.addLearner(id, addresses, done),
      forbidden: true,
    };
  }

  #add({ id, addresses }: Member): Plan {
    return {
      act: 'learner added',
      text: `add ${this.#surroundings.nameOf(id)}`,
      ask: (admin, done) => admin.addLearner(id, addresses, done),
    };
  }

  #promote(id: ReplicaId): Plan {
    return {
      act: 'learner promoted',
      text: `promote ${this.#surroundings.nameOf(id)}`,
      ask: (admin, done) => admin.promote(id, done),
    };
  }

  #remove(id: ReplicaId): Plan {
    return {
      act: 'member removed',
      text: `remove ${this.#surroundings.nameOf(id)}`,
      ask: (admin, done) => admin.remove(id, done),
    };
  }
}
