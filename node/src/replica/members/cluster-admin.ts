/**
 * Executes admin requests: membership changes, leadership transfers, new cluster versions and the bootstrap.
 * Every request is idempotent. A membership change is answered when it is complete: the new members vote, a quorum of them
 * holds everything before the change, and the old members are no longer needed.
 */
import assert from 'node:assert/strict';
import { leaderObstacles } from '../../../lib/upgrade/obstacles.ts';
import { type ReplicaId, replicaText, type Slot } from '../../paxos/ballot.ts';
import type { Addresses, Configuration, Member } from '../../paxos/configuration.ts';
import type { Leader } from '../../paxos/leader.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { NOOP } from '../../paxos/entry.ts';
import { VERSION, VERSION_SERVED_MIN } from '../../paxos/cluster-version.ts';
import { TRANSFER_MS_MAX } from '../../paxos/leader.ts';
import type { AdminAnswer, AdminDone, AdminRefusal, BootstrapRequest, ReplicaAdmin } from '../admin-api.ts';
import type { Applier } from '../apply/applier.ts';
import type { PeerRegistry } from '../peers/peer-registry.ts';
import { ADMIN_DEADLINE_MS, ADMIN_REQUESTS_MAX, ALPHA } from '../limits.ts';
import type { MemberHealth } from './member-health.ts';
import { type Change, decide } from './membership.ts';
import type { Clock } from '../clock.ts';
import type { Turn } from '../turn.ts';
import type { ClusterVersionUpgrade } from './cluster-version-upgrade.ts';

export interface ClusterAdminOptions {
  readonly self: ReplicaId;
  readonly addresses: Addresses;
  readonly memberHealth: Pick<MemberHealth, 'caughtUp' | 'latencyMs'>;
  readonly clock: Clock;
  readonly versionUpgrade: ClusterVersionUpgrade;
  readonly connected: ReadonlySet<ReplicaId>;
  readonly applier: Pick<Applier, 'replication'>;
  readonly peerRegistry: PeerRegistry;
  readonly turn: Pick<Turn, 'step' | 'wake'>;
}

type Done = (answer: AdminAnswer) => void;

/** A request in progress. `review` returns its answer, or undefined while it must keep waiting. */
interface PendingRequest {
  /** On the `PausableClock`, so that a request does not time out because a replica is busy. */
  readonly deadlineMs: number;
  readonly done: Done;
  review(): AdminAnswer | undefined;
}

/** The slot that the voters must write before a change may rely on them. */
interface DiskTest {
  readonly deadlineMs: number;
  leadership: Leader | undefined;
  slot: Slot;
}

interface TransferAttempt {
  readonly leadership: Leader;
  readonly target: ReplicaId;
  readonly sinceMs: number;
}

export class ClusterAdmin implements ReplicaAdmin {
  readonly #options: ClusterAdminOptions;
  readonly #core: Paxos;
  #pending: PendingRequest[] = [];
  #closed = false;

  constructor(core: Paxos, options: ClusterAdminOptions) {
    this.#core = core;
    this.#options = options;
  }

  addLearner(id: ReplicaId, addresses: Addresses, done: Done): void {
    this.#change({ kind: 'addLearner', id, addresses }, done);
  }

  /**
   * Updates the addresses of a member. The leader calls this itself when it finds that a member has moved.
   */
  move(id: ReplicaId, addresses: Addresses, done: Done): void {
    this.#change({ kind: 'move', id, addresses }, done);
  }

  promote(id: ReplicaId, done: Done): void {
    this.#change({ kind: 'promote', id }, done);
  }

  remove(id: ReplicaId, done: Done): void {
    this.#change({ kind: 'remove', id }, done);
  }

