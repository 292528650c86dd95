/** The replies with which a shard refuses a request (invariant RedirectionChangesNothing). */
import { ErrorReply } from '../../../lib/redis/reply.ts';

/**
 * Like the error of a limit, it rolls back the transaction or script in which it occurs. It then becomes the
 * reply to the whole request.
 */
class ShardRefusal extends ErrorReply {
  constructor(message: string) {
    super(message, message);
  }
}

/** It names no address, because replies enter the digest. The server turns it into a redirection. */
export class NotOwned extends ShardRefusal {
  readonly slot: number;
  constructor(slot: number) {
    super(`CLUSTERDOWN Hash slot ${slot} is not served by this shard`);
    this.slot = slot;
  }
}

export const CROSS_SLOT = new ShardRefusal("CROSSSLOT Keys in request don't hash to the same slot");

export const CROSS_DATABASE = new ShardRefusal(
  'ERR database 0 is sharded, so one request cannot use both it and another database',
);

export const FOREIGN_PATTERN = new ShardRefusal(
  'CROSSSLOT a BY or GET pattern of SORT must have the hash tag of the sorted key before its first *',
);

export const ALL_SLOTS_IN_SCRIPT = new ShardRefusal(
  'CROSSSLOT a script can use only one hash slot, so it cannot count, list or delete all keys; KEYS and SCAN need a pattern with a hash tag before any wildcard',
);

/** Refuses a command over all keys while a range may still return to this shard. The server tries again. */
export const SPLIT_PENDING = new ShardRefusal(
  'CLUSTERDOWN a split of this shard has not finished; this request was not executed and can be retried',
);

export const AWAITS_JOIN = new ShardRefusal(
  'CLUSTERDOWN this shard was restored or recovered, and has not joined the other shards: run paxosctl shards join',
);

export function isShardRefusal(outcome: unknown): boolean {
  return outcome instanceof ShardRefusal;
}

/** Whether the request is to be sent again, later or to another shard. No session keeps such a reply. */
export function isRerouted(outcome: unknown): boolean {
  return outcome instanceof NotOwned || outcome === SPLIT_PENDING;
}
