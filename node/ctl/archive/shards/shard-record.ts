/** What an archive says about its shard, so that a restore can find all shards without loading their data. */
import type { ReplicationStatus } from '../../../lib/admin-api/replication.ts';
import {
  boolean,
  listOf,
  MalformedResponse,
  nullable,
  number,
  object,
  type Parsed,
  parseResponse,
  text,
} from '../../../lib/admin-api/response-fields.ts';
import { Corruption } from '../../../lib/errors.ts';
import { decodeReceipt } from '../../../src/replication/receipt.ts';
import { jsonObject } from '../../client/problem.ts';

const SHARD_RECORD = object({
  lineage: text,
  shard: number,
  /** False for the target of a split, until it takes its range. */
  isOwner: boolean,
  /** The log time of its `take`, if it has logged one. */
  takenAtMs: nullable(number),
  /** The shards that are known to have taken their range. */
  shards: listOf(object({ shard: number })),
  /** The target of a split that is given and not closed. */
  givenTo: nullable(object({ shard: number, cluster: text })),
});

/** Archives store it as JSON, so the names of its fields must not change. */
export type ShardRecord = Parsed<typeof SHARD_RECORD>;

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
    return parseResponse(SHARD_RECORD, jsonObject(bytes));
  } catch (cause) {
    throw cause instanceof MalformedResponse ? new Corruption(cause.message, { cause }) : cause;
  }
}
