/**
 * Shards and the targets of splits identify themselves when they poll each other. A shard that has forgotten
 * a split in a forced recovery thus still hears from its target, which `paxosctl shards join` checks.
 */
import { isFenced, type ReplicationStatus } from './replication.ts';
import {
  boolean,
  listOf,
  number,
  object,
  type Parsed,
  parseResponse,
  text,
  withDefault,
} from './response-fields.ts';
import { shardOf } from './shards.ts';

export const CALLERS_ROUTE = '/v1/shard/callers';
export const CALLER_HEADER = 'paxoskv-caller';
/** A fenced shard adds this header, so that the status of the shard that has displaced it can say so. */
export const FENCED_HEADER = 'paxoskv-fenced';
/** A running group polls again within this time, even if it first tries two replicas that do not respond. */
export const CALL_INTERVAL_MS_MAX = 6_000;

const SHARD_CALLER = object({
  lineage: text,
  cluster: text,
  shard: number,
  /** The address from which it has called. */
  host: text,
  isFenced: withDefault(boolean, false),
});
export type ShardCaller = Parsed<typeof SHARD_CALLER>;

const SHARD_CALLERS = object({
  /** The groups that have polled this replica within the last interval. */
  callers: listOf(SHARD_CALLER),
  /** False until the replica has been listening for a whole interval. */
  isComplete: boolean,
});
export type ShardCallers = Parsed<typeof SHARD_CALLERS>;

export function callerHeaders(status: ReplicationStatus): Record<string, string> {
  const caller = { [CALLER_HEADER]: `${status.lineage} ${status.cluster} ${shardOf(status) ?? 0}` };
  return isFenced(status) ? { ...caller, [FENCED_HEADER]: 'true' } : caller;
}

/** Returns undefined if the header is malformed. */
export function parseCaller(header: string, host: string, saysFenced: boolean): ShardCaller | undefined {
  const [, lineage = '', cluster, shard] = /^([0-9a-f]{32}) ([0-9a-f]{32}) (\d\d?)$/.exec(header) ?? [];
  return cluster === undefined
    ? undefined
    : { lineage, cluster, shard: Number(shard), host, isFenced: saysFenced };
}

/** @throws {MalformedResponse} */
export function parseShardCallers(response: unknown): ShardCallers {
  return parseResponse(SHARD_CALLERS, response);
}
