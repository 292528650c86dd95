/** What `kv.get` answers about a key that is there, and the problems of reading one. */
import type { Integer } from '../../redis/integer.ts';
import type { ValueType } from '../../kv/heap/value-type.ts';
import { notFound, type Problem } from '../transport/problem.ts';

/** Value, creation and last revision, version, deadline or 0. The value of a collection is null, and its type stands behind. */
export type FoundKey = readonly [string | null, number, number, number, Integer, ValueType?];

const NAMES: Readonly<Record<ValueType, string>> = {
  string: 'a string',
  list: 'a list',
  set: 'a set',
  zset: 'a sorted set',
  hash: 'a hash',
  stream: 'a stream',
};

/** A collection has no bytes that could be its content, and a string has no elements. */
export function wrongType(type: ValueType = 'string'): Problem {
  const how = type === 'string' ? 'without the parameter elements' : 'with GET /v1/kv/{key}?elements=true';
  return {
    status: 409,
    name: 'wrong-type',
    title: 'The key holds another type',
    detail: `the key holds ${NAMES[type]}: read it ${how}`,
    more: { valueType: type },
  };
}

export function noSuchKey(): Problem {
  return notFound('there is no such key');
}
