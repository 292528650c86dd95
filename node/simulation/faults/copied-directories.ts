/**
 * Starts replicas from copies of their directories, which they recognize as copies: current ones, as after a
 * move to another disk, and old ones. No peer objects to them, as if all peers had restarted, so only the
 * quarantine protects the cluster. Checks CopyIsQuarantined: when a quarantine ends, the replica has every
 * slot that was chosen before the copy was put in place, and every promise that another replica may still
 * rely on.
 */
import assert from 'node:assert/strict';
import {
  type Ballot,
  ballotText,
  compareBallots,
  type ReplicaId,
  type Slot,
} from '../../src/paxos/ballot.ts';
import type { Configuration } from '../../src/paxos/configuration.ts';
import type { CopiedDirectory } from '../../src/replica/health/quarantine-monitor.ts';
import type { Occupant } from '../../src/replica/health/named-peers.ts';
import { Failure, type ReplySink } from '../../src/replica/replica-api.ts';
import type { ChosenLog } from '../checkers/agreement-checker.ts';
import { votersOf } from '../checkers/configurations.ts';
import type { Directory } from '../disk/directory.ts';
import type { History } from '../clients/history.ts';
import type { Machine } from '../machine/machine.ts';
import type { Placement } from './placement.ts';
import { RestoreDrills } from './restore-drills.ts';
import type { Random } from '../random.ts';
import type { Time } from '../runtime/time.ts';
import type { Trace } from '../trace.ts';
import { Violation } from '../violation.ts';
import type { VoteChecker } from '../checkers/vote-checker.ts';

/** The number under which the history lists the requests of quarantined replicas. */
const CLIENT = -1;

export interface CopyCounts {
  'directory moved': number;
  'old copy started': number;
  'quarantine ended': number;
  'copy beside its original stopped': number;
}

export interface CopiedDirectoriesWorld {
  readonly placement: Placement;
  readonly chosen: ChosenLog;
  readonly voteChecker: VoteChecker;
  readonly time: Time;
  readonly trace: Trace;
  /** Returns an earlier state of the disk of `id`, if one was kept. */
  readonly oldCopy: (place: number, id: ReplicaId) => Directory | undefined;
}

export interface CopyFaults {
  readonly random: Random;
  readonly untilMs: number;
  readonly history: History;
  /** How many requests each process has sent through the log. */
  readonly requestCounts: Map<number, number>;
}

/** What an old copy must know again when its quarantine ends. */
interface Forgotten {
  readonly chosen: Slot;
  readonly promised: Ballot;
}

export class CopiedDirectories {
  readonly counts: CopyCounts = {
    'directory moved': 0,
    'old copy started': 0,
    'quarantine ended': 0,
    'copy beside its original stopped': 0,
  };
  #wereAllCopies = false;
  readonly #world: CopiedDirectoriesWorld;
  #faults: CopyFaults | undefined;
  #share = 0;
  /** Every machine that has started. */
  readonly #machines = new Set<Machine>();
  readonly #quarantined = new Set<ReplicaId>();
  /** For the process of each quarantined replica: whether it has led, and the copies that it may have met. */
  readonly #views = new Map<ReplicaId, { hasLed: boolean; readonly copies: Set<ReplicaId> }>();
  readonly #forgotten = new Map<ReplicaId, Forgotten>();
  readonly #everOld = new Set<ReplicaId>();

  constructor(world: CopiedDirectoriesWorld) {
    this.#world = world;
  }

  begin(faults: CopyFaults): void {
    this.#faults = faults;
    this.#share = faults.random.pick([0, 0, 0.2, 0.6]);
    new RestoreDrills({
      machines: this.#machines,
      time: this.#world.time,
      random: faults.random.fork('drills'),
      untilMs: faults.untilMs,
      stopped: () => (this.counts['copy beside its original stopped'] += 1),
    }).begin();
  }

