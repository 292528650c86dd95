/** Conditions on the current value of a string, which make `SET` and `DELEX` a compare-and-swap. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { orRefuse, refuse } from '../../declaration/argument-reader.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { refuseCost, runAtOnce } from '../../work/long-work.ts';
import { DIGEST_DIGITS, digestWork } from './digests.ts';

export const VALUE_CONDITIONS = ['IFEQ', 'IFNE', 'IFDEQ', 'IFDNE'] as const;
export type ValueCondition = (typeof VALUE_CONDITIONS)[number];

const INVALID_DIGEST = new ErrorReply(`ERR must be exactly ${DIGEST_DIGITS} hexadecimal characters`);

/** `record` must be a string. An absent key differs from every value and every digest. */
export function meetsValueCondition(
  keyspace: Keyspace,
  record: KeyRecord | undefined,
  condition: ValueCondition,
  operand: string,
): boolean {
  const matches = condition === 'IFEQ' || condition === 'IFNE' ? hasValue : hasDigest;
  const isMatch = record !== undefined && matches(keyspace, record, operand);
  return isMatch === (condition === 'IFEQ' || condition === 'IFDEQ');
}

function hasValue(keyspace: Keyspace, record: KeyRecord, value: string): boolean {
  return record.valueBytes === value.length && keyspace.strings.read(record) === value;
}

/** Like Redis, this checks only the length of the digest, and only if the key exists. */
function hasDigest(keyspace: Keyspace, record: KeyRecord, digest: string): boolean {
  if (digest.length !== DIGEST_DIGITS) refuse(INVALID_DIGEST);
  const { cost, steps } = digestWork(keyspace, record);
  orRefuse(refuseCost(keyspace, cost));
  return runAtOnce(keyspace, steps) === digest.toLowerCase();
}
