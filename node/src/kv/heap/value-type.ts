/** The types of values. Records and snapshots name a type by its place here, so none ever gets another one. */
export const VALUE_TYPES = ['string', 'list', 'set', 'zset', 'hash', 'stream'] as const;

export type ValueType = (typeof VALUE_TYPES)[number];

export type CollectionType = Exclude<ValueType, 'string'>;
