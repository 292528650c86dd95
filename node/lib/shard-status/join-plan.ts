/**
 * Decides how restored and recovered shards become one cluster again (invariant OneOwner). Such a shard may
 * have forgotten splits, so it gets only the hash slots that no other group owns or can still take.
 */
import {
  isFenced,
  isInProgress,
  type ReplicationStatus,
  type ReplicationStep,
} from '../admin-api/replication.ts';
import { fencedText, mayBeCopyOf } from './displacement.ts';
import { withRanges } from '../sharding/layout.ts';
import {
  type KnownShard,
  type Ownership,
  rangeText,
  type ShardStart,
  type SlotRange,
} from '../sharding/ownership.ts';

/** A shard, or the target of a split. */
export interface JoinGroup {
  readonly endpoints: readonly string[];
  /** The result of a linearizable read, or undefined if the group does not respond. */
  readonly status: ReplicationStatus | undefined;
}

export interface JoinStep {
  /** The index of the group that logs the step. */
  readonly group: number;
  readonly cluster: string;
  readonly step: ReplicationStep;
}

export type JoinPlan =
  /** The caller submits these steps in order, reads all groups again, and asks for the next plan. */
  | { readonly kind: 'steps'; readonly steps: readonly JoinStep[] }
  | { readonly kind: 'blocked'; readonly reason: string }
  /** `discard` has the indexes of the targets that will never own anything. */
  | { readonly kind: 'done'; readonly discard: readonly number[] };

/** For a target, `shard` and `slots` are those that it was meant to take. */
interface Group extends ReplicationStatus, KnownShard {
  readonly index: number;
  readonly ownership: Ownership;
  readonly slots: SlotRange;
}

const RECLAIM_REASON = 'a restore or a forced recovery interrupted the split';

/**
 * `all` must include every group that has ever run and was not discarded or replaced. `reinstates` is a
 * person's decision to return hash slots to a fenced shard, although another group has served them.
 */
export function planJoin(all: readonly JoinGroup[], reinstates = false): JoinPlan {
  const groups: Group[] = [];
  for (const [index, { endpoints, status }] of all.entries()) {
    const name = `the group at ${endpoints.join(',')}`;
    if (status === undefined) return blocked(`${name} does not respond, or has no quorum`);
    const { ownership, target } = status;
    if (ownership === null) return blocked(`${name} is not a shard`);
    const { shard, slots } = target ?? ownership;
    groups.push({ ...status, index, endpoints, ownership, shard, slots, firstSlot: slots.first });
  }
  const owners = ownersAmong(groups);
  const targets = groups.filter((group) => !owners.includes(group));
  const fenced = owners.find(isFenced);
  // The group that has written to its range may have been recovered again since, or may have been left out.
  if (fenced !== undefined && !reinstates) return blocked(fencedText(fenced.shard));
  const problem = missingShard(owners) ?? foreignGroup(owners, groups) ?? rangeProblem(owners);
  if (problem !== undefined) return blocked(problem);
  // Each kind of step relies on having seen the effects of the kinds before it.
  const steps = [
    owners.flatMap(fenceSteps),
    targets.flatMap((target) => declineSteps(target, owners)),
    owners.flatMap((source) => closingSteps(source, groups)),
    shrinkingSteps(owners),
    [...owners.flatMap((owner) => learnSteps(owner, owners)), ...joinSteps(owners)],
  ].find(({ length }) => length > 0);
  if (steps !== undefined) return { kind: 'steps', steps };
  const isUseless = (target: Group): boolean =>
    hasDeclined(target) && !owners.some((source) => isSplittingTo(source, target));
  return { kind: 'done', discard: targets.filter(isUseless).map(({ index }) => index) };
}

/** A target that has forgotten its `take` counts as an owner only if its source has dropped the range. */
function ownersAmong(groups: readonly Group[]): Group[] {
  const shards = groups.filter(({ target }) => target === null);
  const known = shards.flatMap(({ ownership }) => ownership.shards);
  const isHeir = (group: Group): boolean =>
    group.ownership.needsJoin &&
    isInProgress(group.handover) &&
    known.some((each) => isSameShard(each, group)) &&
    !shards.some(({ shard }) => shard === group.shard);
  return [...shards, ...groups.filter(isHeir)];
}