  /**
   * True once a quarantined leader has had only voters that were quarantined at some time since its start:
   * after a restore of their directories, or because the other voters were removed.
   */
  get wereAllCopies(): boolean {
    return this.#wereAllCopies || this.#areAllCopies;
  }

  get #areAllCopies(): boolean {
    if (this.#views.size === 0) return false;
    const voterSets = this.#configurations.map(votersOf);
    return this.#views
      .values()
      .some(({ hasLed, copies }) => hasLed && voterSets.some((voters) => voters.isSubsetOf(copies)));
  }

  noteLeader(id: ReplicaId): void {
    const view = this.#views.get(id);
    if (view !== undefined) view.hasLed = true;
    this.#wereAllCopies ||= this.#areAllCopies;
  }

  /** While this is true no disk may be lost, because a quarantined replica waits for every voter. */
  get hasQuarantinedMember(): boolean {
    return this.#configurations.some(({ members }) => members.some(({ id }) => this.#quarantined.has(id)));
  }

  /** True while the replica is entitled to know less than it has reported. */
  hasForgotten(id: ReplicaId | undefined): boolean {
    return id !== undefined && this.#forgotten.has(id);
  }

  /** Peers may remember more of this replica than its disk holds. */
  wasOld(id: ReplicaId | undefined): boolean {
    return id !== undefined && this.#everOld.has(id);
  }

