/** Reads the parts of a replication status that describe shards. */
import type { KnownShard, Ownership, SlotRange, Split, SplitTarget } from '../sharding/ownership.ts';
import type { ResponseFields } from './response-fields.ts';

export function readOwnership(fields: ResponseFields): Ownership {
  return {
    shard: fields.number('shard'),
    slots: readSlotRange(fields.object('slots')),
    shards: fields.objects('shards').map(readKnownShard),
    isSweeping: fields.boolean('isSweeping'),
    needsJoin: fields.boolean('needsJoin'),
    ...(fields.has('isFenced') && fields.boolean('isFenced') ? { isFenced: true } : {}),
    ...(fields.has('fences') ? { fences: fields.number('fences') } : {}),
    ...(fields.has('origin') ? { origin: fields.text('origin') } : {}),
  };
}

export function readSplit(fields: ResponseFields): Split {
  return {
    shard: fields.number('shard'),
    slots: readSlotRange(fields.object('slots')),
    endpoints: fields.texts('endpoints'),
  };
}

export function readSplitTarget(fields: ResponseFields): SplitTarget {
  return { ...readSplit(fields), number: fields.number('number') };
}

export function readSlotRange(fields: ResponseFields): SlotRange {
  return { first: fields.number('first'), last: fields.number('last') };
}

function readKnownShard(fields: ResponseFields): KnownShard {
  return {
    shard: fields.number('shard'),
    firstSlot: fields.number('firstSlot'),
    endpoints: fields.texts('endpoints'),
  };
}
