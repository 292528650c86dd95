/**
 * Mutants of the driver, the state machine and replica identity. Commands must be executed exactly once, in
 * order, and with the same result on every replica.
 */
import type { Mutant } from './mutant.ts';

const APPLIED_LOG = 'src/replica/apply/applied-log.ts';
const DEPARTURE = 'src/replica/health/drain.ts';
const INTAKE = 'src/replica/proposals/forwarded-writes.ts';
const PROPOSER = 'src/replica/proposals/proposer.ts';
const READ_QUEUE = 'src/replica/reads/pending-reads.ts';
const REQUESTS = 'src/replica/bundles/pending-writes.ts';

export const DRIVER_MUTANTS: readonly Mutant[] = [
  {
    name: 'batch with a lower tag applied',
    file: APPLIED_LOG,
    replace: 'if (order < 0 || number !== (order === 0 ? this.batchNumber + 1 : 1)) return false;',
    by: 'if (order >= 0 && number !== (order === 0 ? this.batchNumber + 1 : 1)) return false;',
    why: 'a request that was reported as not executed, or was resubmitted, is executed after all',
  },
  {
    // This requires three leaders in a row, each cut off after its first slots, and two quorums that
    // intersect in one particular replica of the three.
    name: 'batch applied although the one before it is lost',
    file: APPLIED_LOG,
    replace: 'if (order < 0 || number !== (order === 0 ? this.batchNumber + 1 : 1)) return false;',
    by: 'if (order < 0) return false;',
    why: 'requests of one connection are reordered, because the lost ones are resubmitted later',
    seenBy: {
      file: 'src/replica/apply/applier.test.ts',
      name: 'a batch after a lost one is void, and so is a leadership without its first batch (BatchesInOrder)',
    },
  },
  {
    name: 'forwarded bundle accepted twice',
    file: INTAKE,
    replace: 'if (first !== expected || this.#bytes',
    by: 'if (first > expected || this.#bytes',
    why: 'a resent bundle is executed twice',
  },
  {
    name: 'forwarded bundles accepted out of order',
    file: INTAKE,
    replace: 'if (first !== expected || this.#bytes',
    by: 'if (first < expected || this.#bytes',
    why: 'requests of one connection are reordered or lost',
  },
  {
    // One leader must be elected twice in a row while a second copy of a segment is still in flight to it:
    // about one run in a thousand.
    name: 'bundle of another ballot accepted',
    file: INTAKE,
    replace: 'if (!sameBallot(forward.ballot, this.#ballot)) return;',
    by: '',
    why: 'a bundle sent to an earlier leader is executed in addition to its resubmission',
    seenBy: {
      file: 'src/replica/proposals/forwarded-writes.test.ts',
      name: 'what was sent to another leadership is not taken, and what waited for an earlier one is gone',
    },
  },
  {
    name: 'resubmission before the first batch of the new leadership',
    file: PROPOSER,
    replace: 'if (!mayWrite || !sameBallot(this.#applier.epoch, leadership.ballot)) return;',
    by: 'if (!mayWrite) return;\n    if (!sameBallot(this.#applier.epoch, leadership.ballot)) this.#pendingWrites.resubmit();',
    why: 'a proposal of an earlier leader may still be chosen, so the request is executed twice',
  },
  {
    name: 'unanswered requests called not done',
    file: REQUESTS,
    replace: "pending.timeOut(new Failure('unknown', NO_QUORUM));",
    by: "pending.timeOut(new Failure('notDone', NO_QUORUM));",
    why: 'a request is reported as not executed, and is then executed',
  },
  {
    name: 'submitted requests refused at the end of a process',
    file: REQUESTS,
    replace: "this.refuseUnsubmitted('this replica is shutting down');",
    by: "this.#submitted = 0;\n    this.refuseUnsubmitted('this replica is shutting down');",
    why: 'a request is reported as not executed, and is then executed after its replica has exited',
  },
  {
    // The only effect is that clients wait for an election.
    name: 'leadership not transferred before a stop',
    file: DEPARTURE,
    replace:
      'if (!this.#isTransferInFlight && this.#transfers < DRAIN_TRANSFERS_MAX) this.#transferLeadership();',
    by: '',
    why: 'a leader that stops leaves the cluster without one for a while',
    seenBy: {
      file: 'src/replica/health/drain.test.ts',
      name: 'a leader waits until another one is known to lead',
    },
  },
  {
    // The random workload has no blocking commands.
    name: 'blocking pop abandoned when the quorum is lost',
    file: REQUESTS,
    replace: 'if (sink === undefined || sink.awaitsOutcome?.(token) === true) continue;',
    by: 'if (sink === undefined) continue;',
    why: 'a worker gets an error, and its job is then popped for nobody',
    seenBy: {
      file: 'simulation/cluster/blocked-clients.test.ts',
      name: 'pops that are in flight when the quorum is lost get their elements when it returns',
    },
  },
  {
    name: 'submitted requests refused',
    file: REQUESTS,
    replace: 'const refused = this.#queue.splice(this.#submitted);',
    by: 'const refused = this.#queue.splice(0);\n    this.#submitted = 0;',
    why: 'a request is reported as not executed, and is then executed',
  },
  {
    name: 'expiry by the local clock',
    file: 'src/replica/apply/batch-executor.ts',
    replace: 'context.nowMs = log.stampMs;',
    by: 'context.nowMs = Date.now();',
    why: 'replicas that compute expiry times from their own clocks diverge',
  },
  {
    name: 'state machine that draws random numbers',
    file: 'src/kv/database/active-expiry.ts',
    replace: 'if ((records.firstDueMs as number) > stampMs) break;',
    by: 'if ((records.firstDueMs as number) > stampMs || Math.random() < 0.1) break;',
    why: 'the same entry must have the same effect everywhere',
  },
  {
    name: 'expiry by deletion alone',
    file: 'src/kv/state/cluster-state.ts',
    replace: 'return this.rules.hidesExpiredKeys ? this.timeMs : 0;',
    by: 'return 0;',
    why: 'when many keys expire together, locks stay held and values stay readable long after expiry',
  },
  {
    name: 'expiry held up by clocks that are set back',
    file: 'src/replica/time/time-keeper.ts',
    replace: 'return Math.max(this.#applier.stampMs, Math.floor(this.#time.at(nowMs)));',
    by: 'return Math.max(this.#applier.stampMs, this.#majorityClockMs(leadership, nowMs));',
    why: 'when all clocks are set back, keys do not expire until the clocks have caught up',
  },
  {
    name: 'expiry outside the log',
    file: 'src/replica/client-service.ts',
    replace: 'const context = { nowMs: timeKeeper.nowMs',
    by: 'store.expiry.expireDue(Math.floor(this.#options.clock.clockMs()), 1_000);\n    const context = { nowMs: timeKeeper.nowMs',
    why: 'a replica whose clock runs ahead deletes keys that the others still have',
  },
  {
    name: 'quota does not look into transactions',
    file: 'src/kv/execution/admission.ts',
    replace: 'growsData(knownCommand(code), args, rules, this.#units.refusesMoves)',
    by: 'knownCommand(code).grows',
    why: 'a transaction grows the data beyond the quota instead of being refused',
  },
  {
    name: 'budget of scripts follows the leader alone',
    file: 'src/replica/members/memory-agreement.ts',
    replace: 'this.#figures.get(id)?.[figure] ??',
    by: 'this.#figures.get(self)?.[figure] ??',
    why: 'a script that fits the leader exhausts the memory of a smaller member',
  },
  {
    name: 'quota never agreed on',
    file: 'src/replica/proposals/space-limit-proposer.ts',
    replace: 'isDue(): boolean {',
    by: 'isDue(): boolean {\n    return false;',
    why: 'without an agreed quota replicas refuse different writes, or none',
  },
  {
    name: 'WATCH not compared at apply',
    file: 'src/kv/commands/internal/exec.ts',
    replace: 'if (!watchesHold(store, transaction)) return null;',
    by: '',
    why: 'a transaction overwrites a key that has changed since WATCH',
  },
  {
    name: 'deletion since WATCH not seen',
    file: 'src/kv/commands/internal/exec.ts',
    replace: 'if (record !== undefined) continue;',
    by: 'continue;',
    why: 'a key that was absent at WATCH, and was then created and deleted, must count as changed',
  },
  {
    name: 'read before its index is applied',
    file: READ_QUEUE,
    replace: 'if (batch.index > applied) {',
    by: 'if (batch.index > applied + 1_000_000) {',
    why: 'a follower returns a state that lacks acknowledged writes',
  },
  {
    name: 'slots served as chosen that are not',
    file: 'src/replica/peer-router.ts',
    replace: 'catchUpServer.serve(peer, from, this.#loop.chosenDurable);',
    by: 'catchUpServer.serve(peer, from, this.#options.core.durableThrough);',
    why: 'a lagging replica learns a value that may never be chosen',
  },
  {
    name: 'wiped disk keeps its id',
    file: 'simulation/machine/machine.ts',
    replace: 'generateReplicaId: () => random.integer(1, REPLICA_ID_MAX),',
    by: 'generateReplicaId: () => ((this as unknown as { kept?: number }).kept ??= random.integer(1, REPLICA_ID_MAX)),',
    why: 'a replica votes after it has forgotten its votes',
  },
];
