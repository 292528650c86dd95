/** Mutants of shards. */
import type { Mutant } from './mutant.ts';

const STEPS = 'src/replication/sharding/shard-steps.ts';
const COMMON_PLAN = 'src/replication/plan/handover-steps.ts';
const PLAN = 'src/replication/plan/next-split-step.ts';
const FINISHING = 'src/replication/plan/finishing.ts';
const JOIN_PLAN = 'lib/shard-status/join-plan.ts';
const GUARD = 'src/sharding/displacement-guard.ts';
const SEARCH = 'src/sharding/owner-search.ts';
const STEP_APPLIER = 'src/replica/apply/step-applier.ts';
const STORE = 'src/replica/apply/shard-store.ts';
const REACH = 'src/kv/execution/request-slot.ts';
const EXECUTOR = 'src/kv/execution/executor.ts';

const SPLITS: readonly Mutant[] = [
  {
    name: 'give without its condition',
    file: STEPS,
    replace: "refuseHandover(state, 'open', number)",
    by: "(state.handover?.phase === 'aborted' ? undefined : refuseHandover(state, 'open', number))",
    why: 'a late give hands the range to a target that is discarded',
  },
  {
    name: 'take without give',
    file: STEPS,
    replace: "refuseHandover(state, 'given', number, cluster)",
    by: "(state.handover?.phase === 'aborted' ? undefined : refuseHandover(state, 'given', number, cluster))",
    why: 'both groups serve the range after an abort',
  },
  {
    name: 'take before give is replayed',
    file: STEPS,
    replace: "refuseHandover(state, 'given', number, cluster)",
    by: "(state.handover?.phase === 'open' ? undefined : refuseHandover(state, 'given', number, cluster))",
    why: 'the last writes of the source are lost',
  },
  {
    name: 'take ignores its target',
    file: STEPS,
    replace: "refuseHandover(state, 'given', number, cluster)",
    by: "refuseHandover(state, 'given', number)",
    why: 'two targets take the same range',
  },
  {
    name: 'take after decline',
    file: STEPS,
    replace: 'if (number <= declined)',
    by: 'if (false)',
    why: 'the source reclaims a range that the target serves',
  },
  {
    name: 'take forgets sessions',
    file: STEP_APPLIER,
    replace: 'clearOtherDatabases(store);',
    by: 'clearOtherDatabases(store); for (const { id } of store.state.sessions.image()) store.state.sessions.end(id);',
    why: 'a client cannot learn the outcome of its last write',
  },
  {
    name: 'decline after take',
    file: STEP_APPLIER,
    replace: 'const { version, stampMs } = log;',
    by: "const { version, stampMs } = log;\nif (step.step === 'decline' && step.number === before.taken?.number && step.number === before.handover.number) this.state = { ...before, declined: step.number, taken: null, target: { ...before.handover.split, number: step.number } };",
    why: 'the source reclaims a range that the target serves',
  },
  {
    name: 'abort after give',
    file: STEPS,
    replace: "    case 'abort':\n",
    by: "    case 'abort':\nif (refuseUnlessGiven(state, step) === undefined) return undefined;\n",
    why: 'the groups disagree about the outcome of a split',
  },
  {
    name: 'reclaim by timeout',
    file: PLAN,
    replace: 'return closingStep(',
    by: "const { number, to } = handover;\nif (target.cluster === to && target.taken === null && source.timeMs - handover.openedAtMs > 50) return { step: 'reclaim', number, to, reason: '' };\nreturn closingStep(",
    why: 'a slow target may still take the range',
  },
  {
    name: 'reclaim ignores its target',
    file: COMMON_PLAN,
    replace: 'cluster !== to',
    by: 'false',
    why: 'the decline of one target undoes the split to another',
  },
  {
    name: 'no reclaim',
    file: COMMON_PLAN,
    replace: 'declined >= number',
    by: 'false',
    why: 'no group serves the range after a decline',
  },
  {
    name: 'source waits for a replicator',
    file: FINISHING,
    replace: 'move?.cluster === own.cluster',
    by: "move?.cluster === own.cluster && move.at === 'target'",
    why: 'a split whose replicator has died is never closed',
  },
  {
    name: 'target waits for a replicator',
    file: FINISHING,
    replace: 'move?.cluster === own.cluster',
    by: "move?.cluster === own.cluster && move.at === 'source'",
    why: 'no group serves the range after the replicator has died',
  },
  {
    name: 'drop before take',
    file: STEP_APPLIER,
    replace: 'afterShardStep(before, step, log);',
    by: "(step.step === 'give' ? [step, { step: 'drop' }] : [step]).reduce((state, each) => afterShardStep(state, each, log), before);",
    why: 'the source deletes keys that the target may never serve',
  },
  {
    name: 'steps ignore their number',
    file: 'src/replication/steps.ts',
    replace: 'if (handover?.number !== number)',
    by: 'if (handover === null)',
    why: 'a late step decides the next split',
  },
  {
    name: 'target is reused',
    file: PLAN,
    replace: 'target.number === source.handover?.number',
    by: 'true',
    why: 'the range is given to a target that is being discarded',
  },
  {
    name: 'discard by timeout',
    file: PLAN,
    replace: 'export function mayDiscard(source: ReplicationStatus, target: ReplicationStatus): boolean {',
    by: "export function mayDiscard(source: ReplicationStatus, target: ReplicationStatus): boolean {\nif (source.handover?.phase === 'open' && source.timeMs - source.handover.openedAtMs > 50) return true;",
    why: 'a late give names a target that no longer exists',
  },
  {
    name: 'discard on decline',
    file: PLAN,
    replace: 'export function mayDiscard(source: ReplicationStatus, target: ReplicationStatus): boolean {',
    by: 'export function mayDiscard(source: ReplicationStatus, target: ReplicationStatus): boolean {\nif (target.declined > 0 && !target.ownership.needsJoin) return true;',
    why: 'the source never learns that it may reclaim the range',
  },
  {
    name: 'follow skips entries',
    file: 'src/replication/runs.ts',
    replace: '(first > next ?',
    by: '(first > next + 1 ?',
    why: 'the target lacks a write',
  },
  {
    name: 'follow after take',
    file: 'src/replication/transitions.ts',
    replace: "role: 'primary', following: null,",
    by: "role: 'primary',",
    why: 'a late run changes the store of a shard',
  },
  {
    name: 'give ignores the clocks',
    file: 'src/replication/plan/readiness.ts',
    replace: 'return peer.status.timeMs - primary.timeMs + doubtMs > CLOCK_DIFFERENCE_MS_MAX;',
    by: 'return false;',
    why: 'a target whose clock is ahead ends locks early',
  },
];

