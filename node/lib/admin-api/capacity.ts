/** The part of a replica's status that tells how full it is, and whether it refuses writes. */
import type { ResponseFields } from './response-fields.ts';

export interface Usage {
  /** The size of the data, as the quota counts it. */
  readonly dataBytes: number;
  /**
   * The largest data size since the newest snapshot, which the replica must hold when it restarts. After the
   * replica starts, this field may be absent until the next snapshot.
   */
  readonly peakDataBytes?: number;
  /** The data size that the smallest member can hold, or 0 until the cluster has agreed on it. */
  readonly safeQuotaBytes: number;
  /** The setting `maxmemory` or the leader's `--data-quota`, or 0 if there is neither. */
  readonly configuredQuotaBytes: number;
  /** False in an upgraded cluster that is exempt from the safe quota. */
  readonly budgetEnforced: boolean;
  /** The resident memory of the process, without the page cache. */
  readonly memoryBytes: number;
  readonly memoryLimitBytes: number;
  /** All space in the file system of the data directory that is not available to the replica. */
  readonly diskUsedBytes: number;
  /** The size of that file system, or 0 if it has not reported one. */
  readonly diskTotalBytes: number;
}

export type RefusalCause = 'quota' | 'disk' | 'memory';

export interface WritesRefused {
  readonly cause: RefusalCause;
  /** A complete sentence with the figures. */
  readonly message: string;
}

export interface Capacity {
  /** Releases before 0.3.0 do not report this. */
  readonly usage?: Usage;
  /**
   * Present while the replica refuses writes that add data, to any database. Releases before 0.3.0 do not
   * report this.
   */
  readonly writesRefused?: WritesRefused;
}

/** What to do about each cause of refused writes. */
export const REFUSAL_ADVICE: Readonly<Record<RefusalCause, string>> = {
  quota:
    'Delete keys, set an eviction policy, or raise the quota: maxmemory or --data-quota if one is set, and otherwise the memory limit of all replicas.',
  disk: 'Enlarge the volume, remove other files from it, or delete keys. Writes then resume without a restart.',
  memory: 'Writes resume when the replica uses less memory. If this recurs, raise its memory limit.',
};

/** @throws {MalformedResponse} */
export function parseCapacity(status: ResponseFields): Capacity {
  const writesRefused = status.has('writesRefused')
    ? parseRefusal(status.object('writesRefused'))
    : undefined;
  return {
    ...(status.has('usage') ? { usage: parseUsage(status.object('usage')) } : {}),
    ...(writesRefused === undefined ? {} : { writesRefused }),
  };
}

function parseUsage(fields: ResponseFields): Usage {
  return {
    dataBytes: fields.number('dataBytes'),
    ...(fields.has('peakDataBytes') ? { peakDataBytes: fields.number('peakDataBytes') } : {}),
    safeQuotaBytes: fields.number('safeQuotaBytes'),
    configuredQuotaBytes: fields.number('configuredQuotaBytes'),
    budgetEnforced: fields.boolean('budgetEnforced'),
    memoryBytes: fields.number('memoryBytes'),
    memoryLimitBytes: fields.number('memoryLimitBytes'),
    diskUsedBytes: fields.number('diskUsedBytes'),
    diskTotalBytes: fields.number('diskTotalBytes'),
  };
}

/** A cause that a newer release has added is ignored, like a new field. It must not invalidate the status. */
function parseRefusal(fields: ResponseFields): WritesRefused | undefined {
  const cause = fields.text('cause');
  return isKnownCause(cause) ? { cause, message: fields.text('message') } : undefined;
}

function isKnownCause(cause: string): cause is RefusalCause {
  return Object.hasOwn(REFUSAL_ADVICE, cause);
}