  transfer(to: ReplicaId | undefined, done: Done): void {
    let attempt: TransferAttempt | undefined;
    this.#wait(done, ADMIN_DEADLINE_MS, () => {
      if (attempt !== undefined && !this.#foundTargetBusy(attempt))
        return this.#reviewTransfer(attempt.leadership, to);
      const answer = this.#beginTransfer(to);
      if (answer === undefined || 'kind' in answer) return answer;
      attempt = answer;
      return undefined;
    });
  }

  trust(id: ReplicaId, done: Done): void {
    const { self, turn } = this.#options;
    const name = replicaText(id);
    if (id !== self) {
      return done(
        refusal('other-replica', `this is ${replicaText(self)}: send the request to ${name} itself`),
      );
    }
    if (this.#core.quarantine === undefined) return done(finished(`${name} is not quarantined`, true));
    this.#wait(done, ADMIN_DEADLINE_MS, () => {
      if (this.#core.quarantine === undefined) return finished(`${name} votes again`);
      turn.step({ kind: 'trust' });
      return undefined;
    });
  }

  raiseVersion(version: number, done: Done): void {
    let proposer: Leader | undefined;
    this.#wait(done, ADMIN_DEADLINE_MS, () => {
      const { configurations, leadership } = this.#core;
      const configuration = configurations.latest;
      if (configuration !== undefined && configuration.version >= version) {
        const text = `the cluster uses version ${configuration.version}`;
        return leadership?.changeUnderWay === true ? undefined : finished(text, proposer === undefined);
      }
      if (proposer !== undefined && leadership !== proposer)
        return refusal('unknown-outcome', LEADER_CHANGED);
      if (leadership === undefined) return this.#notLeader();
      if (configuration === undefined || !configurations.isServed || !leadership.mayConfigure)
        return undefined;
      const obstacles = this.#obstaclesTo(version, configuration);
      if (obstacles.length > 0) return refusal('upgrade-blocked', obstacles.join('; '));
      proposer = leadership;
      const next = { ...configuration, version: configuration.version + 1 };
      this.#options.turn.step({ kind: 'configure', configuration: next });
      return undefined;
    });
  }

  #obstaclesTo(version: number, { members }: Configuration): string[] {
    const { self, connected, versionUpgrade, applier } = this.#options;
    return leaderObstacles(version, {
      members: members.map(({ id }) => ({
        id: replicaText(id),
        connected: id === self || connected.has(id),
        ...versionUpgrade.versionsOf(id),
      })),
      replication: applier.replication,
    });
  }

  bootstrap(request: BootstrapRequest, done: Done): void {
    const { cluster } = request;
    const refused = this.#bootstrapRefusal(request);
    if (refused !== undefined) return done(refused);
    if (this.#options.peerRegistry.isEmpty) {
      const own: Member = { id: this.#options.self, voter: true, addresses: this.#options.addresses };
      const others = request.members.filter((member) => member.id !== own.id);
      const members = [own, ...others.map((member) => ({ ...member, voter: true }))];
      // Unless the caller knows better, other members may run the previous release.
      const wanted = request.version ?? (others.length > 0 ? VERSION_SERVED_MIN : VERSION);
      const { versionMax = VERSION } = this.#options.versionUpgrade.versionsOf(own.id) ?? {};
      const version = Math.max(Math.min(wanted, versionMax, VERSION), VERSION_SERVED_MIN);
      this.createCluster(cluster, { version, alpha: ALPHA, members, removed: [] });
      this.#wait(done, ADMIN_DEADLINE_MS, () =>
        this.#options.peerRegistry.cluster === cluster
          ? finished(`bootstrapped cluster ${cluster}`)
          : undefined,
      );
      return;
    }
    this.#wait(done, ADMIN_DEADLINE_MS, () =>
      this.#options.peerRegistry.cluster === cluster && this.#core.configurations.known
        ? finished(`this replica already belongs to cluster ${cluster}`, true)
        : undefined,
    );
  }

  /** Sets the id and the first configuration of a new cluster. This happens once, at one unjoined replica. */
  createCluster(cluster: string, configuration: Configuration): void {
    const { self, peerRegistry, turn } = this.#options;
    assert(peerRegistry.isEmpty, 'BootstrapOnce: only a replica without a cluster bootstraps one');
    const value = { kind: 'configuration', configuration } as const;
    // Round 0 is below every ballot that a candidate prepares.
    const entries = [{ slot: 1, ballot: { round: 0, replica: self }, value }];
    // Both happen in one turn, so that the id and the configuration reach the disk together or not at all.
    peerRegistry.join(cluster);
    turn.step({ kind: 'message', from: self, message: { kind: 'chosen', entries } });
    turn.wake();
  }

  /** Answers the requests that have completed or timed out. Called in every turn. */
  review(): void {
    if (this.#pending.length === 0) return;
    const nowMs = this.#core.pausableMs;
    const waiting = this.#pending;
    this.#pending = [];
    for (const each of waiting) {
      const late = nowMs >= each.deadlineMs;
      const answer = each.review() ?? (late ? refusal('unknown-outcome', TIMED_OUT) : undefined);
      if (answer === undefined) this.#pending.push(each);
      else each.done(answer);
    }
  }

  close(reason: string): void {
    this.#closed = true;
    for (const { done } of this.#pending.splice(0)) done(refusal('unknown-outcome', reason));
  }

  #wait(done: Done, timeoutMs: number, review: () => AdminAnswer | undefined): void {
    if (this.#closed) return done(refusal('not-done', 'this replica is shutting down'));
    if (this.#pending.length >= ADMIN_REQUESTS_MAX) {
      return done(
        refusal(
          'not-done',
          `${ADMIN_REQUESTS_MAX} requests are waiting, which is the limit: try again later`,
        ),
      );
    }
    this.#pending.push({ deadlineMs: this.#core.pausableMs + timeoutMs, done, review });
    this.#options.turn.wake();
  }

  // --- Members ----------------------------------------------------------------------------------

  #change(change: Change, done: Done): void {
    let leadership: Leader | undefined;
    let settledBy: Slot = 0;
    let text = '';
    const test: DiskTest = {
      deadlineMs: this.#core.pausableMs + ADMIN_DEADLINE_MS,
      leadership: undefined,
      slot: 0,
    };
    this.#wait(done, ADMIN_DEADLINE_MS, () => {
      if (leadership !== undefined && this.#core.leadership !== leadership) {
        return refusal('unknown-outcome', LEADER_CHANGED);
      }
      if (settledBy > 0) return this.#core.chosen >= settledBy ? finished(text) : undefined;
      const decided = this.#decide(change, test);
      if (typeof decided !== 'object' || !('settledBy' in decided)) return decided;
      leadership = this.#core.leadership;
      ({ settledBy, text } = decided);
      return undefined;
    });
  }

  /** Proposes the change if it is allowed. Returns undefined if the leader cannot propose it yet. */
  #decide(
    change: Change,
    test: DiskTest,
  ): AdminAnswer | { readonly settledBy: Slot; readonly text: string } | undefined {
    const { configurations, leadership } = this.#core;
    if (leadership === undefined) return this.#notLeader();
    const configuration = configurations.latest;
    // A new leader does not know yet what its predecessor has changed.
    if (configuration === undefined || !leadership.barrierChosen || !configurations.isServed)
      return undefined;
    const { changeUnderWay } = leadership;
    const { supports } = this.#options.versionUpgrade;
    const view = { configuration, changeUnderWay, caughtUp: this.#options.memberHealth.caughtUp, supports };
    const decision = decide(change, view);
    if (decision.kind === 'refuse') return refusal(decision.code, decision.reason);
    if (decision.kind === 'already') {
      // The change may be chosen but not complete yet.
      return leadership.changeUnderWay ? undefined : finished(decision.reason, true);
    }
    if (!leadership.mayConfigure) return undefined;
    if (change.kind === 'promote' || change.kind === 'remove') {
      const tested = decide(change, { ...view, caughtUp: this.#testDisks(test, leadership, view.caughtUp) });
      if (tested.kind === 'refuse')
        return this.#core.pausableMs < test.deadlineMs ? undefined : refusal(tested.code, tested.reason);
      // The no-op may have taken the last slot of the window.
      if (!leadership.roomToPropose) return undefined;
    }
    this.#options.turn.step({ kind: 'configure', configuration: decision.configuration });
    return { settledBy: leadership.settledBy, text: successText(change) };
  }

  /**
   * Proposes a no-op, once per leadership, and returns the members that have written it. A disk that hung a
   * moment ago looks healthy until it is given something to write.
   */
  #testDisks(test: DiskTest, leadership: Leader, members: ReadonlySet<ReplicaId>): ReadonlySet<ReplicaId> {
    if (test.leadership !== leadership) {
      this.#options.turn.step({ kind: 'propose', value: NOOP, urgent: true });
      test.leadership = leadership;
      test.slot = leadership.last;
    }
    return new Set([...members].filter((id) => (leadership.diskOf(id)?.durable ?? 0) >= test.slot));
  }

  #notLeader(): AdminRefusal {
    const { leader, configurations } = this.#core;
    const member = configurations.latest?.members.find(({ id }) => id === leader);
    if (member === undefined)
      return refusal('not-done', 'no leader is known, and the request was not executed: try again');
    return {
      ...refusal('not-leader', `${replicaText(member.id)} is the leader: send the request there`),
      leader: member,
    };
  }

  // --- Leadership transfer ----------------------------------------------------------------------

  /**
   * Returns undefined if the transfer must wait until this leader has had a slot chosen, or until the target
   * has finished a long command. Clients are served meanwhile, whereas they wait during the transfer.
   */
  #beginTransfer(to: ReplicaId | undefined): AdminAnswer | TransferAttempt | undefined {
    const { leadership, configurations, chosen } = this.#core;
    if (leadership === undefined) return this.#notLeader();
    if (to === this.#options.self) return finished(`${replicaText(to)} is already the leader`, true);
    if (leadership.transferTarget !== undefined) {
      return refusal(
        'transfer-under-way',
        `leadership is being transferred to ${replicaText(leadership.transferTarget)}`,
      );
    }
    if (leadership.changeUnderWay) {
      return refusal('change-under-way', 'a membership change is in progress: try again when it is complete');
    }
    const voters = configurations.at(chosen + 1).members.filter((member) => member.voter);
    const { memberHealth } = this.#options;
    const { caughtUp } = memberHealth;
    const candidates = voters
      .map(({ id }) => id)
      .filter((id) => id !== this.#options.self && caughtUp.has(id));
    const markOf = (id: ReplicaId): Slot => leadership.diskOf(id)?.durable ?? 0;
    // A target whose disk hung during an earlier attempt no longer answers heartbeats.
    const roundOf = (id: ReplicaId): number => leadership.progressOf(id)?.round ?? 0;
    const isBusy = (id: ReplicaId): boolean => leadership.isBusy(id);
    const byMark = candidates.toSorted(
      (one, other) =>
        markOf(other) - markOf(one) ||
        roundOf(other) - roundOf(one) ||
        memberHealth.latencyMs(one) - memberHealth.latencyMs(other),
    );
    const transferTarget = to ?? byMark.find((id) => !isBusy(id)) ?? byMark[0];
    if (transferTarget === undefined) return refusal('not-caught-up', 'no other voter has caught up');
    if (!voters.some(({ id }) => id === transferTarget)) {
      return refusal('unknown-id', `${replicaText(transferTarget)} is not a voter of this cluster`);
    }
    if (!candidates.includes(transferTarget)) {
      return refusal('not-caught-up', `${replicaText(transferTarget)} is not connected or has not caught up`);
    }
    if (!leadership.mayTransfer || isBusy(transferTarget)) return undefined;
    this.#options.turn.step({ kind: 'transfer', to: transferTarget });
    return { leadership, target: transferTarget, sinceMs: this.#options.clock.nowMs() };
  }

  /** True if the attempt has timed out while its target was busy. It is then repeated. */
  #foundTargetBusy({ leadership, target, sinceMs }: TransferAttempt): boolean {
    if (this.#core.leadership !== leadership || leadership.transferTarget !== undefined) return false;
    return (leadership.progressOf(target)?.busyAtMs ?? Number.NEGATIVE_INFINITY) >= sinceMs;
  }

  #reviewTransfer(begun: Leader, to: ReplicaId | undefined): AdminAnswer | undefined {
    const { leadership, leader } = this.#core;
    if (leadership === begun) {
      if (begun.transferTarget !== undefined) return undefined;
      return refusal('not-done', `the target did not become the leader within ${TRANSFER_MS_MAX} ms`);
    }
    if (leader === undefined) return undefined;
    if (to !== undefined && leader !== to)
      return refusal('not-done', `${replicaText(leader)} became the leader instead`);
    return finished(`${replicaText(leader)} leads`);
  }

  // --- Bootstrap --------------------------------------------------------------------------------

  #bootstrapRefusal({ cluster, replica, members }: BootstrapRequest): AdminRefusal | undefined {
    const { self } = this.#options;
    if (replica !== undefined && replica !== self) {
      return refusal('other-replica', `this is ${replicaText(self)}, not ${replicaText(replica)}`);
    }
    const own = this.#options.peerRegistry.cluster;
    if (own !== undefined && own !== cluster) {
      return refusal(
        'other-cluster',
        `this replica belongs to cluster ${own}, and cannot bootstrap another one`,
      );
    }
    if (own === undefined && !this.#options.peerRegistry.isEmpty) {
      return refusal('other-cluster', 'this replica is joining a cluster, and cannot bootstrap one');
    }
    if (members.length > 0 && !members.some(({ id }) => id === self)) {
      return refusal('other-replica', `the members must include this replica, ${replicaText(self)}`);
    }
    return undefined;
  }
}

const TIMED_OUT =
  'timed out waiting for a quorum; the change may or may not take effect, and it is safe to retry';
const LEADER_CHANGED =
  'the leader changed; the change may or may not take effect, and it is safe to retry on the new leader';

function refusal(code: AdminRefusal['code'], reason: string): AdminRefusal {
  return { kind: 'refused', code, reason };
}

function finished(text: string, already = false): AdminDone {
  return { kind: 'done', already, text };
}

function successText({ kind, id }: Change): string {
  const name = replicaText(id);
  if (kind === 'remove') return `${name} is removed`;
  if (kind === 'move') return `${name} has its new addresses`;
  return kind === 'promote' ? `${name} is a voter` : `${name} is a learner`;
}
