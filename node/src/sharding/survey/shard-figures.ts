/** The figures of `INFO` that one shard reports, and how they add up to those of the cluster. Pure. */
import { SLOT_RANGE } from '../../../lib/admin-api/ownership-responses.ts';
import {
  listOf,
  nullable,
  number,
  object,
  type Parsed,
  type Shape,
  withDefault,
} from '../../../lib/admin-api/response-fields.ts';
import type { ShardReport } from '../../../lib/admin-api/shards.ts';

/** In these fields, 0 means that there is no limit. */
const LIMITS = ['maxmemory', 'data_quota_configured', 'data_quota_safe', 'db_maxmemory'] as const;

/** The fields of `INFO` that are added up. Those that begin with `db_` describe database 0. */
export const ADDED_FIELDS = [
  ...LIMITS,
  'used_memory',
  'used_memory_process',
  'used_memory_process_peak',
  'used_memory_rss',
  'used_memory_peak',
  'used_memory_dataset',
  'used_memory_overhead',
  'used_memory_startup',
  'db_used_memory',
  'mem_blocked_clients',
  'mem_sessions',
  'mem_cursors',
  'mem_gateways',
  'mem_large_requests',
  'mem_subscriptions',
  'mem_total_replication_buffers',
  'mem_clients_slaves',
  'mem_clients_normal',
  'mem_aof_buffer',
  'total_commands_processed',
  'instantaneous_ops_per_sec',
  'total_net_input_bytes',
  'total_net_output_bytes',
  'total_error_replies',
  'keyspace_hits',
  'keyspace_misses',
  'expired_keys',
  'evicted_keys',
  'pubsubshard_channels',
] as const;

export type AddedField = (typeof ADDED_FIELDS)[number];
export type AddedFields = Readonly<Record<AddedField, number>>;

export function mapAddedFields<Value>(valueOf: (field: AddedField) => Value): Record<AddedField, Value> {
  return Object.fromEntries(ADDED_FIELDS.map((field) => [field, valueOf(field)])) as Record<
    AddedField,
    Value
  >;
}

const DATABASE = object({ index: number, keys: number, expiringKeys: number, meanExpiryMs: number });
export type DatabaseFigures = Parsed<typeof DATABASE>;

export const SHARD_FIGURES = object({
  revision: number,
  /** Null on the target of a split until it has taken its range. */
  slots: nullable(SLOT_RANGE),
  /** The shard that has the hash slots after these, or is about to take them. */
  successor: nullable(number),
  /** They omit foreign keys, and those of a range that is given. */
  databases: listOf(DATABASE),
  /** The keys of the range that is given. */
  given: nullable(DATABASE),
  /** Another release may lack a field. */
  fields: object(mapAddedFields((): Shape<number> => withDefault(number, 0))),
});
export type ShardFigures = Parsed<typeof SHARD_FIGURES>;

export interface ClusterFigures {
  /** The databases that have keys, in ascending order. */
  readonly databases: readonly DatabaseFigures[];
  readonly fields: AddedFields;
}

/**
 * The shards are not measured at the same moment, so a range that moves may be in the figures of both sides
 * of a split, or only among the given keys of its source. It is counted once.
 */
export function addUp(shards: readonly ShardFigures[]): ClusterFigures {
  const serving = shards
    .flatMap(({ slots, ...rest }) => (slots === null ? [] : [{ slots, ...rest }]))
    .toSorted((left, right) => left.slots.first - right.slots.first);
  const counted: ShardFigures[] = [];
  const databases: DatabaseFigures[] = [];
  let nextSlot = 0;
  for (const shard of serving) {
    if (shard.slots.first < nextSlot) continue;
    nextSlot = shard.slots.last + 1;
    counted.push(shard);
    databases.push(...shard.databases);
    const isTaken = serving.some(({ slots }) => slots.first === shard.slots.last + 1);
    if (shard.given !== null && !isTaken) databases.push(shard.given);
  }
  const fields = mapAddedFields((field) => {
    const values = counted.map((shard) => shard.fields[field]);
    return LIMITS.some((limit) => limit === field) && values.includes(0) ? 0 : sumOf(values);
  });
  return { databases: mergeDatabases(databases), fields };
}

function mergeDatabases(parts: readonly DatabaseFigures[]): DatabaseFigures[] {
  const merged = Array.from(
    Map.groupBy(parts, ({ index }) => index),
    ([index, group]) => {
      const expiringKeys = sumOf(group.map((part) => part.expiringKeys));
      const meanExpiryMs = sumOf(
        group.map((part) => part.meanExpiryMs * (part.expiringKeys / expiringKeys || 0)),
      );
      return { index, keys: sumOf(group.map((part) => part.keys)), expiringKeys, meanExpiryMs };
    },
  );
  return merged.filter(({ keys }) => keys > 0).toSorted((left, right) => left.index - right.index);
}

function sumOf(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0);
}

/**
 * Returns the best guess for a shard that does not answer. Its report has only its size, but it is polled all
 * the time.
 */
export function lastKnown(
  answer: ShardFigures | undefined,
  report: ShardReport | null,
): ShardFigures | undefined {
  if (report === null || (answer !== undefined && answer.revision >= report.revision)) return answer;
  const { ownership, target } = report.replication;
  const others = answer?.databases.filter(({ index }) => index !== 0) ?? [];
  const keys = Math.max(0, report.keys - sumOf(others.map((each) => each.keys)));
  const { expiringKeys = 0, meanExpiryMs = 0 } = answer?.databases.find(({ index }) => index === 0) ?? {};
  return {
    revision: report.revision,
    slots: target === null ? (ownership?.slots ?? null) : null,
    successor: null,
    databases: [{ index: 0, keys, expiringKeys: Math.min(expiringKeys, keys), meanExpiryMs }, ...others],
    given: null,
    fields: {
      ...(answer?.fields ?? mapAddedFields(() => 0)),
      used_memory: report.dataBytes,
      used_memory_dataset: report.dataBytes,
      maxmemory: report.quotaBytes,
    },
  };
}
