/**
 * How full the cluster is. The figures change all the time, so the status gets new ones only when they differ
 * noticeably. An idle cluster then causes no writes.
 */
import { isShardReason } from '../resource/status/conditions.ts';
import { reportsOf } from './cluster-view.ts';
import type { ClusterState } from './cluster-state.ts';
import type { Condition } from './decision.ts';
import type { RecordedUsage } from './observed.ts';

const MIB = 1024 * 1024;
const UPDATE_INTERVAL_MS = 30_000;
const NOTICEABLE_SHARE = 0.1;
/** The garbage collections of an idle replica change its memory by less than this. */
const NOTICEABLE_MEMORY_BYTES = 48 * MIB;
const FIGURES = [
  'dataBytes',
  'residentBytes',
  'coldBytes',
  'coldWaitSeconds',
  'memoryBytes',
  'memoryLimitBytes',
  'diskBytes',
  'diskSizeBytes',
] as const;

/** Keeps the last figures while no replica reports any. */
export function usageOf(state: ClusterState, conditions: readonly Condition[]): RecordedUsage | undefined {
  const { usage: before, conditions: earlier } = state.observed.status;
  const now = reportedUsage(state);
  if (now === undefined || before === undefined) return now ?? before;
  // The figures must explain why writes are refused, or no longer are.
  const isWritableSame = writableReason(conditions) === writableReason(earlier);
  const isDue = now.reportedMs - before.reportedMs >= UPDATE_INTERVAL_MS && differNoticeably(now, before);
  return isDue || !isWritableSame ? now : before;
}

function reportedUsage({ observed, clusterId, view }: ClusterState): RecordedUsage | undefined {
  if (clusterId === undefined) return undefined;
  const all = reportsOf(observed, clusterId).map(([, { usage }]) => usage);
  const [memory] = all.toSorted(
    (a, b) => a.memoryLimitBytes - a.memoryBytes - (b.memoryLimitBytes - b.memoryBytes),
  );
  const [disk] = all.toSorted(
    (a, b) => a.diskTotalBytes - a.diskUsedBytes - (b.diskTotalBytes - b.diskUsedBytes),
  );
  if (memory === undefined || disk === undefined) return undefined;
  return {
    dataBytes: view?.leader.report?.usage.dataBytes ?? Math.max(...all.map(({ dataBytes }) => dataBytes)),
    residentBytes: Math.max(...all.map(({ dataBytes, residentBytes = dataBytes }) => residentBytes)),
    coldBytes: Math.max(...all.map(({ coldBytes = 0 }) => coldBytes)),
    coldWaitSeconds: Math.round(Math.max(...all.map(({ coldWaitedMs = 0 }) => coldWaitedMs)) / 1000),
    memoryBytes: memory.memoryBytes,
    memoryLimitBytes: memory.memoryLimitBytes,
    // Some file systems claim exabytes, which the status cannot hold.
    diskBytes: Math.min(disk.diskUsedBytes, Number.MAX_SAFE_INTEGER),
    diskSizeBytes: Math.min(disk.diskTotalBytes, Number.MAX_SAFE_INTEGER),
    reportedMs: observed.nowMs,
  };
}

function differNoticeably(now: RecordedUsage, before: RecordedUsage): boolean {
  return FIGURES.some((field) => {
    const changeMin = field === 'memoryBytes' || field === 'residentBytes' ? NOTICEABLE_MEMORY_BYTES : 0;
    return Math.abs(now[field] - before[field]) > Math.max(changeMin, before[field] * NOTICEABLE_SHARE);
  });
}

function writableReason(conditions: readonly Condition[]): string | undefined {
  const reason = conditions.find(({ type }) => type === 'Writable')?.reason;
  return isShardReason(reason) ? 'AcceptsWrites' : reason;
}
