/** Conditions on the current value of a string, which make `SET` and `DELEX` a compare-and-swap. */
import type { KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';

export const VALUE_CONDITIONS = ['IFEQ', 'IFNE'] as const;
export type ValueCondition = (typeof VALUE_CONDITIONS)[number];

/** `record` must be a string. An absent key differs from every value. */
export function meetsValueCondition(
  keyspace: Keyspace,
  record: KeyRecord | undefined,
  condition: ValueCondition,
  operand: string,
): boolean {
  const isEqual = record?.valueBytes === operand.length && keyspace.strings.read(record) === operand;
  return isEqual === (condition === 'IFEQ');
}
