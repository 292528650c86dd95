/**
 * The parts of a replication status that describe shards. Their types define stored data, so they are not
 * derived from these shapes.
 */
import type { Ownership, SlotRange, Split, SplitTarget } from '../sharding/ownership.ts';
import {
  boolean,
  flag,
  listOf,
  number,
  object,
  optional,
  type Shape,
  text,
  texts,
} from './response-fields.ts';

export const SLOT_RANGE: Shape<SlotRange> = object({ first: number, last: number });

export const OWNERSHIP: Shape<Ownership> = object({
  shard: number,
  slots: SLOT_RANGE,
  shards: listOf(object({ shard: number, firstSlot: number, endpoints: texts })),
  isSweeping: boolean,
  needsJoin: boolean,
  isFenced: flag,
  fences: optional(number),
  origin: optional(text),
});

const SPLIT_FIELDS = { shard: number, slots: SLOT_RANGE, endpoints: texts };
export const SPLIT: Shape<Split> = object(SPLIT_FIELDS);
export const SPLIT_TARGET: Shape<SplitTarget> = object({ ...SPLIT_FIELDS, number });
