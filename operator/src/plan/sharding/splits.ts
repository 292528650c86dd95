/** Enables and disables sharding, and opens one split at a time. The replicators log the other steps. */
import { nextSplit, reachableCounts } from '../../../../node/lib/sharding/layout.ts';
import { rangeText } from '../../../../node/lib/sharding/ownership.ts';
import { isUnrequested } from '../../resource/status/conditions.ts';
import type { SplitStatus } from '../../resource/status/shards.ts';
import type { Action, Step } from '../decision.ts';
import { hasData, type ObservedShard } from '../observed.ts';
import { blocked, logAt, splitting } from './shard-steps.ts';
import { conditionOf, isResponding, type OpenSplit, type ShardSurvey, whyNotReady } from './shard-survey.ts';

/** An open split retains the source's log and holds up updates, so a failing target gets only this time. */
export const TARGET_START_MS_MAX = 900_000;
/** Each attempt costs the source a backup, so attempts begin at least this far apart. */
export const RETRY_MS_MIN = 120_000;

export function switchSharding({ all, owners, candidates, desired, split }: ShardSurvey): Step | undefined {
  const [first] = all;
  if (!isResponding(first)) return undefined;
  const { ownership } = first.replication;
  if (ownership !== null) {
    if (desired > 0 || owners.length > 1 || split !== undefined) return undefined;
    return {
      reason: 'DisablingShards',
      message: 'spec.shards was removed',
      actions: [logAt(first, { step: 'disable' })],
    };
  }
  if (desired === 0) return undefined;
  const other = owners[1] ?? candidates[0];
  if (other !== undefined)
    return blocked(
      `${other.name} is a shard, but the data of ${first.name} is not sharded: restore the volumes of ${first.name} or a backup`,
    );
  const actions = [logAt(first, { step: 'enable', endpoints: first.endpoints })];
  return { reason: 'EnablingShards', message: `making ${first.name} shard 0`, actions };
}

export function superviseSplit(
  { split, all, owners, desired }: ShardSurvey,
  nowMs: number,
): Step | undefined {
  if (split === undefined) return undefined;
  const { source, handover } = split;
  const abort = (reason: string): Action => logAt(source, { step: 'abort', number: handover.number, reason });
  const starts = [...owners, { shard: split.shard, firstSlot: split.slots.first }];
  if (handover.phase === 'open' && !reachableCounts(starts).includes(desired))
    return splitting('aborting a split that spec.shards no longer needs', abort('spec.shards has changed'));
  const target = all[split.shard];
  const { message } = splitStatus(split, target);
  const isStuck =
    target?.resource === undefined ||
    target.replicatorTrouble !== undefined ||
    conditionOf(target, 'Stalled')?.status === 'True';
  // Seeding may take any time, and the replicas and replicators start only afterwards.
  const seeded = target && conditionOf(target, 'Bootstrapped');
  const waitedMs = Math.min(
    source.replication.timeMs - handover.openedAtMs,
    seeded?.status === 'True' ? nowMs - seeded.sinceMs : Infinity,
  );
  // The replicators abort a split that does not converge, so this covers only the time before they run.
  if (handover.phase === 'given' || !isStuck || waitedMs < TARGET_START_MS_MAX)
    return splitting(
      `moving the hash slots ${rangeText(split.slots)} from ${source.name} to ${target?.name}: ${message}`,
    );
  const reason = `the new shard or its replicators did not run after ${TARGET_START_MS_MAX / 60_000} minutes`;
  return splitting(`${reason}: ${message}`, abort(reason));
}

export function splitStatus(
  { source, shard, slots, handover }: OpenSplit,
  target: ObservedShard | undefined,
): SplitStatus {
  const common = { source: source.shard, target: shard, slots: rangeText(slots) };
  const trouble =
    target && (whyNotReady(target) ?? target.replicatorTrouble ?? target.replication?.problem?.detail);
  if (handover.phase === 'given')
    return { ...common, phase: 'HandingOver', message: trouble ?? 'the new shard is taking over' };
  const status = target?.resource?.status;
  if (status?.clusterId === undefined)
    return {
      ...common,
      phase: 'Seeding',
      message: (target && conditionOf(target, 'Ready')?.message) ?? 'the new shard is starting',
    };
  const backups = status.conditions.find(
    (each) => each.type === 'BackupsReady' && each.status !== 'True' && !isUnrequested(each),
  );
  return {
    ...common,
    phase: 'Following',
    message: trouble ?? backups?.message ?? 'the new shard is catching up',
  };
}

export function openSplit({ all, owners, candidates, desired }: ShardSurvey): Step | undefined {
  if (owners.length === 0 || (desired === 0 && owners.length === 1)) return undefined;
  const counts = reachableCounts(owners);
  if (!counts.includes(desired))
    return blocked(
      `the data has ${owners.length} shards: set spec.shards to ${desired === 0 ? '1, and then to ' : ''}one of ${counts.join(', ')}`,
    );
  const planned = nextSplit(owners, desired);
  const [source, target] = planned === undefined ? [] : [all[planned.source], all[planned.shard]];
  if (planned === undefined || target === undefined) return undefined;
  const busy = owners.find((each) => whyNotReady(each) !== undefined || !isResponding(each)) ?? candidates[0];
  if (busy !== undefined || !isResponding(source)) return splitting(`the next split waits for ${busy?.name}`);
  const { handover, ownership, timeMs } = source.replication;
  if (ownership?.isSweeping === true)
    return splitting(`the next split waits until ${source.name} has deleted the keys of other shards`);
  const hasFailed = handover?.phase === 'aborted' || handover?.phase === 'reclaimed';
  if (hasFailed && timeMs - handover.openedAtMs < RETRY_MS_MIN)
    return splitting(`waiting to retry the split of ${source.name}, which was aborted: ${handover.reason}`);
  const { shard, firstSlot } = planned;
  const number = (handover?.number ?? 0) + 1;
  return (
    targetObstacle(target) ??
    splitting(
      `splitting ${source.name} to create ${target.name}`,
      logAt(source, { step: 'split', number, shard, firstSlot, endpoints: target.endpoints }),
    )
  );
}

/** An aborted split deletes the target's volumes, so it must not begin with the data of another cluster. */
function targetObstacle(target: ObservedShard): Step | undefined {
  const { name, fault, certificateFault, isLeaving, volumes } = target;
  if (fault !== undefined) return blocked(fault);
  const leaving = isLeaving ? name : volumes.find(({ deleting }) => deleting)?.name;
  if (leaving !== undefined) return splitting(`the next split waits until the former ${leaving} is gone`);
  if (hasData(target))
    return blocked(
      `the volumes of ${name} hold the data of an earlier shard: if you do not need it, delete the claims with the label paxoskv.dev/cluster=${name}`,
    );
  // cert-manager may be about to issue the certificate again.
  return certificateFault === undefined
    ? undefined
    : {
        reason: 'ShardCertificateUnusable',
        message: `${name} cannot be created, because ${certificateFault}`,
        actions: [],
      };
}