const REQUESTS: readonly Mutant[] = [
  {
    name: 'write checked only at the port',
    file: EXECUTOR,
    replace: 'if (store.state.shard !== undefined) {',
    by: "if (store.state.shard !== undefined && !(store.state.shard.isSplitPending && command.name === 'RPUSH')) {",
    why: 'a write that follows give in the log is acknowledged and lost',
  },
  {
    name: 'read checked only at the port',
    file: EXECUTOR,
    replace: 'if (store.state.shard !== undefined) {',
    by: "if (store.state.shard !== undefined && !(store.state.shard.isSplitPending && command.name === 'LRANGE')) {",
    why: 'a read at the source misses the writes of the target',
  },
  {
    name: 'read without a position',
    file: 'src/replica/client-service.ts',
    replace: 'const { admission, flow, pendingReads, waitingReads, turn } = this.#options;',
    by: 'const { admission, flow, pendingReads, waitingReads, turn } = this.#options;\nif (this.#options.applier.isPrimary && args.length > 0) return sink.settle(token, this.readStale(code, args));',
    why: 'a replica that has not applied give yet returns outdated data',
  },
  {
    name: 'flush while given',
    file: REACH,
    replace: 'this.#coversAllSlots = true',
    by: "this.#coversAllSlots ||= !name.startsWith('FLUSH')",
    why: 'the source deletes keys that it has given away',
  },
  {
    name: 'scan while given',
    file: REACH,
    replace: 'this.#coversAllSlots = true',
    by: "this.#coversAllSlots ||= name !== 'SCAN'",
    why: 'a shard lists keys that another one may have deleted',
  },
  {
    name: 'scan lists foreign keys',
    file: 'src/kv/commands/generic/scan.ts',
    replace: 'if (isForeign(key)) continue;',
    by: '',
    why: 'two shards list the same key',
  },
  {
    name: 'counts by hash slot miss deletions',
    file: 'src/kv/database/records.ts',
    replace: 'this.#slotCounts?.note(key, sequence, -1);',
    by: '',
    why: 'DBSIZE is too high during a sweep',
  },
  {
    name: 'script changes its hash slot',
    file: EXECUTOR,
    replace: 'this.#reach ??= new',
    by: 'this.#reach = new',
    why: 'a script works only until the next split',
  },
  {
    name: 'session keeps a redirection',
    file: 'src/kv/commands/internal/sessions.ts',
    replace: ' || isShardRefusal(reply)',
    by: '',
    why: 'a repeated request is never executed',
  },
  {
    name: 'give leaves clients blocked',
    file: STORE,
    replace: 'state.waits.end(wait, refusal);',
    by: ';',
    why: 'a client waits at a shard that gets no more pushes',
  },
  {
    name: 'sweep ends early',
    file: STORE,
    replace: 'return createSequence;',
    by: 'return 0;',
    why: 'keys of other shards become visible again',
  },
  {
    name: 'snapshot forgets the hash slots',
    file: 'src/replica/apply/applier.ts',
    replace: 'store.state.shard = saved && ownedSlotsOf(saved);',
    by: '',
    why: 'a restarted replica serves all hash slots',
  },
];

