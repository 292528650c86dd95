/**
 * Converts the status subresource to the form that decisions use, and back. Both directions must match:
 * otherwise the operator would write the status forever.
 */
import { authSecretName } from '../desired/auth-secret.ts';
import { podSelectorText } from '../desired/labels.ts';
import { ownAuthSecretName, serviceBindingName } from '../desired/names.ts';
import type {
  RecordedShards,
  RecordedStandby,
  RecordedStatus,
  RecordedUsage,
  RecordedMember,
} from '../plan/observed.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import { roundedQuantity } from '../resource/quantity.ts';
import type { ShardsStatus } from '../resource/status/shards.ts';
import { lagText, type StandbyStatus } from '../resource/status/standby.ts';
import type { MemberStatus, PaxosClusterStatus } from '../resource/status/status.ts';
import type { UsageStatus } from '../resource/status/usage.ts';
import type { Reason } from '../resource/status/reasons.ts';

/** Times in objects have whole seconds. */
export function timeText(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z');
}

export function readStatus(status: PaxosClusterStatus): RecordedStatus {
  const { recovery, usage, podFailures, reason, message = '' } = status;
  return {
    observedGeneration: status.observedGeneration,
    clusterId: status.clusterId,
    ...(status.clusterVersion === undefined ? {} : { clusterVersion: status.clusterVersion }),
    ...(status.workingImage === undefined ? {} : { workingImage: status.workingImage }),
    ...(status.refusedImage === undefined ? {} : { refusedImage: status.refusedImage }),
    ...(status.rollbackUntil !== undefined && { rollbackUntilMs: Date.parse(status.rollbackUntil) }),
    bootstrap: status.bootstrap,
    recovery: recovery === undefined ? undefined : readIntent(recovery),
    ...(status.replacement === undefined ? {} : { replacement: readIntent(status.replacement) }),
    ...(status.spreadAttempts === undefined ? {} : { spreadAttempts: status.spreadAttempts }),
    ...(status.replacesByDefault === true ? { replacesByDefault: true } : {}),
    ...(status.gatewaysByDefault === true && { gatewaysByDefault: true }),
    ...(status.copyOf === undefined ? {} : { copyOf: status.copyOf }),
    refusedRecovery: status.refusedRecovery,
    leader: status.leader,
    members: (status.members ?? []).map(readMember),
    replicas: status.replicas ?? 0,
    readyReplicas: status.readyReplicas ?? 0,
    updatedReplicas: status.updatedReplicas ?? 0,
    ...(status.dataQuota === undefined ? {} : { dataQuota: status.dataQuota }),
    ...(usage === undefined ? {} : { usage: readUsage(usage) }),
    ...(podFailures === undefined
      ? {}
      : {
          podFailures: podFailures.map(({ time, ...failure }) => ({ ...failure, endedMs: Date.parse(time) })),
        }),
    ...(reason === undefined ? {} : { summary: { reason, message } }),
    ...(status.storage === undefined ? {} : { storage: status.storage }),
    ...(status.settings === undefined ? {} : { settings: status.settings }),
    ...(status.users === undefined ? {} : { users: status.users }),
    ...(status.tls === undefined ? {} : { tls: status.tls }),
    ...(status.gateway === undefined ? {} : { gateway: status.gateway }),
    ...(status.slowedPipelines === undefined ? {} : { slowedPipelines: status.slowedPipelines }),
    ...(status.backup === undefined ? {} : { backup: status.backup }),
    ...(status.restore === undefined ? {} : { restore: status.restore }),
    ...(status.standby === undefined ? {} : { standby: readStandby(status.standby) }),
    ...(status.shards === undefined ? {} : { shards: readShards(status.shards) }),
    ...(status.shardRestore === undefined ? {} : { shardRestore: status.shardRestore }),
    conditions: (status.conditions ?? []).map((condition) => ({
      type: condition.type,
      status: condition.status,
      // Another release may have written a reason that this one only repeats.
      reason: condition.reason as Reason,
      message: condition.message,
      observedGeneration: condition.observedGeneration ?? 0,
      sinceMs: Date.parse(condition.lastTransitionTime),
    })),
  };
}

function readMember({
  id,
  pod,
  node,
  unreachableSince,
  diverged,
  role,
  ready,
  lag,
  version,
}: MemberStatus): RecordedMember {
  return {
    id,
    pod,
    ...(node === undefined ? {} : { node }),
    ...(unreachableSince === undefined ? {} : { unreachableSinceMs: Date.parse(unreachableSince) }),
    ...(diverged === true && { diverged }),
    role,
    ready,
    lag,
    version,
  };
}

function writtenMember({ unreachableSinceMs: sinceMs, ...member }: RecordedMember): object {
  return present({ ...member, unreachableSince: sinceMs === undefined ? undefined : timeText(sinceMs) });
}

function readIntent<Intent extends { readonly startedAt: string }>({
  startedAt,
  ...intent
}: Intent): Omit<Intent, 'startedAt'> & { readonly startedMs: number } {
  return { ...intent, startedMs: Date.parse(startedAt) };
}

