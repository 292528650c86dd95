export const VALUE_TYPES = ['string', 'list', 'set', 'zset', 'hash', 'stream', 'json', 'bloom'] as const;

export type ValueType = (typeof VALUE_TYPES)[number];

export type CollectionType = Exclude<ValueType, 'string'>;

/**
 * How a record holds its value. `pieces` is a long string, whose record only points to its pieces. Records
 * and snapshots store a type as its index here, so the order must never change.
 */
export const STORED_TYPES = [
  'string',
  'list',
  'set',
  'zset',
  'hash',
  'stream',
  'pieces',
  'json',
  'bloom',
] as const;

export type StoredType = (typeof STORED_TYPES)[number];

/** The first byte of a value that points to pages, unless its type is `string`. */
export const SEQUENCES_TAG = 1;

export function valueTypeOf(type: StoredType): ValueType {
  return type === 'pieces' ? 'string' : type;
}

/** Whether search indexes can cover keys of this type. */
export function isDocumentType(type: StoredType): type is 'hash' | 'json' {
  return type === 'hash' || type === 'json';
}