const RECOVERY: readonly Mutant[] = [
  {
    name: 'recovery only compares ranges',
    file: JOIN_PLAN,
    replace: 'targets.flatMap((target) => declineSteps(target, owners)),',
    by: '',
    why: 'a delayed take follows the join of a source that has forgotten its give',
  },
  {
    name: 'recovered target ignores a second target',
    file: JOIN_PLAN,
    replace: '(hasSource && !hasRival)',
    by: 'hasSource',
    why: 'both targets serve the range',
    // The split must complete between the reads for one join, which is very rare in simulations.
    seenBy: {
      file: 'lib/shard-status/join-plan.test.ts',
      name: 'a recovered target does not join while a second target may have taken the range since it was read',
    },
  },
  {
    name: 'steps ignore their cluster',
    file: 'src/replica/standby/replication-service.ts',
    replace: 'return named === cluster ?',
    by: 'return true ?',
    why: 'a step for another group, or for the group before a recovery, takes effect',
  },
  {
    name: 'recovered target is promoted before drop',
    file: JOIN_PLAN,
    replace: 'known.some((each) => isSameShard(each, group)) &&',
    by: '',
    why: 'the source reclaims a range that the target claims too',
  },
  {
    name: 'recovered shard serves at once',
    file: 'src/replication/seeds.ts',
    replace: 'needsJoin: true',
    by: 'needsJoin: false',
    why: 'it serves a range that it has forgotten giving away',
  },
  {
    name: 'reclaim reuses revisions',
    file: STEP_APPLIER,
    replace: 'raiseRevision(store, revisionAfterReclaim(store.state.revision));',
    by: '',
    why: 'the source repeats the fencing tokens of a target that has forgotten its take',
  },
  {
    name: 'take is earlier than give',
    file: STEPS,
    replace: "refuseEarly(stampMs, 'give', givenAt.stampMs)",
    by: 'undefined',
    why: 'a restore finds two owners of the range',
    // The target's leader advances to the time of `give`, so hardly any `take` is too early.
    seenBy: {
      file: 'src/replica/sharding/split.test.ts',
      name: 'take and drop wait for the log time of the preceding step',
    },
  },
  {
    name: 'drop is earlier than take',
    file: STEPS,
    replace: "refuseEarly(stampMs, 'take', taken.position.stampMs)",
    by: 'undefined',
    why: 'a restore finds no owner of the range',
  },
];

const SLIPS: readonly Mutant[] = [
  {
    name: 'forgotten shard serves before its first check',
    file: GUARD,
    replace: "this.#isChecked ? 'open' : 'checking'",
    by: "'open'",
    why: 'two shards acknowledge writes until the conflict is confirmed',
  },
  {
    name: 'forgotten shard serves until its fence is logged',
    file: GUARD,
    replace: "gate.set('suspended')",
    by: "gate.set('open')",
    why: 'a shard that cannot log a fence never stops',
  },
  {
    name: 'forgotten shard ignores a later split',
    file: SEARCH,
    replace: 'else followMap(heir, search, false);',
    by: 'else done(CONFIRMED);',
    why: 'the forgotten shard and the new one both serve the range',
  },
  {
    name: 'any shard of the same range vouches for a forgotten one',
    file: SEARCH,
    replace: ' && addressesText(listed) === addressesText(self)',
    by: '',
    why: 'the forgotten shard takes the entry of the new one for its own',
  },
  {
    name: 'drill counts although the real shard responds',
    file: SEARCH,
    replace: 'majority.length > 0 ? majority : withoutLeftovers(sightings);',
    by: 'sightings.slice(0, 1);',
    why: 'a restore drill stops a healthy shard',
  },
  {
    name: 'drill at one address fences',
    file: SEARCH,
    replace: 'majority.length > 0 && originOf',
    by: 'originOf',
    why: 'a healthy shard stays fenced after the real shard has returned',
  },
  {
    name: 'fence ignores its number',
    file: STEPS,
    replace: 'number === fences + 1 ?',
    by: 'true ?',
    why: 'a late fence undoes the reinstatement',
  },
  {
    name: 'fenced shard joins without a decision',
    file: JOIN_PLAN,
    replace: 'fenced !== undefined && !reinstates',
    by: 'false',
    why: 'the writes that another shard has acknowledged are deleted',
  },
];

const GATEWAYS: readonly Mutant[] = [
  {
    name: 'gateway leaves a shard with open requests',
    file: 'gateway/core/sharding/router.ts',
    replace: '!isNext || !this.#changeShard',
    by: '!this.#changeShard',
    why: 'another shard gets requests that may already have run',
  },
  {
    name: "redirection advances a gateway's session",
    file: 'src/kv/execution/session-request.ts',
    replace: 'isRerouted(reply) || ',
    by: '',
    why: 'later requests of the connection overtake the redirected one',
  },
];

export const SHARD_MUTANTS: readonly Mutant[] = [
  ...SPLITS,
  ...REQUESTS,
  ...RECOVERY,
  ...SLIPS,
  ...GATEWAYS,
].map((mutant) => ({
  ...mutant,
  name: `shards: ${mutant.name}`,
  subject: 'shards',
}));
