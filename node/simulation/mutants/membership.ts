/** Mutants of membership changes, leases and replica identity. */
import type { Mutant } from './mutant.ts';

const ACCEPTOR = 'src/paxos/acceptor.ts';
const CANDIDATE = 'src/paxos/candidate.ts';
const CONFIGURATION = 'src/paxos/configuration.ts';
const LEADER = 'src/paxos/leader.ts';
const LEASE = 'src/paxos/lease.ts';
const LEADER_STICKINESS = 'src/paxos/leader-stickiness.ts';
const MEMBERSHIP = 'src/replica/members/membership.ts';
const PEER_MEMORY = 'src/paxos/rollback-detector.ts';
const REPLICA = 'src/replica/replica.ts';
const CONFIGURATION_HISTORY = 'src/paxos/configuration-history.ts';

export const MEMBERSHIP_MUTANTS: readonly Mutant[] = [
  {
    name: 'alpha ignored',
    file: CONFIGURATION_HISTORY,
    replace: 'const from = slot + this.alpha;',
    by: 'const from = slot + 1;',
    why: 'slots already in flight get a different quorum from the one they were proposed to',
  },
  {
    name: 'phase 1 in one configuration only',
    file: CONFIGURATION_HISTORY,
    replace: 'this.#configurations.slice(first).every((active)',
    by: 'this.#configurations.slice(first, first + 1).every((active)',
    why: 'a new leader does not learn of values that the next configuration has chosen',
  },
  {
    // The leader must fail during a membership change that the next candidate has not learned of.
    name: 'phase 1 not extended to a configuration that it finds',
    file: CANDIDATE,
    replace: 'return configurations.withValues(chosen, recoveredValues(preparing, chosen));',
    by: 'return configurations;',
    why: 'a new leader does not learn of values that a newly discovered configuration has chosen',
    seenBy: {
      file: 'simulation/scenario.test.ts',
      name: 'the scenario configuration found has its recorded outcome',
    },
  },
  {
    name: 'old members choose beyond their last slot',
    file: CONFIGURATION_HISTORY,
    replace: 'return next === undefined ? Number.POSITIVE_INFINITY : next.from - 1;',
    by: 'return next === undefined ? Number.POSITIVE_INFINITY : Number.POSITIVE_INFINITY;',
    why: 'removed members still count, and new ones do not',
  },
  {
    name: 'learner counts as voter',
    file: CONFIGURATION,
    replace: 'if (voter) marks.push(',
    by: 'marks.push(',
    why: 'a value is chosen by learners, which have no vote',
  },
  {
    name: 'removed replica may be added again',
    file: MEMBERSHIP,
    replace: 'const name = replicaText(id);\n  if (configuration.removed.includes(id)) {',
    by: 'const name = replicaText(id);\n  if (configuration.removed.length < 0) {',
    why: 'the old disk of a removed replica votes again',
  },
  {
    name: 'removal not remembered',
    file: MEMBERSHIP,
    replace: 'const removed = [...configuration.removed, id].slice(-REMOVED_MAX);',
    by: 'const removed = configuration.removed.slice(-REMOVED_MAX);',
    why: 'a removed replica does not learn that it was removed, and may come back',
  },
  {
    // The no-ops after a change fill the window at once, so the next change nearly always gets a slot to
    // which the first one already applies. The quorums then matter only if the leader is lost between the
    // two.
    name: 'two changes at a time',
    file: LEADER,
    replace: 'return this.#fillThrough > this.#acceptor.chosen;',
    by: 'return this.#fillThrough < 0;',
    why: 'the quorums of two changes may not intersect',
    seenBy: {
      file: 'src/paxos/membership.test.ts',
      name: 'one change at a time: the next one waits until the first needs its predecessor no more',
    },
  },
  {
    name: 'old members leave as soon as the new ones vote',
    file: ACCEPTOR,
    replace: 'return Math.max(0, this.#chosen - this.configurations.alpha);',
    by: 'return Math.max(0, this.#chosen - 1);',
    why: 'the new members may not yet know that their slots are chosen, so the old ones are needed',
  },
  {
    name: 'no-ops end where the new members begin to vote',
    file: LEADER,
    replace: 'this.#fillThrough = slot + 2 * alpha - 1;',
    by: 'this.#fillThrough = slot + alpha - 1;',
    why: 'the change is reported as complete while the old members are still needed',
  },
  {
    // A new leader must be elected and write within the drift of one lease, while the old leader reads.
    name: 'lease without a margin',
    file: LEASE,
    replace: 'this.#usableMs = durationMs * (1 - LEASE_DRIFT_SHARE);',
    by: 'this.#usableMs = durationMs;',
    why: 'a leader with a slow clock relies on its lease after it has expired at the acceptors',
    seenBy: {
      file: 'src/paxos/lease.test.ts',
      name: 'the lease counts from when the heartbeat was sent, and ends a fifth before its length',
    },
  },
  {
    // A new leader must be elected and write within the delay of one response, while the old leader reads.
    name: 'lease counted from its answer',
    file: LEASE,
    replace: 'if (sentAtMs > progress.leaseSentAtMs) progress.leaseSentAtMs = sentAtMs;',
    by: 'progress.leaseSentAtMs = Math.max(sentAtMs, progress.heardAtMs);',
    why: 'the acceptor counts from the heartbeat, which may be long before its response arrives',
    seenBy: {
      file: 'src/paxos/lease.test.ts',
      name: 'the lease counts from when the heartbeat was sent, and ends a fifth before its length',
    },
  },
  {
    // The candidate's preVote must have been granted a round trip before the lease, while the acceptors heard
    // no leader. That happens in hardly one of thousands of elections.
    name: 'lease granted and not kept',
    file: LEADER_STICKINESS,
    replace: 'return this.#lease.holds(nowMs) && !sameBallot(transferredFrom, promised);',
    by: 'return this.#lease.holds(nowMs) && nowMs < 0 && !sameBallot(transferredFrom, promised);',
    why: 'a candidate whose preVote was granted earlier is elected while the leader holds a lease',
    seenBy: {
      file: 'src/paxos/lease.test.ts',
      name: 'a replica that has granted a lease promises nothing until the lease is over',
    },
  },
  {
    name: 'lease forgotten by preVote and prepare',
    file: LEADER_STICKINESS,
    replace: 'return this.#lease.grant(leaseMs, nowMs);',
    by: 'this.#lease.grant(leaseMs, nowMs);\n    this.#lease.end();\n    return leaseMs > 0;',
    why: 'a leader serves reads under a lease that no acceptor honours',
  },
  {
    // The acceptor must restart and help to elect a new leader within one lease, while the old leader reads.
    name: 'restarted acceptor forgets its lease',
    file: LEADER_STICKINESS,
    replace: 'if (promised.round > 0) this.#lease.waitOnce(nowMs);',
    by: 'if (promised.round < 0) this.#lease.waitOnce(nowMs);',
    why: 'the acceptor helps to elect another leader during the lease of the old one',
    seenBy: {
      file: 'src/paxos/lease.test.ts',
      name: 'a replica that has just started waits one lease: what it granted it does not know',
    },
  },
  {
    // A quorum must be paused for longer than a lease, resume, and lose its leader before the next heartbeat.
    name: 'lease judged by the time of the last tick',
    file: REPLICA,
    replace: "if (this.#inbox.length > 0) this.step({ kind: 'time', nowMs: this.#options.clock.nowMs() });",
    by: '',
    why: 'a process that was paused since its last tick grants a lease that has already expired',
    seenBy: {
      file: 'simulation/cluster/standstill.test.ts',
      name: 'replicas that stood still for longer than a lease keep the one that they grant when they go on',
    },
  },
  {
    // A delayed message of an old leader must arrive when a new leader already holds a lease.
    name: 'lease ignored for the target of any leader',
    file: LEADER_STICKINESS,
    replace: '!sameBallot(transferredFrom, promised)',
    by: '!(transferredFrom.round > 0 || sameBallot(transferredFrom, promised))',
    why: 'the transfer target of an earlier leader breaks the lease of a later one',
    seenBy: {
      file: 'src/paxos/lease.test.ts',
      name: 'a lease does not bind against the transfer target of its own leader, but against that of an earlier one',
    },
  },
  {
    // The simulator uses this same code to decide which disk may be rolled back, so that the rollback is
    // certain to be detected.
    name: 'older copy of a disk not detected',
    file: PEER_MEMORY,
    replace: 'if (compareBallots(diskState.promised, known.promised) < 0) {',
    by: 'if (known.held >= 0) return undefined;\n  if (compareBallots(diskState.promised, known.promised) < 0) {',
    why: 'an acceptor that has forgotten its votes votes again',
    seenBy: {
      file: 'src/paxos/rollback-detector.test.ts',
      name: 'a disk that has lost a promise or a vote is detected as an older copy',
    },
  },
];