  /** The machine is about to start. */
  perhapsCopy(machine: Machine): void {
    const { placement, time, trace, chosen, voteChecker } = this.#world;
    const faults = this.#faults;
    const id = placement.idAt(machine.place);
    if (faults === undefined || id === undefined || time.now >= faults.untilMs) return;
    if (!faults.random.chance(this.#share) || !this.#mayCopy(id)) return;
    const old = faults.random.chance(0.7) ? this.#world.oldCopy(machine.place, id) : undefined;
    this.#quarantined.add(id);
    for (const { copies } of this.#views.values()) copies.add(id);
    this.#wereAllCopies ||= this.#areAllCopies;
    if (old === undefined || !this.#mayForget(id)) {
      this.counts['directory moved'] += 1;
      return trace.event(`the directory of ${machine.place} is moved`);
    }
    machine.disk.rollBack(old);
    const promised = [voteChecker.forgive(id), this.#forgotten.get(id)?.promised ?? []].flat();
    this.#forgotten.set(id, { chosen: chosen.last, promised: promised.reduce(higher) });
    this.#everOld.add(id);
    this.counts['old copy started'] += 1;
    trace.event(`the directory of ${machine.place} is an old copy`);
  }

  /**
   * Returns what a starting process learns from the marks in its directory. Undefined unless the replica is
   * quarantined.
   */
  find(machine: Machine): CopiedDirectory | undefined {
    this.#machines.add(machine);
    const id = this.#world.placement.idAt(machine.place);
    if (id === undefined || !this.#quarantined.has(id)) return undefined;
    this.#wereAllCopies ||= this.#areAllCopies;
    this.#views.set(id, { hasLed: false, copies: new Set(this.#quarantined) });
    return {
      trust: () => this.#trust(machine, id),
      watchProbe: (code, sink) => this.#watchProbe(machine, code, sink),
    };
  }

  /** Names all other machines to a replica that has just started, as the operator does. */
  namePeers(machine: Machine, machines: readonly Machine[]): void {
    const others = new Map(
      machines.filter((other) => other !== machine).map((other) => [other.addresses.host, other]),
    );
    machine.replica?.quarantine.awaitPeers({
      addresses: Array.from(others.values(), ({ addresses }) => addresses),
      isVacated: () => false,
      probe: ({ host }, done) => done(this.#occupantOf(others.get(host) as Machine)),
    });
  }

  /** A machine without a member stands for an empty replica, even if it does not run. */
  #occupantOf({ place, replica }: Machine): Occupant | undefined {
    const id = this.#world.placement.idAt(place);
    if (!this.#configurations.some(({ members }) => members.some((member) => member.id === id)))
      return 'unrelated';
    if (replica === undefined) return undefined;
    return replica.core.role === 'unjoined' ? 'unrelated' : id;
  }

  /** The machine has an empty disk now. */
  wiped(place: number): void {
    this.#endQuarantine(this.#world.placement.idAt(place) ?? 0);
  }

  #endQuarantine(id: ReplicaId): void {
    this.#wereAllCopies ||= this.#areAllCopies;
    this.#quarantined.delete(id);
    this.#views.delete(id);
  }

  /** The configurations whose members may still be needed. */
  get #configurations(): Configuration[] {
    const { configurations, last } = this.#world.chosen;
    return configurations.from(Math.max(2, last - 2 * (configurations.newest?.alpha ?? 0)));
  }

  #mayCopy(id: ReplicaId): boolean {
    const { placement, chosen } = this.#world;
    const isMember = chosen.configurations.newest?.members.some((member) => member.id === id) === true;
    const members = this.#configurations.flatMap((configuration) => configuration.members);
    return isMember && members.every((member) => !placement.lost.has(member.id));
  }

  /**
   * Whether the replica may start from an old copy. Every quorum must keep a voter that has lost no state.
   * The quorums of earlier configurations need not, because copies from that time wait for the named peers.
   */
  #mayForget(id: ReplicaId): boolean {
    const forgetful = new Set(this.#forgotten.keys()).add(id);
    return this.#configurations
      .map(votersOf)
      .every((voters) => voters.intersection(forgetful).size <= voters.size / 2);
  }

  #trust(machine: Machine, id: ReplicaId): void {
    const forgotten = this.#forgotten.get(id);
    if (forgotten !== undefined) this.#checkRemembers(machine, id, forgotten);
    this.#endQuarantine(id);
    this.#forgotten.delete(id);
    this.counts['quarantine ended'] += 1;
  }

  #checkRemembers({ place, replica }: Machine, id: ReplicaId, { chosen, promised }: Forgotten): void {
    assert(replica !== undefined);
    const { core } = replica;
    if (core.chosen < chosen) {
      throw new Violation(
        `CopyIsQuarantined: replica ${place} is trusted with ${core.chosen} of ${chosen} slots`,
      );
    }
    // A candidacy ends with the candidate's process or membership.
    const candidate = promised.replica;
    const isAlive =
      candidate !== id &&
      !this.wasOld(candidate) &&
      core.configurations.isVoterFrom(core.chosen + 1, candidate);
    if (isAlive && compareBallots(core.promised, promised) < 0) {
      throw new Violation(
        `CopyIsQuarantined: replica ${place} is trusted, but has forgotten its promise of ${ballotText(promised)}`,
      );
    }
    this.#world.voteChecker.forgetEntries(id);
  }

  /** The checkers treat the replica's own read as the request of one more client. */
  #watchProbe({ incarnation: process, replica }: Machine, code: number, sink: ReplySink): ReplySink {
    assert(this.#faults !== undefined);
    const { history, requestCounts } = this.#faults;
    const request = (requestCounts.get(process) ?? 0) + 1;
    requestCounts.set(process, request);
    const calledAtMs = this.#world.time.now;
    const operation = history.call({
      client: CLIENT,
      path: 'log',
      code,
      args: [],
      process,
      request,
      calledAtMs,
    });
    return {
      settle: (token, outcome) => {
        operation.outcome = outcome;
        operation.slotAtReturn = replica?.applier.applied ?? 0;
        if (outcome instanceof Failure && outcome.kind === 'notDone')
          requestCounts.set(process, Math.min(requestCounts.get(process) ?? 0, request - 1));
        sink.settle(token, outcome);
      },
    };
  }
}

function higher(one: Ballot, other: Ballot): Ballot {
  return compareBallots(one, other) >= 0 ? one : other;
}
