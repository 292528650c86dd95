/** Mutants of standby clusters. */
import type { Mutant } from './mutant.ts';

const STEPS = 'src/replication/steps.ts';
const TRANSITIONS = 'src/replication/transitions.ts';
const RUNS = 'src/replication/runs.ts';
const COMMON_PLAN = 'src/replication/plan/handover-steps.ts';
const PLAN = 'src/replication/plan/next-step.ts';
const STEP_APPLIER = 'src/replica/apply/step-applier.ts';
const EXECUTOR = 'src/replica/apply/batch-executor.ts';
const RESUME = 'src/replica/apply/resume-store.ts';
const CLIENTS = 'src/replica/client-service.ts';

const HANDOVER: readonly Mutant[] = [
  {
    name: 'give without its condition',
    file: STEPS,
    replace: "refuseHandover(state, 'open', step.number, step.to)",
    by: 'undefined',
    why: 'a late give freezes a store that nobody will take',
  },
  {
    name: 'take without give',
    file: STEPS,
    replace: "refuseHandover(state, 'given', number, cluster)",
    by: "(state.handover?.phase === 'aborted' ? undefined : refuseHandover(state, 'given', number, cluster))",
    why: 'both clusters serve after an abort',
  },
  {
    name: 'take before give is replayed',
    file: STEPS,
    replace: "refuseHandover(state, 'given', number, cluster)",
    by: "refuseHandover(state, state.handover?.phase === 'open' ? 'open' : 'given', number, cluster)",
    why: 'the last writes of the primary are lost',
  },
  {
    name: 'take ignores its target',
    file: STEPS,
    replace: "refuseHandover(state, 'given', number, cluster)",
    by: "refuseHandover(state, 'given', number)",
    why: 'two standbys take the same handover',
  },
  {
    name: 'take after decline',
    file: STEPS,
    replace: 'if (number <= declined)',
    by: 'if (false)',
    why: 'the primary reclaims a store that the standby serves',
  },
  {
    name: 'take forgets sessions',
    file: RESUME,
    replace: 'state.uploads.dropAll();',
    by: 'state.uploads.dropAll(); for (const { id } of state.sessions.image()) state.sessions.end(id);',
    why: 'a client cannot learn the outcome of its last write',
  },
  {
    name: 'decline after take',
    file: STEP_APPLIER,
    replace: "const before = this.#stateOf(log, step.cluster);\n    if (step.step === 'follow')",
    by: "const before = this.#stateOf(log, step.cluster);\n    if (step.step === 'decline' && step.number === before.taken?.number) this.state = { ...before, declined: step.number, taken: null };\n    if (step.step === 'follow')",
    why: 'the primary reclaims a store that the standby serves',
  },
  {
    name: 'abort after give',
    file: STEPS,
    replace: "refuseRole(state, 'primary') ?? refuseHandover(state, 'open', step.number);",
    by: "refuseHandover(state, state.role === 'giving' ? 'given' : 'open', step.number) ?? refuseRole(state, 'primary', 'giving');",
    why: 'the clusters disagree about the outcome of a handover',
  },
  {
    name: 'reclaim by timeout',
    file: PLAN,
    replace: "if (handover.phase === 'given' && peer !== undefined)",
    by: "if (handover.phase === 'given' && own.timeMs - handover.openedAtMs > 100) return { step: 'reclaim', number: handover.number, to: handover.to, reason: '' };\nif (handover.phase === 'given' && peer !== undefined)",
    why: 'a slow standby may still take the store',
  },
  {
    name: 'reclaim ignores its target',
    file: COMMON_PLAN,
    replace: 'cluster !== to',
    by: 'false',
    why: 'the decline of one standby undoes the handover to another',
  },
  {
    name: 'no reclaim',
    file: COMMON_PLAN,
    replace: 'if (declined >= number && (taken?.number ?? 0) < number)',
    by: 'if (false)',
    why: 'no cluster serves after a decline',
  },
  {
    name: 'drop before take',
    file: COMMON_PLAN,
    replace: "if (taken?.number === number) return { step: 'drop', number, to, receipt: taken.receipt };",
    by: "if (taken !== null) return { step: 'drop', number, to, receipt: taken.receipt.split('-').with(2, String(number)).join('-') };",
    why: 'each cluster follows the other',
  },
  {
    name: 'steps ignore their number',
    file: STEPS,
    replace: 'if (handover?.number !== number)',
    by: 'if (handover === null)',
    why: 'a late step decides the next handover',
  },
  {
    name: 'steps ignore their cluster',
    file: 'src/replica/standby/replication-service.ts',
    replace: 'return named === cluster ?',
    by: 'return true ?',
    why: 'a standby takes a handover that goes to another',
  },
  {
    name: 'write refused only at admission',
    file: EXECUTOR,
    replace: 'if (log.refusal !== undefined || batch.code === INTERNAL.replicate) {',
    by: "if (batch.code === INTERNAL.replicate || (log.refusal !== undefined && (log.refusal.role !== 'giving' || runsInEveryRole(batch.code)))) {",
    why: 'a write that follows give in the log is acknowledged and lost',
  },
  {
    name: 'read refused only at admission',
    file: CLIENTS,
    replace: 'const { admission, flow, pendingReads, waitingReads, turn } = this.#options;',
    by: "const { admission, flow, pendingReads, waitingReads, turn } = this.#options;\nconst { notPrimary } = this.#options.applier;\nif (notPrimary !== undefined && args.length > 0) return sink.settle(token, notPrimary);\nObject.defineProperty(pendingReads, 'refusal', { get() {}, set() {} });",
    why: 'a lagging replica of the former primary misses the writes of the new one',
    // Only about one seed in a thousand detects it.
    seenBy: {
      file: 'simulation/cluster/late-reads.test.ts',
      name: 'a read that is admitted before give and runs after it is refused',
    },
  },
  {
    name: 'read without a position',
    file: CLIENTS,
    replace: 'const { admission, flow, pendingReads, waitingReads, turn } = this.#options;',
    by: 'const { admission, flow, pendingReads, waitingReads, turn } = this.#options;\nif (this.#options.applier.isPrimary && args.length > 0) return sink.settle(token, this.readStale(code, args));',
    why: 'a replica that has not applied give yet returns outdated data',
  },
  {
    name: 'refused write takes effect',
    file: EXECUTOR,
    replace: 'if (log.refusal !== undefined && (sessionTag',
    by: "if (log.roleStep?.step === 'give' && commandByCode(code)?.access === 'write' && !runsInEveryRole(code)) this.store.executor.begin(code, args, this.#context);\nif (log.refusal !== undefined && (sessionTag",
    why: 'a client repeats a write that was executed in the batch of give',
  },
];

