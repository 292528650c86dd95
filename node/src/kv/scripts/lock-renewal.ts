/**
 * Recognizes how BullMQ, Redlock and others renew a lock in a script: they set it again, with the same value
 * and a new TTL. That adds no data, so it is allowed over the quota. Otherwise a worker would lose the lock
 * of every long job in a full store, and could not complete the job to free its space.
 */
import type { Command } from '../declaration/command.ts';
import { asKeyword } from '../declaration/keyword.ts';
import type { StoreScope } from '../scope/store-scope.ts';

const TTL_OPTIONS: ReadonlySet<string> = new Set(['EX', 'PX', 'EXAT', 'PXAT']);

export function isLockRenewal({ keyspace }: StoreScope, command: Command, args: readonly string[]): boolean {
  if (command.name !== 'SET') return false;
  const [key = '', value = '', ...options] = args;
  if (!options.some((option) => TTL_OPTIONS.has(asKeyword(option)))) return false;
  const record = keyspace.find(key);
  return record?.type === 'string' && record.valueBytes === value.length && record.value === value;
}
