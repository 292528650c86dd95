/** The effects of the steps whose conditions (`shard-steps.ts`) hold. */
import assert from 'node:assert/strict';
import type { Handover } from '../../../lib/admin-api/replication.ts';
import { originOf } from '../../../lib/shard-status/displacement.ts';
import {
  ALL_SLOTS,
  containsSlot,
  type KnownShard,
  type Ownership,
  type Split,
  type SplitTarget,
} from '../../../lib/sharding/ownership.ts';
import { rulesOf } from '../../kv/rules/selection.ts';
import { encodeReceipt, type Receipt } from '../receipt.ts';
import type { LogPosition, ReplicationState } from '../state.ts';
import type { LoggedStep } from '../step-command.ts';
import type { StepOf } from '../steps.ts';
import { afterStep, inPhase, serving } from '../transitions.ts';

/** Returns the state after a step that leaves the role as it is. `position` is that of its batch. */
export function afterShardStep(
  state: ReplicationState,
  step: LoggedStep,
  { applied: slot, stampMs, version }: LogPosition & { readonly version: number },
): ReplicationState {
  switch (step.step) {
    case 'abort':
    case 'decline':
    case 'report':
      return afterStep(state, step, stampMs);
    case 'enable': {
      const shards = [{ shard: 0, firstSlot: 0, endpoints: step.endpoints }];
      const ownership = { shard: 0, slots: ALL_SLOTS, shards, isSweeping: false, needsJoin: false };
      const origin = rulesOf(version).recordsShardOrigin && { origin: state.lineage };
      return { ...state, ownership: { ...ownership, ...origin }, peerEndpoints: [], problem: null };
    }
    case 'disable':
      return { ...state, ownership: null };
    case 'split':
      return { ...state, handover: openedSplit(state, step, stampMs) };
    case 'give': {
      const handover: Handover = { ...(state.handover as Handover), phase: 'given', to: step.to };
      const slots = { first: ownershipOf(state).slots.first, last: splitOf(state).slots.first - 1 };
      return withOwnership({ ...state, handover, givenAt: { slot, stampMs } }, { slots });
    }
    case 'drop':
      return completed(state);
    case 'reclaim':
      return reclaimed(state, step.reason);
    case 'learn':
      return learned(state, step.shards);
    case 'join':
      return joined(state, step, version);
    case 'fenceShard':
      return withOwnership(state, { needsJoin: true, isFenced: true, fences: step.number });
    case 'fence':
    case 'open':
    case 'promote':
    case 'take':
    case 'sweep':
      return assert.fail(`OneOwner: the step ${step.step} is refused, or applied together with the store`);
  }
}

/** Returns the state of a target that becomes a shard. `end` is the end of the step's batch. */
export function afterBecomingShard(
  state: ReplicationState,
  step: StepOf<'take' | 'join'>,
  end: Omit<Receipt, 'cluster' | 'number'>,
): ReplicationState {
  const { shard, slots, number } = state.target as SplitTarget;
  const owner = withOwnership(
    { ...serving(completed(state)), target: null, peerEndpoints: [] },
    { shard, slots },
  );
  if (step.step === 'join') return joined(owner, step, end.version);
  return { ...owner, taken: { number, receipt: encodeReceipt({ ...end, cluster: step.cluster, number }) } };
}

export function afterSweep(state: ReplicationState, sweepCursor: number): ReplicationState {
  const moved = { ...state, sweepCursor };
  return sweepCursor === 0 ? withOwnership(moved, { isSweeping: false }) : moved;
}

function openedSplit(state: ReplicationState, step: StepOf<'split'>, openedAtMs: number): Handover {
  const { number, cluster: from, shard, firstSlot, endpoints } = step;
  const split = { shard, slots: { first: firstSlot, last: ownershipOf(state).slots.last }, endpoints };
  return { number, from, to: '', phase: 'open', openedAtMs, reason: null, split };
}

function completed(state: ReplicationState): ReplicationState {
  const { shard, slots, endpoints } = splitOf(state);
  const shards = merged(ownershipOf(state).shards, [{ shard, firstSlot: slots.first, endpoints }]);
  return sweeping(withOwnership(inPhase(state, 'completed'), { shards }));
}

function reclaimed(state: ReplicationState, reason: string): ReplicationState {
  const slots = { first: ownershipOf(state).slots.first, last: splitOf(state).slots.last };
  return withOwnership(inPhase(state, 'reclaimed', reason), { slots });
}

/** A given range may still return after a forced recovery of its target, so only `drop` adds that shard. */
function learned(state: ReplicationState, shards: readonly KnownShard[]): ReplicationState {
  const isGiven = state.handover?.phase === 'given';
  const certain = shards.filter(
    ({ firstSlot }) => !isGiven || !containsSlot(splitOf(state).slots, firstSlot),
  );
  return withOwnership(state, { shards: merged(ownershipOf(state).shards, certain) });
}

function joined(
  state: ReplicationState,
  { lineage, slots, shards }: StepOf<'join'>,
  version: number,
): ReplicationState {
  const { isFenced: _isFenced, ...before } = ownershipOf(state);
  const hasOrigin = lineage !== state.lineage && rulesOf(version).recordsShardOrigin;
  const shrinks = slots.last < before.slots.last;
  // A repeated `join` must not disturb a later split.
  const endsSplit = state.handover?.phase === 'open' && (before.needsJoin || shrinks);
  const closed = endsSplit ? inPhase(state, 'aborted', 'a shard was restored or recovered') : state;
  const after = withOwnership(
    { ...closed, lineage, ownership: hasOrigin ? { ...before, origin: originOf(state) } : before },
    { slots, shards: merged([], shards), needsJoin: false },
  );
  return shrinks ? sweeping(after) : after;
}

function sweeping(state: ReplicationState): ReplicationState {
  return withOwnership({ ...state, sweepCursor: 0 }, { isSweeping: true });
}

function merged(older: readonly KnownShard[], newer: readonly KnownShard[]): KnownShard[] {
  const byNumber = new Map([...older, ...newer].map((known) => [known.shard, known]));
  return [...byNumber.values()].toSorted((one, other) => one.shard - other.shard);
}

function withOwnership(state: ReplicationState, changes: Partial<Ownership>): ReplicationState {
  return { ...state, ownership: { ...ownershipOf(state), ...changes } };
}

function ownershipOf({ ownership }: ReplicationState): Ownership {
  return ownership ?? assert.fail('OneOwner: only a shard changes its hash slots');
}

function splitOf({ handover }: ReplicationState): Split {
  return handover?.split ?? assert.fail('OneOwner: the handover of a shard is a split');
}
