/** What an archive says about its shard, so that a restore can find all shards without loading their data. */
import type { ReplicationStatus } from '../../../lib/admin-api/replication.ts';
import { MalformedResponse, ResponseFields } from '../../../lib/admin-api/response-fields.ts';
import { Corruption } from '../../../lib/errors.ts';
import { decodeReceipt } from '../../../src/replication/receipt.ts';
import { jsonObject } from '../../client/problem.ts';

/** Archives store it as JSON, so the names of its fields must not change. */
export interface ShardRecord {
  readonly lineage: string;
  readonly shard: number;
  /** False for the target of a split, until it takes its range. */
  readonly isOwner: boolean;
  /** The log time of its `take`, if it has logged one. */
  readonly takenAtMs: number | null;
  /** The shards that are known to have taken their range. */
  readonly shards: readonly { readonly shard: number }[];
  /** The target of a split that is given and not closed. */
  readonly givenTo: { readonly shard: number; readonly cluster: string } | null;
}

/** Returns undefined unless the cluster is a shard that has joined, or the target of a split. */
export function shardRecordOf(status: ReplicationStatus | undefined): ShardRecord | undefined {
  if (status === undefined || status.ownership === null || status.ownership.needsJoin) return undefined;
  const { lineage, ownership, target, taken, handover } = status;
  const isOwner = target === null;
  return {
    lineage,
    shard: (target ?? ownership).shard,
    isOwner,
    takenAtMs: decodeReceipt(taken?.receipt ?? '')?.position.stampMs ?? null,
    shards: ownership.shards.map(({ shard }) => ({ shard })),
    givenTo:
      isOwner && handover?.phase === 'given' && handover.split !== null
        ? { shard: handover.split.shard, cluster: handover.to }
        : null,
  };
}

/** Throws `Corruption`. */
export function decodeShardRecord(bytes: Buffer): ShardRecord {
  try {
    const fields = new ResponseFields(jsonObject(bytes));
    return {
      lineage: fields.text('lineage'),
      shard: fields.number('shard'),
      isOwner: fields.boolean('isOwner'),
      takenAtMs: fields.numberOrNull('takenAtMs') ?? null,
      shards: fields.objects('shards').map((each) => ({ shard: each.number('shard') })),
      givenTo: fields.objectOrNull('givenTo', (to) => ({
        shard: to.number('shard'),
        cluster: to.text('cluster'),
      })),
    };
  } catch (cause) {
    throw cause instanceof MalformedResponse ? new Corruption(cause.message, { cause }) : cause;
  }
}