const REPLAY: readonly Mutant[] = [
  {
    name: 'follow skips entries',
    file: RUNS,
    replace: '(first > next ?',
    by: '(first > next + 1 ?',
    why: 'the standby lacks a write',
  },
  {
    name: 'follow after take',
    file: TRANSITIONS,
    replace: "role: 'primary', following: null,",
    by: "role: 'primary',",
    why: 'a late run changes the store of a primary',
  },
  {
    name: 'follow ignores its primary',
    file: RUNS,
    replace: 'if (following.primary !== primary)',
    by: 'if (false)',
    why: 'the standby replays the log of another cluster',
  },
  {
    name: 'replay uses its own random numbers',
    file: EXECUTOR,
    replace: 'deterministicRandom(slot, index);',
    by: 'deterministicRandom(this.#slot, index);',
    why: 'SPOP removes different members',
  },
  {
    name: 'replay skips expiry',
    file: EXECUTOR,
    replace: 'if (batch.header.expire)',
    by: 'if (batch.header.expire && log.isOwn)',
    why: 'the standby keeps keys that the primary has deleted',
  },
  {
    name: "replay ignores the primary's upgrade",
    file: EXECUTOR,
    replace: 'if (isServing) this.store.state.agreedVersion',
    by: 'if (isServing && log.isOwn) this.store.state.agreedVersion',
    why: 'the standby applies entries by the rules of an older version',
  },
  {
    name: 'own batches touch the store',
    file: EXECUTOR,
    replace: 'const isServing = log.refusal === undefined;',
    by: 'const isServing = log.isOwn || log.refusal === undefined;',
    why: 'the digests of the two clusters differ',
  },
  {
    name: 'snapshot restores its own time',
    file: 'src/replica/apply/applier.ts',
    replace: 'saved?.data.timeMs ?? state.stampMs',
    by: 'state.stampMs',
    why: 'a restarted replica of a standby differs from its peers',
  },
  {
    name: 'reversal omits the cleanup',
    file: STEP_APPLIER,
    replace: 'forgetProcesses(store);\n    if (step.step',
    by: "if (step.step !== 'drop') forgetProcesses(store);\n    if (step.step",
    why: 'the former primary keeps waits and uploads that its successor has removed',
  },
  {
    name: 'reversal loses the batch number',
    file: TRANSITIONS,
    replace: '      primary: cluster,\n      position,',
    by: '      primary: cluster,\n      position: { ...position, batchNumber: 0 },',
    why: 'the former primary ignores the batches of its successor',
  },
  {
    name: 'replay continues after drop',
    file: STEP_APPLIER,
    replace: "if (log.refusal?.role === 'standby') return undefined;",
    by: '',
    why: 'a second standby confuses the slots of two primaries',
  },
];

