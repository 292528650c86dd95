/** A cluster of three as a console may see it, and ways to break it. */
import { EMPTY_FIGURES } from '../../../../lib/admin-api/testing/empty-figures.ts';
import type { Usage } from '../../../../lib/admin-api/capacity.ts';
import type { MemberStatus } from '../../../../lib/admin-api/replica-status.ts';
import { type OutageDurations, type Asked, type ClusterView, viewOf } from '../console/cluster-view.ts';
import type { ConsoleStatus } from '../console/console-status.ts';

const IDS = ['00000000000a', '00000000000b', '00000000000c', '00000000000d', '00000000000e'] as const;
export const [A, B, C, D] = IDS;

export interface World {
  readonly here: ConsoleStatus;
  readonly asked: Map<string, Asked>;
  readonly outages: OutageDurations;
}

export function member(id: string, changes: Partial<MemberStatus> = {}): MemberStatus {
  const host = `shop-${IDS.indexOf(id as typeof A)}.peers.shop.svc`;
  const ports = { redisPort: 6_379, clusterPort: 6_380, httpPort: 8_080, adminPort: 9_379, peerPort: 7_379 };
  const link = { connected: true, lagSlots: undefined, roundTripMs: undefined };
  return { id, voter: true, addresses: { host, ...ports }, ...link, ...changes };
}

export const MEMBERS = [member(A), member(B), member(C)];

const MIB = 1024 * 1024;

export const USAGE: Usage = {
  dataBytes: 10,
  safeQuotaBytes: 229 * MIB,
  configuredQuotaBytes: 0,
  budgetEnforced: true,
  memoryBytes: 128 * MIB,
  memoryLimitBytes: 512 * MIB,
  diskUsedBytes: 1024 * MIB,
  diskTotalBytes: 10_240 * MIB,
};

/** The status of a healthy replica. A is the leader. */
export function status(id: string, changes: Partial<ConsoleStatus> = {}): ConsoleStatus {
  return {
    ...EMPTY_FIGURES,
    release: '0.6.0',
    version: 7,
    supports: 7,
    id,
    cluster: 'c'.repeat(32),
    role: id === A ? 'leader' : 'follower',
    leader: A,
    ballot: `4.${A}`,
    promised: `4.${A}`,
    chosen: 5_000,
    applied: 5_000,
    durable: 5_000,
    revision: 4_900,
    keys: 10,
    digest: { slot: 0, value: '' },
    ready: true,
    unreadyReasons: [],
    uptimeMs: 60_000,
    members: MEMBERS,
    removed: [],
    changeUnderWay: id === A ? false : undefined,
    data: { bytes: 10, evictableBytes: 0, quotaBytes: 0, diskFull: false },
    latencies: undefined,
    writeUnderWayMs: 0,
    recentEvents: [],
    ...changes,
  };
}

export function answers(...statuses: readonly ConsoleStatus[]): Map<string, Asked> {
  return new Map(statuses.map((each) => [each.id, { kind: 'answer', status: each }]));
}

export function viewWith(
  here: ConsoleStatus,
  asked: ReadonlyMap<string, Asked>,
  outages = HEALTHY,
): ClusterView {
  return { ...viewOf(here, asked), ...outages };
}

export const HEALTHY: OutageDurations = { leaderlessMs: 0, blockedMs: 0 };
export const REFUSED: Asked = { kind: 'refused', why: 'it answers 401' };
export const SILENT: Asked = { kind: 'silent', why: 'no process listens at its address' };

export function cutFrom(...ids: readonly string[]): MemberStatus[] {
  return MEMBERS.map((each) => ({ ...each, connected: !ids.includes(each.id) }));
}

/** Three healthy replicas; A leads, and B serves the page. */
export function world(changes: Partial<World> = {}): World {
  return { here: status(B), asked: answers(status(A), status(C)), outages: HEALTHY, ...changes };
}

/** A silent member has no link, either. */
export function withAsked(...entries: readonly (readonly [string, Asked])[]): World {
  const silent = entries.filter(([, { kind }]) => kind === 'silent').map(([id]) => id);
  const all = world({ here: status(B, { members: cutFrom(...silent) }) });
  for (const [id, asked] of entries) all.asked.set(id, asked);
  return all;
}

export function answer(id: string, changes: Partial<ConsoleStatus>): readonly [string, Asked] {
  return [id, { kind: 'answer', status: status(id, changes) }];
}
