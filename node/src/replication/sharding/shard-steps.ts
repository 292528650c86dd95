/**
 * The conditions of the steps in a sharded cluster (invariant OneOwner). `shard-transitions.ts` has the
 * effects. A split is a handover of some hash slots, during which the source remains a primary.
 *
 *     source:  split ──► give ──────────────────► drop ──► sweep      or: split ──► abort
 *     target:              └──► follow ──► take ───┴─────► sweep      or: give ──► decline ──► reclaim
 */
import { isInProgress, type ShardStep } from '../../../lib/admin-api/replication.ts';
import { withRanges } from '../../../lib/sharding/layout.ts';
import { containsSlot, type Ownership, rangeText, type ShardStart } from '../../../lib/sharding/ownership.ts';
import { decodeReceipt } from '../receipt.ts';
import type { ReplicationState } from '../state.ts';
import type { LoggedStep } from '../step-command.ts';
import {
  refuseHandover,
  refuseIfStopped,
  refuseNextHandover,
  refuseRole,
  refuseStep,
  type StepInputs,
  type StepOf,
} from '../steps.ts';

export interface ShardStepInputs extends StepInputs {
  /** The log time of the step. */
  readonly stampMs: number;
}

const NOT_SHARDED = 'this cluster is not sharded';
const NO_STANDBY = 'a sharded cluster has no standby, so it takes no part in a switchover or a promotion';
const NOT_JOINED =
  'this shard was restored or recovered, and has not joined the other shards: run paxosctl shards join';

const SHARD_STEPS: Readonly<Record<ShardStep['step'], true>> = {
  enable: true,
  disable: true,
  split: true,
  learn: true,
  join: true,
  sweep: true,
  fenceShard: true,
};

export function isShardStep(step: LoggedStep): step is StepOf<ShardStep['step']> {
  return step.step in SHARD_STEPS;
}

/** Returns why the step has no effect, or undefined if its condition holds. */
export function refuseShardStep(
  state: ReplicationState,
  step: LoggedStep,
  inputs: ShardStepInputs,
): string | undefined {
  switch (step.step) {
    case 'open':
    case 'promote':
    case 'fence':
      return NO_STANDBY;
    case 'fenceShard':
      return refuseUnlessServing(state, (ownership) => refuseFence(ownership, step));
    case 'abort':
    case 'decline':
      return refuseStep(state, step, inputs);
    case 'report':
      // `take` does not change the term, and nothing would clear a problem that is reported after it.
      return refuseRole(state, 'standby') ?? refuseStep(state, step, inputs);
    case 'enable':
      return refuseRole(state, 'primary') ?? refuseEnable(state);
    case 'disable':
      return refuseUnlessServing(state, (ownership) => refuseDisable(state, ownership));
    case 'split':
      return refuseUnlessServing(
        state,
        (ownership) => refuseNextHandover(state, step.number) ?? refuseSplit(ownership, step),
      );
    case 'give':
      return refuseUnlessServing(state, () => refuseGive(state, step));
    case 'take':
      return refuseRole(state, 'standby') ?? refuseTake(state, step, inputs);
    case 'drop':
      return refuseUnlessGiven(state, step) ?? refuseDrop(step, inputs);
    case 'reclaim':
      return refuseUnlessGiven(state, step);
    case 'sweep':
      return refuseUnlessServing(state, ({ isSweeping }) =>
        isSweeping ? undefined : 'this shard has no keys of other shards',
      );
    case 'learn':
      return refuseUnlessServing(state, (ownership) => refuseLearn(ownership, step));
    case 'join':
      return refuseJoin(state, step);
  }
}

function refuseUnlessServing(
  state: ReplicationState,
  refuse: (ownership: Ownership) => string | undefined,
): string | undefined {
  const { ownership } = state;
  if (ownership === null) return NOT_SHARDED;
  return refuseRole(state, 'primary') ?? (ownership.needsJoin ? NOT_JOINED : refuse(ownership));
}

/** Shard 0 is never displaced. A step that was prompted before the last fence must not undo `join`. */
function refuseFence({ shard, fences = 0 }: Ownership, { number }: StepOf<'fenceShard'>): string | undefined {
  if (shard === 0) return 'shard 0 cannot be fenced';
  return number === fences + 1 ? undefined : `the next fence has the number ${fences + 1}, not ${number}`;
}

function refuseEnable({ ownership, handover }: ReplicationState): string | undefined {
  if (ownership !== null) return 'this cluster is already sharded';
  return isInProgress(handover) ? `switchover ${handover.number} is still in progress` : undefined;
}

function refuseDisable({ handover }: ReplicationState, { shards }: Ownership): string | undefined {
  if (isInProgress(handover)) return `split ${handover.number} is still in progress`;
  return shards.length > 1 ? 'this cluster has several shards, and shards cannot be merged' : undefined;
}