const CLOCKS_AND_PROMOTION: readonly Mutant[] = [
  {
    name: 'take lets log time go back',
    file: STEP_APPLIER,
    replace: 'log.stampMs = Math.max(log.stampMs, frozenAtMs, primaryTimeMs(before, step, log.version));',
    by: '',
    why: 'a write runs at an earlier time than its predecessor',
  },
  {
    name: 'give ignores the clocks',
    file: 'src/replication/plan/readiness.ts',
    replace: 'return peer.status.timeMs - primary.timeMs + doubtMs > CLOCK_DIFFERENCE_MS_MAX;',
    by: 'return false;',
    why: 'a primary whose clock is ahead ends locks early',
  },
  {
    name: 'lag compares log times',
    file: 'src/replication/lag.ts',
    replace: 'currentAt?.logTimeMs ?? following.completeThroughMs',
    by: 'following.completeThroughMs',
    why: 'a standby that receives nothing reports no lag after the clocks of the primary were ahead',
  },
  {
    name: 'promotion reuses revisions',
    file: RESUME,
    replace: 'revisionAfter(state.revision, nowMs)',
    by: 'state.revision',
    why: 'two holders of a lock get the same fencing token',
  },
  {
    name: 'promotion reports its own time',
    file: TRANSITIONS,
    replace: 'completeThroughMsOf(state, copy)',
    by: 'end.position.stampMs',
    why: 'writes before the reported time are lost',
  },
  {
    name: 'restart holds no writes',
    file: 'src/replica/standby/restart-guard.ts',
    replace: 'return !this.#hasResumed && this.awaited.length > 0;',
    by: 'return false;',
    why: 'an old primary acknowledges writes until it is fenced',
  },
  {
    name: 'restart waits only for a time',
    file: 'src/replica/standby/restart-guard.ts',
    replace: 'this.#isOverdue = true;',
    by: 'this.#hasResumed = true;',
    why: 'an old primary that cannot reach its promoted standby acknowledges writes',
    // A simulated replicator fences the old primary while it still holds writes.
    seenBy: {
      file: 'src/replica/standby/restart-guard.test.ts',
      name: 'a restarted primary holds writes, and then refuses them until it has news, however late',
    },
  },
  {
    name: 'restart misses a standby at the end of the log',
    file: 'src/replica/writes/held-writes.ts',
    replace: 'pendingWrites.refuseUnsubmitted(NO_LEADER);',
    by: '',
    why: 'an old primary acknowledges the writes that arrived before it had applied its last slots',
    seenBy: {
      file: 'src/replica/writes/held-writes.test.ts',
      name: 'a write that was queued before the standby was known is refused',
    },
  },
  {
    name: 'old primary is not fenced',
    file: PLAN,
    replace: 'return fencingStep(own, peer);',
    by: 'return undefined;',
    why: 'two clusters keep serving after a forced promotion',
  },
];

export const STANDBY_MUTANTS: readonly Mutant[] = [...HANDOVER, ...REPLAY, ...CLOCKS_AND_PROMOTION].map(
  (mutant) => ({ ...mutant, name: `standby: ${mutant.name}`, subject: 'standby' }),
);