function missingShard(owners: readonly Group[]): string | undefined {
  const known = [{ shard: 0, firstSlot: 0 }, ...owners.flatMap(({ ownership }) => ownership.shards)];
  const missing = known.find((each) => !owners.some((owner) => isSameShard(owner, each)));
  return (
    missing &&
    `shard ${missing.shard}, which begins at hash slot ${missing.firstSlot}, is not among the groups`
  );
}

function foreignGroup(owners: readonly Group[], groups: readonly Group[]): string | undefined {
  const first = firstOf(owners);
  const isRelated = ({ lineage, ownership, target }: Group): boolean =>
    lineage === first.lineage ||
    (lineage === first.cluster && !ownership.needsJoin) ||
    // A restored target that is not needed keeps the lineage of the original.
    (target !== null && ownership.needsJoin && !owners.some((owner) => owner.target === target));
  const foreign = groups.find(
    (group) => !isRelated(group) && !(isFenced(group) && mayBeCopyOf(first, group)),
  );
  return (
    foreign && `the group at ${foreign.endpoints.join(',')} has the data of another cluster than shard 0`
  );
}

/** Each owner must hold the keys of its whole range, and one that serves must not claim more. */
function rangeProblem(owners: readonly Group[]): string | undefined {
  const ranges = withRanges(owners.map((owner) => ({ ...owner, owner })));
  for (const { owner, slots } of ranges) {
    const { shard, firstSlot, handover, ownership } = owner;
    const twin = owners.find(
      (other) => other !== owner && (other.shard === shard || other.firstSlot === firstSlot),
    );
    if (twin !== undefined)
      return `the groups at ${owner.endpoints.join(',')} and ${twin.endpoints.join(',')} both claim to be shard ${shard}`;
    const held = handover?.phase === 'given' ? (handover.split?.slots ?? owner.slots) : owner.slots;
    if (slots.last > held.last)
      return `no group has the hash slots ${rangeText({ first: held.last + 1, last: slots.last })}`;
    if (slots.last >= owner.slots.last) continue;
    const rival = owners.find((other) => other.firstSlot === slots.last + 1);
    if (!isFenced(rival) && !ownership.needsJoin)
      return `shard ${shard} serves hash slot ${slots.last + 1}, which another group claims too`;
  }
  return undefined;
}

/** Only a shard that has logged its fence can change its lineage, and is safe from a late fence. */
function fenceSteps(group: Group): JoinStep[] {
  const { needsJoin, fences = 0 } = group.ownership;
  return isFenced(group) && !needsJoin ? [stepAt(group, { step: 'fenceShard', number: fences + 1 })] : [];
}

/**
 * A target must decline before another group joins with its range: a source that has forgotten its `give`, or
 * a second target that was recovered. Its `take` may be in flight, or may have happened since it was read.
 */
function declineSteps(group: Group, owners: readonly Group[]): JoinStep[] {
  // A fenced source keeps its ID, but its split is closed like that of a recovered one.
  const hasSource = owners.some(
    ({ cluster, ownership }) => cluster === group.following?.primary && !ownership.needsJoin,
  );
  const hasRival = owners.some(({ shard, target }) => target !== null && shard === group.shard);
  if (group.target === null || (hasSource && !hasRival) || hasDeclined(group)) return [];
  return [stepAt(group, { step: 'decline', number: group.target.number })];
}

