/** Protects a standby or a live import, which would stop working if sharding were enabled. */
import { IMPORT_STATE_KEY } from '../../kv/state/import-state.ts';
import type { Store } from '../../kv/store.ts';

/** Returns why `enable` must not be logged. The log itself refuses it if the cluster is sharded. */
export function enableObstacle({ state, databases }: Store, hasStandby: boolean): string | undefined {
  if (state.shard !== undefined) return undefined;
  if (hasStandby)
    return 'a standby has recently followed this cluster, and a sharded cluster cannot have one. Stop its replicator, and try again in a minute';
  const importing = databases.all.find(({ keyspace }) => keyspace.find(IMPORT_STATE_KEY) !== undefined);
  if (importing === undefined) return undefined;
  return `an import from Redis is unfinished, and could not continue in a sharded cluster. Finish it first, or abandon it by deleting the key ${IMPORT_STATE_KEY} in database ${importing.storage.index}`;
}
