/** The part of `MEMORY USAGE` that needs the store. */
import { elementMemory } from '../../pages/collection-value.ts';
import type { Command } from '../../declaration/command.ts';
import { RECORD_BYTES } from '../../limits.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import { command } from '../../declaration/declaration.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { MEMORY_USAGE_CODE } from '../../scripts/memory-usage.ts';
import { keyAt } from '../../declaration/key-specs.ts';

export const MEMORY_USAGE: Command = command({
  syntax: 'kv.memory.usage key',
  summary: 'Return the size of a key',
  group: 'internal',
  code: MEMORY_USAGE_CODE,
  flags: ['readonly'],
  keys: [keyAt(1, 'RO')],
  run: memoryUsage,
});

/** Scripts can call this, so it must use only the replicated data size, and never the actual pages. */
function memoryUsage(keyspace: Keyspace, [key]: Arguments<1>): Reply {
  const record = keyspace.find(key);
  if (record === undefined) return null;
  const elements = record.type === 'string' ? 0 : elementMemory(record.type, record.value);
  return RECORD_BYTES + key.length + record.valueBytes + elements;
}
