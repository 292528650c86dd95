/** Decides which shards have a PaxosCluster, and joins shards after a restore or a forced recovery. */
import { planJoin } from '../../../../node/lib/shard-status/join-plan.ts';
import type { ShardOrigin } from '../../resource/spec/shards.ts';
import type { Action, Step } from '../decision.ts';
import { hasData, type ObservedShard } from '../observed.ts';
import { blocked, splitting } from './shard-steps.ts';
import { isResponding, type ShardSurvey, whyNotReady } from './shard-survey.ts';

/** An existing shard keeps its origin only while it needs it. Without a split, its replicators stop. */
export function keptOrigins({ all, owners }: ShardSurvey): ShardOrigin[] {
  return all.flatMap(({ shard, resource }) => {
    if (shard === 0 || resource === undefined) return [];
    const split = owners.some((owner) => owner.shard === shard) ? undefined : resource.split;
    return [{ shard, split, restoreTime: resource.restoreTime }];
  });
}

export function createMissing(survey: ShardSurvey): Step | undefined {
  const missing = survey.all.flatMap((each) => {
    const origin = each.resource === undefined ? originOf(each, survey) : undefined;
    return origin === undefined ? [] : [{ ...each, origin }];
  });
  const next = missing.find(({ fault, isLeaving }) => fault === undefined && !isLeaving) ?? missing[0];
  if (next === undefined) return undefined;
  const { name, origin, fault, isLeaving } = next;
  if (fault !== undefined) return blocked(fault);
  if (origin.restoreTime !== undefined && hasData(next))
    return blocked(
      `shard 0 was restored, but the volumes of ${name} hold data from another time: restore into a PaxosCluster with a different name, or delete the claims with the label paxoskv.dev/cluster=${name}`,
    );
  const actions: Action[] = isLeaving ? [] : [{ kind: 'createShard', origin }];
  const message = isLeaving
    ? `waiting until the former ${name} is gone`
    : `creating the PaxosCluster ${name}`;
  return { reason: 'CreatingShard', message, actions };
}

/** A shard that owns hash slots is never seeded again. It starts from its volumes, or not at all. */
function originOf(
  missing: ObservedShard,
  { all, restored, owners, split, needsJoin }: ShardSurvey,
): ShardOrigin | undefined {
  const { shard } = missing;
  if (restored !== undefined && isResponding(all[0]))
    return shard < restored.count ? { shard, restoreTime: restored.time } : undefined;
  // Only shard 0 knows whether this shard is still to be restored, or has served since then.
  if (restored !== undefined && shard < restored.count) return undefined;
  if (owners.some((owner) => owner.shard === shard)) return { shard };
  if (split?.shard === shard && split.handover.from === split.source.replication.cluster) {
    const { from: clusterId, number } = split.handover;
    return { shard, split: { source: split.source.shard, clusterId, number } };
  }
  // A recovered shard may have forgotten that it gave hash slots to this one.
  return needsJoin && hasData(missing) ? { shard } : undefined;
}

/** Deletes a target only when its source shows that it can never own anything. No timeout proves that. */
export function discardFailed({ candidates, all }: ShardSurvey): Step | undefined {
  const failed = candidates.find((target) => {
    const split = target.resource?.split;
    const source = split && all[split.source]?.replication;
    if (split === undefined || source === undefined || target.replication?.target === null) return false;
    // A recovered source may have forgotten steps, but a target without data has never had a replicator.
    if (source.cluster !== split.clusterId) return !hasData(target);
    const { number = 0, phase } = source.handover ?? {};
    return (
      number > split.number || (number === split.number && (phase === 'aborted' || phase === 'reclaimed'))
    );
  });
  return failed && discard(failed);
}

function discard({ name, resource, volumes }: ObservedShard): Step | undefined {
  if (resource === undefined) return undefined;
  return splitting(`deleting ${name} and its volumes, because its split was aborted`, {
    kind: 'discardShard',
    resource: { name, uid: resource.uid },
    claims: volumes.map((volume) => ({ name: volume.name, uid: volume.uid })),
  });
}

/** This continues after the last `join` until the targets that the recovery has left behind are gone. */
export function joinShards({ all, candidates, needsJoin }: ShardSurvey): Step | undefined {
  const isLeftBehind = ({ resource }: ObservedShard): boolean => {
    const source = all[resource?.split?.source ?? 0]?.replication;
    return source !== undefined && source.ownership !== null && source.cluster !== resource?.split?.clusterId;
  };
  if (!needsJoin && !candidates.some(isLeftBehind)) return undefined;
  const groups = all.filter(
    (each) => each.resource !== undefined && (each.resource.split === undefined || hasData(each)),
  );
  const silent = groups.find(({ replication }) => replication === undefined);
  if (silent !== undefined)
    return joining(`waiting for ${silent.name}: ${whyNotReady(silent) ?? 'its leader is not responding'}`);
  const plan = planJoin(groups.map(({ endpoints, replication }) => ({ endpoints, status: replication })));
  if (plan.kind === 'blocked') return joining(`the shards cannot be joined: ${plan.reason}`);
  if (plan.kind === 'done') {
    const useless = groups.find((each, index) => plan.discard.includes(index) && candidates.includes(each));
    return useless && discard(useless);
  }
  const actions = groups.flatMap(({ shard }, index) =>
    plan.steps
      .filter(({ group }) => group === index)
      .map(({ cluster, step }): Action => ({ kind: 'logShardStep', shard, clusterId: cluster, step })),
  );
  return joining('joining the shards after a restore or a recovery', actions);
}

function joining(message: string, actions: readonly Action[] = []): Step {
  return { reason: 'JoiningShards', message, actions };
}
