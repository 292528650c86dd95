/**
 * The state of all clusters from the informers' caches, for the console. Clusters with problems come first.
 */
import type { LooseObject } from '../controller/cluster-objects.ts';
import {
  type ConditionType,
  isShardReason,
  isUnrequested,
  normalStatus,
  NOT_PRIMARY,
} from '../resource/status/conditions.ts';

export type Health = 'serves' | 'impaired' | 'down' | 'unknown' | 'hibernated';

export interface ShownCondition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
}

export interface ClusterSummary {
  readonly namespace: string;
  readonly name: string;
  readonly standing: Health;
  /** `3/3`, as `kubectl get pxkv` shows it. */
  readonly ready: string;
  /** The leader's pod; empty if it is unknown. */
  readonly leader: string;
  readonly image: string;
  /** The column REASON. */
  readonly reason: string;
  /** Its role and usage, such as `role Standby` and `disk 80Mi/1Gi`. Empty until its replicas report it. */
  readonly usage: readonly string[];
  /** Conditions that report a problem or a change. */
  readonly conditions: readonly ShownCondition[];
  /** Only a sharded cluster has them. Its `standing` and `reason` then cover all shards. */
  readonly shards?: readonly ShardSummary[];
}

export interface ShardSummary extends Omit<ClusterSummary, 'shards'> {
  /** Its hash slots, such as `0-8191`. Empty until it owns some. */
  readonly slots: string;
  readonly isHot: boolean;
}

/** The answer for the page. */
export interface Fleet {
  readonly clusters: readonly ClusterSummary[];
  /** Time since the last answer of the API server. */
  readonly heardMsAgo: number;
}

/** These are shown only if they are False. If they are Unknown, they only repeat `Available`. */
const SHOWN_WHEN_FALSE: ReadonlySet<string> = new Set<ConditionType>([
  'Writable',
  'MemorySufficient',
  'MembersSpread',
  'UpgradeFinished',
]);
/** These report a risk. If it comes to affect the cluster, the `reason` of the status says so. */
const WARNINGS: ReadonlySet<string> = new Set<ConditionType>([
  'MemorySufficient',
  'MembersSpread',
  'UpgradeFinished',
]);
const HARMLESS_REASONS: ReadonlySet<string> = new Set(['', 'Serving', 'UpgradeUnfinished']);
const ORDER: readonly Health[] = ['down', 'unknown', 'impaired', 'serves', 'hibernated'];

export function fleetOf(clusters: readonly LooseObject[]): ClusterSummary[] {
  const children = Map.groupBy(clusters, (each) => keyOf(each, textOf(shardOf(each)['name'])));
  const childrenOf = (parent: LooseObject): LooseObject[] =>
    isParent(parent) ? (children.get(keyOf(parent, parent.metadata.name)) ?? []) : [];
  const grouped = new Set(clusters.flatMap(childrenOf));
  const summaries = clusters
    .filter((each) => !grouped.has(each))
    .map((each) => (isParent(each) ? shardedSummaryOf(each, childrenOf(each)) : summaryOf(each)));
  return summaries.toSorted((a, b) => {
    const byStanding = ORDER.indexOf(a.standing) - ORDER.indexOf(b.standing);
    return byStanding || compareTexts(`${a.namespace}/${a.name}`, `${b.namespace}/${b.name}`);
  });
}

function keyOf({ metadata }: LooseObject, name: string): string {
  return `${metadata.namespace}/${name}`;
}

function isParent(cluster: LooseObject): boolean {
  return recordOf(cluster['spec'])['shards'] !== undefined;
}

function shardOf(cluster: LooseObject): Readonly<Record<string, unknown>> {
  return recordOf(recordOf(cluster['spec'])['shardOf']);
}

