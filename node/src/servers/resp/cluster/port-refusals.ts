/** The errors with which the ports of a sharded cluster refuse a request, or give up holding it. */
import { SHARDED_ERROR_PREFIX } from '../../../../lib/sharding/redis-port-refusal.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';

export function useClusterPort(clusterPort: number | undefined, what = 'database 0'): ErrorReply {
  const port = clusterPort === undefined ? 'the cluster port' : `the cluster port (${clusterPort})`;
  return new ErrorReply(
    `${SHARDED_ERROR_PREFIX}, so the Redis port does not serve ${what}: connect a cluster client to ${port}, or use a gateway`,
  );
}

export const ONLY_ON_FIRST_SHARD = new ErrorReply(
  'ERR only shard 0 has databases other than 0: connect to the Redis port of shard 0, or use a gateway',
);

export const EVENTS_OF_ONE_SHARD = new ErrorReply(
  `${SHARDED_ERROR_PREFIX}, so this subscription would miss the notifications of other shards' keys: subscribe on the cluster port of every shard, or use a gateway`,
);

export const SYNC_OF_ONE_SHARD = new ErrorReply(
  `${SHARDED_ERROR_PREFIX}, so SYNC would send only a part of the data: use paxosctl export, or send SYNC to the cluster port of every shard`,
);

export const SYNC_OF_FOREIGN_KEYS = new ErrorReply(
  'ERR this shard may hold keys of another shard: send SYNC again when its split or recovery has finished',
);

export const NOT_TAKEN = new ErrorReply(
  'CLUSTERDOWN this shard has not taken over its hash slots yet; this request was not executed and can be retried',
);

export function unknownOwner(slot: number): ErrorReply {
  return new ErrorReply(
    `CLUSTERDOWN the shard of hash slot ${slot} has not reported its address; this request was not executed and can be retried`,
  );
}

export const CHANNEL_MOVED = new ErrorReply(
  'ERR the shard channel has moved to another shard since the command was queued: subscribe again',
);