/** Closes a split that its replicator cannot continue, because one side has a new cluster ID. */
function closingSteps(source: Group, groups: readonly Group[]): JoinStep[] {
  const { handover, ownership, target } = source;
  if (target !== null || !isInProgress(handover)) return [];
  const { number, to, phase } = handover;
  const heirs = groups.filter((group) => isSplittingTo(source, group));
  const isTargetReplaced =
    heirs.some((heir) => heir.ownership.needsJoin) && !heirs.some(({ cluster }) => cluster === to);
  if (!ownership.needsJoin && !isTargetReplaced) return [];
  if (phase === 'open')
    return ownership.needsJoin ? [] : [stepAt(source, { step: 'abort', number, reason: RECLAIM_REASON })];
  const receipt = heirs.find((heir) => heir.target === null && heir.taken?.number === number)?.taken?.receipt;
  return [
    stepAt(
      source,
      receipt?.startsWith(to) === true
        ? { step: 'drop', number, to, receipt }
        : { step: 'reclaim', number, to, reason: RECLAIM_REASON },
    ),
  ];
}

/** A shard stops serving the range of a fenced one before that one joins. */
function shrinkingSteps(owners: readonly Group[]): JoinStep[] {
  const ranges = withRanges(owners.map((owner) => ({ ...owner, served: owner.slots })));
  const shards = ranges.map(knownShard);
  return ranges
    .filter(({ ownership, slots, served }) => !ownership.needsJoin && slots.last < served.last)
    .map((owner) => stepAt(owner, { step: 'join', lineage: owner.lineage, slots: owner.slots, shards }));
}

/** A shard that kept running cannot find a sibling that has come back at other addresses. */
function learnSteps(group: Group, owners: readonly Group[]): JoinStep[] {
  const hasMoved = ({ shard, endpoints }: Group): boolean => {
    const known = group.ownership.shards.find((each) => each.shard === shard)?.endpoints.map(withoutScheme);
    return !endpoints.some((endpoint) => known?.includes(withoutScheme(endpoint)) === true);
  };
  const shards = owners.filter((owner) => owner.ownership.needsJoin && hasMoved(owner)).map(knownShard);
  return group.ownership.needsJoin || shards.length === 0 ? [] : [stepAt(group, { step: 'learn', shards })];
}

function withoutScheme(endpoint: string): string {
  return endpoint.replace(/^https?:\/\//, '');
}

function knownShard({ shard, firstSlot, endpoints }: KnownShard): KnownShard {
  return { shard, firstSlot, endpoints };
}

/** Shard 0 joins last, because until then it shows both the old lineage and the new one of a copy. */
function joinSteps(owners: readonly Group[]): JoinStep[] {
  const first = firstOf(owners);
  const lineage = isCopy(owners) ? first.cluster : first.lineage;
  const ranges = withRanges(owners);
  const shards = ranges.map(knownShard);
  const waiting = ranges.filter(({ ownership }) => ownership.needsJoin);
  return waiting
    .filter(({ shard }) => shard !== 0 || waiting.length === 1)
    .map((owner) => stepAt(owner, { step: 'join', lineage, slots: owner.slots, shards }));
}

/** Whether all shards were restored. Some of them may have joined already. */
function isCopy(owners: readonly Group[]): boolean {
  const first = firstOf(owners);
  return isRestored(first) && owners.every((owner) => isRestored(owner) || owner.lineage === first.cluster);
}

/** A restore removes the addresses of the original's shards, whereas a forced recovery keeps them. */
function isRestored({ ownership }: ReplicationStatus): boolean {
  return ownership?.needsJoin === true && ownership.shards.every(({ endpoints }) => endpoints.length === 0);
}

/** A source that has joined is current, so the targets of its earlier attempts do not count. */
function isSplittingTo({ handover, ownership }: Group, group: Group): boolean {
  if (!isInProgress(handover) || handover.split?.shard !== group.shard) return false;
  return ownership.needsJoin || group.target === null || group.target.number === handover.number;
}

function hasDeclined({ target, declined }: Group): boolean {
  return target !== null && declined >= target.number;
}

function firstOf(owners: readonly Group[]): Group {
  return owners.find(({ shard }) => shard === 0) as Group;
}

function isSameShard(one: ShardStart, other: ShardStart): boolean {
  return one.shard === other.shard && one.firstSlot === other.firstSlot;
}

function stepAt({ index, cluster }: Group, step: ReplicationStep): JoinStep {
  return { group: index, cluster, step };
}

function blocked(reason: string): JoinPlan {
  return { kind: 'blocked', reason };
}
