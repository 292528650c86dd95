/** Decides whether a database offers search. Every search command begins with this check. */
import { limitError } from '../../../../lib/redis/reply.ts';
import { refuse } from '../../declaration/argument-reader.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';

const SHARDED = limitError(
  'ERR PaxosKV does not support search in a sharded database; use a database other than 0, or a cluster without shards',
);

export function requireSearch(keyspace: Keyspace): void {
  if (keyspace.indexes.isSharded) refuse(SHARDED);
}
