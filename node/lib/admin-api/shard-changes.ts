/** How a change of users or settings travels from one shard to the others. */

/** With this header, a request that changes users or settings concerns only the shard that receives it. */
export const SCOPE_HEADER = 'PaxosKV-Scope';
export const ONE_SHARD: Readonly<Record<string, string>> = { [SCOPE_HEADER]: 'shard' };

/** In the response to another shard: the shards that the receiver knew of when it had made the change. */
export const KNOWN_SHARDS_HEADER = 'PaxosKV-Known-Shards';

/** Takes a command that a Redis client has sent to another shard, which has checked the client's password. */
export const CHANGES_ROUTE = '/v1/shard/changes';
