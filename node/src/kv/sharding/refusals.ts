/** The replies with which a shard refuses a request. None of them has changed anything. */
import { ErrorReply } from '../../redis/reply.ts';

/** It names no address, because replies enter the digest. The server turns it into a redirection. */
export class NotOwned extends ErrorReply {
  readonly slot: number;
  constructor(slot: number) {
    super(`CLUSTERDOWN Hash slot ${slot} is not served by this shard`);
    this.slot = slot;
  }
}

export const CROSS_SLOT = new ErrorReply("CROSSSLOT Keys in request don't hash to the same slot");

/** Refuses a command over all keys while a range may still return to this shard. The server tries again. */
export const SPLIT_PENDING = new ErrorReply(
  'CLUSTERDOWN a split of this shard has not finished; this request was not executed and can be retried',
);
