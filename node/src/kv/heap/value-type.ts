/** The value types. Records and snapshots store a type as its index here, so the order must never change. */
export const VALUE_TYPES = ['string', 'list', 'set', 'zset', 'hash', 'stream'] as const;

export type ValueType = (typeof VALUE_TYPES)[number];

export type CollectionType = Exclude<ValueType, 'string'>;