function writtenIntent({ startedMs, ...intent }: { readonly startedMs: number }): object {
  return { ...intent, startedAt: timeText(startedMs) };
}

function readStandby({ lag, ...rest }: StandbyStatus): RecordedStandby {
  return { ...rest, ...(lag && { lag: { seconds: lag.seconds, reportedMs: Date.parse(lag.time) } }) };
}

function writtenStandby({ lag, ...rest }: RecordedStandby): StandbyStatus {
  return {
    ...rest,
    ...(lag && { lag: { seconds: lag.seconds, text: lagText(lag.seconds), time: timeText(lag.reportedMs) } }),
  };
}

function readShards({ countedAt, ...rest }: ShardsStatus): RecordedShards {
  return { ...rest, countedMs: Date.parse(countedAt) };
}

function writtenShards({ countedMs, ...rest }: RecordedShards): ShardsStatus {
  return { ...rest, countedAt: timeText(countedMs) };
}

function readUsage({
  dataBytes,
  residentBytes = dataBytes,
  coldBytes = 0,
  coldWaitSeconds = 0,
  memoryBytes,
  memoryLimitBytes,
  diskBytes,
  diskSizeBytes,
  time,
}: UsageStatus): RecordedUsage {
  const data = { dataBytes, residentBytes, coldBytes, coldWaitSeconds };
  return { ...data, memoryBytes, memoryLimitBytes, diskBytes, diskSizeBytes, reportedMs: Date.parse(time) };
}

function writtenUsage({ reportedMs, ...figures }: RecordedUsage): UsageStatus {
  return {
    ...figures,
    data: roundedQuantity(figures.dataBytes),
    memory: `${roundedQuantity(figures.memoryBytes)}/${roundedQuantity(figures.memoryLimitBytes)}`,
    disk: `${roundedQuantity(figures.diskBytes)}/${roundedQuantity(figures.diskSizeBytes)}`,
    time: timeText(reportedMs),
  };
}

/** Adds derived fields, such as the columns of `kubectl get`. */
export function writtenStatus(
  status: RecordedStatus,
  {
    metadata,
    spec,
    status: last,
  }: Pick<PaxosCluster, 'metadata' | 'spec'> & Partial<Pick<PaxosCluster, 'status'>>,
): PaxosClusterStatus {
  // Applications must not be sent to a Secret that the operator may not have written.
  const isHeldUp =
    spec.paused ||
    status.conditions.some(
      ({ type, reason }) =>
        (type === 'SecretsReady' && reason === 'SecretMissing') || reason === 'ApplyRefused',
    );
  // Earlier releases publish this Secret. Switching to another one would restart the bound applications,
  // whose roles may not allow reading it.
  const auth = ownAuthSecretName(metadata.name);
  const isBoundToAuth = last?.binding?.name === auth && authSecretName({ metadata, spec }) === auth;
  const { recovery } = status;
  return present({
    observedGeneration: status.observedGeneration,
    clusterId: status.clusterId,
    clusterVersion: status.clusterVersion,
    workingImage: status.workingImage,
    refusedImage: status.refusedImage,
    rollbackUntil: status.rollbackUntilMs === undefined ? undefined : timeText(status.rollbackUntilMs),
    bootstrap: status.bootstrap,
    recovery: recovery === undefined ? undefined : writtenIntent(recovery),
    replacement: status.replacement && writtenIntent(status.replacement),
    spreadAttempts: status.spreadAttempts,
    replacesByDefault: status.replacesByDefault,
    gatewaysByDefault: status.gatewaysByDefault,
    copyOf: status.copyOf,
    refusedRecovery: status.refusedRecovery,
    leader: status.leader,
    members: status.members.map(writtenMember),
    replicas: status.replicas,
    readyReplicas: status.readyReplicas,
    updatedReplicas: status.updatedReplicas,
    ready: `${status.readyReplicas}/${spec.replicas}`,
    selector: podSelectorText(metadata.name),
    ...status.summary,
    dataQuota: status.dataQuota,
    usage: status.usage && writtenUsage(status.usage),
    podFailures: status.podFailures?.map(({ endedMs, ...failure }) => ({
      ...failure,
      time: timeText(endedMs),
    })),
    storage: status.storage,
    settings: status.settings,
    users: status.users,
    tls: status.tls,
    gateway: status.gateway,
    slowedPipelines: status.slowedPipelines,
    backup: status.backup,
    restore: status.restore,
    standby: status.standby && writtenStandby(status.standby),
    shards: status.shards && writtenShards(status.shards),
    shardRestore: status.shardRestore,
    binding: isHeldUp || isBoundToAuth ? last?.binding : { name: serviceBindingName(metadata.name) },
    conditions: status.conditions.map(({ sinceMs, ...condition }) => ({
      ...condition,
      lastTransitionTime: timeText(sinceMs),
    })),
  });
}

/** Drops undefined fields, which JSON does not have. */
function present(fields: object): object {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
}