function refuseSplit(
  { slots, shards, isSweeping }: Ownership,
  { shard, firstSlot }: ShardStart,
): string | undefined {
  if (isSweeping) return 'this shard is still deleting the keys that its last split has moved';
  if (shards.some((known) => known.shard === shard)) return `shard ${shard} already exists`;
  return firstSlot > slots.first && firstSlot <= slots.last
    ? undefined
    : `hash slot ${firstSlot} does not divide the range ${rangeText(slots)} of this shard`;
}

function refuseGive(state: ReplicationState, { cluster, number, to }: StepOf<'give'>): string | undefined {
  return to === cluster ? 'a shard cannot give hash slots to itself' : refuseHandover(state, 'open', number);
}

function refuseTake(
  state: ReplicationState,
  { cluster, number }: StepOf<'take'>,
  { stampMs }: ShardStepInputs,
): string | undefined {
  const { target, following, declined, givenAt } = state;
  if (target?.number !== number) return `this cluster was not seeded for split ${number}`;
  if (number <= declined) return `this cluster has declined split ${number}`;
  const refusal = refuseHandover(state, 'given', number, cluster) ?? refuseIfStopped(state);
  if (refusal !== undefined) return refusal;
  if ((following?.verifiedSlot ?? 0) < givenAt.slot)
    return `the rolling digest has not been verified since the source's slot ${givenAt.slot}`;
  return refuseEarly(stampMs, 'give', givenAt.stampMs);
}

function refuseUnlessGiven(state: ReplicationState, step: StepOf<'drop' | 'reclaim'>): string | undefined {
  return refuseRole(state, 'primary') ?? refuseHandover(state, 'given', step.number, step.to);
}

function refuseDrop(
  { number, to, receipt }: StepOf<'drop'>,
  { stampMs }: ShardStepInputs,
): string | undefined {
  const taken = decodeReceipt(receipt);
  if (taken?.cluster !== to || taken.number !== number)
    return `the receipt is not that of cluster ${to} for split ${number}`;
  return refuseEarly(stampMs, 'take', taken.position.stampMs);
}

/** A restore to one moment must not find a step without its predecessor (invariant SplitIsOrderedInTime). */
function refuseEarly(stampMs: number, previous: string, previousMs: number): string | undefined {
  return stampMs < previousMs
    ? `the log time of this cluster is still ${previousMs - stampMs} ms before that of the step ${previous}`
    : undefined;
}

function refuseLearn(own: Ownership, { shards }: StepOf<'learn'>): string | undefined {
  for (const { shard, firstSlot } of shards) {
    const other = own.shards.find((known) => (known.shard === shard) !== (known.firstSlot === firstSlot));
    if (other !== undefined)
      return `shard ${shard} cannot begin at hash slot ${firstSlot}, because shard ${other.shard} begins at ${other.firstSlot}`;
    if (shard !== own.shard && containsSlot(own.slots, firstSlot))
      return `shard ${shard} cannot begin at hash slot ${firstSlot}, which this shard serves`;
  }
  return undefined;
}

function refuseJoin(state: ReplicationState, step: StepOf<'join'>): string | undefined {
  const { ownership, target, handover, lineage } = state;
  if (ownership === null) return NOT_SHARDED;
  if (target !== null) {
    if (!ownership.needsJoin) return 'the target of a split can join only after a restore or a recovery';
    if (handover?.number !== target.number || !isInProgress(handover))
      return `split ${target.number} has ended without this cluster`;
  } else if (handover?.phase === 'given')
    return `split ${handover.number} must first be dropped or reclaimed`;
  if (!ownership.needsJoin && step.lineage !== lineage)
    return `this shard has already joined the lineage ${lineage}`;
  return refuseRange(target ?? ownership, step);
}

/** A shard has no current keys outside of its range, so `join` can only shrink it. */
function refuseRange(
  own: Pick<Ownership, 'shard' | 'slots'>,
  { slots, shards }: StepOf<'join'>,
): string | undefined {
  if (slots.first !== own.slots.first || slots.last > own.slots.last)
    return `the range ${rangeText(slots)} is not a lower part of this shard's range ${rangeText(own.slots)}`;
  if (!shards.some(({ shard, firstSlot }) => shard === 0 && firstSlot === 0))
    return 'the list of shards must include shard 0, which begins at hash slot 0';
  const listed = withRanges(shards).find(({ shard }) => shard === own.shard)?.slots;
  return listed?.first === slots.first && listed.last === slots.last
    ? undefined
    : `the list of shards does not give shard ${own.shard} the range ${rangeText(slots)}`;
}
