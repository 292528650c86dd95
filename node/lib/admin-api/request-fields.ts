/** Validates the fields of admin requests. All functions throw `InvalidInput`. */
import { InvalidInput } from '../errors.ts';
import { CLUSTER_ID } from './replication.ts';

export function parseClusterId(value: unknown, field: string): string {
  if (typeof value === 'string' && CLUSTER_ID.test(value)) return value;
  throw new InvalidInput(field, value, 'must be 32 lowercase hexadecimal digits');
}

export function recordOf(
  value: unknown,
  name: string,
  fieldsKnown: readonly string[],
): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new InvalidInput(name, value, 'must be an object');
  }
  // A misspelled field must not be silently ignored.
  const unknown = Object.keys(value).find((field) => !fieldsKnown.includes(field));
  if (unknown !== undefined) {
    throw new InvalidInput(`a field of ${name}`, unknown, `must be one of ${fieldsKnown.join(', ')}`);
  }
  return value as Record<string, unknown>;
}