function shardedSummaryOf(parent: LooseObject, children: readonly LooseObject[]): ClusterSummary {
  const own = summaryOf(parent);
  const { members } = recordOf(recordOf(parent['status'])['shards']);
  const owners = Array.isArray(members) ? members.map(recordOf) : [];
  const ranges = new Map(owners.map(({ name, slots }) => [textOf(name), textOf(slots)]));
  const hot = new Set(owners.filter((each) => each['hot'] === true).map(({ name }) => name));
  const isOthersFault = own.conditions.some(
    ({ type, reason }) => type === 'Available' && isShardReason(reason),
  );
  const first: ClusterSummary = isOthersFault ? { ...own, standing: 'impaired' } : own;
  const present = new Map([first, ...children.map(summaryOf)].map((each) => [each.name, each]));
  const missing = {
    ...own,
    standing: 'down' as const,
    reason: 'Missing',
    ready: '',
    leader: '',
    usage: [],
    conditions: [],
  };
  const shards = [...new Set([...ranges.keys(), ...present.keys()])]
    .toSorted((a, b) => a.length - b.length || compareTexts(a, b))
    .map((name) => ({
      ...(present.get(name) ?? missing),
      name,
      slots: ranges.get(name) ?? '',
      isHot: hot.has(name),
    }));
  // Clients do not depend on a new shard yet. The conditions of the parent report its split.
  const needed = shards.filter(({ name }) => name === own.name || ranges.has(name));
  const standing =
    ORDER.find((health) => [own, ...needed].some((each) => each.standing === health)) ?? own.standing;
  const worst = needed.filter((each) => each.standing === standing).map(({ name }) => name);
  const reason =
    worst.length === 0 || (standing === first.standing && standing !== 'down') ? own.reason : worst.join();
  return { ...own, standing, reason, shards };
}

function summaryOf(cluster: LooseObject): ClusterSummary {
  const status = recordOf(cluster['status']);
  const all = Array.isArray(status['conditions']) ? status['conditions'].map(conditionOf) : [];
  const hibernated = all.find(({ type, status: is }) => type === 'Hibernated' && is === 'True');
  const conditions = all.filter(isShown);
  const { namespace = '', name } = cluster.metadata;
  return {
    namespace,
    name,
    standing: hibernated === undefined ? healthOf(all, conditions, textOf(status['reason'])) : 'hibernated',
    ready: textOf(status['ready']),
    leader: textOf(status['leader']),
    image: textOf(recordOf(cluster['spec'])['image']),
    reason: textOf(status['reason']),
    usage: usageOf(status),
    conditions: hibernated === undefined ? conditions : [hibernated],
  };
}

function isShown({ type, status, reason }: ShownCondition): boolean {
  if (reason === NOT_PRIMARY || isUnrequested({ type, reason })) return false;
  if (normalStatus(type) === 'False') return status === 'True';
  return SHOWN_WHEN_FALSE.has(type) ? status === 'False' : status !== 'True';
}

function usageOf(status: Readonly<Record<string, unknown>>): string[] {
  const { data, memory, disk } = recordOf(status['usage']);
  const { role, lag } = recordOf(status['standby']);
  return Object.entries({
    role,
    lag: recordOf(lag)['text'],
    data,
    quota: status['dataQuota'],
    memory,
    disk,
  }).flatMap(([name, value]) => (typeof value === 'string' ? [`${name} ${value}`] : []));
}

function healthOf(all: readonly ShownCondition[], shown: readonly ShownCondition[], reason: string): Health {
  const available = all.find(({ type }) => type === 'Available');
  if (available?.status === 'False') return 'down';
  if (available?.status !== 'True') return 'unknown';
  const isFine = shown.every(({ type }) => WARNINGS.has(type)) && HARMLESS_REASONS.has(reason);
  return isFine ? 'serves' : 'impaired';
}

function conditionOf(value: unknown): ShownCondition {
  const record = recordOf(value);
  const text = (name: string): string => textOf(record[name]);
  return { type: text('type'), status: text('status'), reason: text('reason'), message: text('message') };
}

function recordOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

function compareTexts(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
