/** Makes one `SCAN` from those of all shards, in the order of their hash slots. */
import { ALL_SLOTS, type Ownership } from '../../../../lib/sharding/ownership.ts';
import { CURSORS_PER_SHARD } from '../../../../lib/gateway-protocol/shard-rules.ts';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';

/** `args` must begin with a cursor of this shard. */
export function withOwnCursor(args: readonly string[], { shard }: Ownership): readonly string[] {
  return shard === 0 ? args : args.with(0, String(Number(args[0]) % CURSORS_PER_SHARD));
}

/**
 * The next shard is chosen only when this one's part ends. A range that was split off in the meantime is thus
 * scanned from its beginning.
 */
export function withClusterCursor(page: readonly Reply[], { shard, slots, shards }: Ownership): Reply {
  if (page[0] !== '0') return page.with(0, String(shard * CURSORS_PER_SHARD + Number(page[0])));
  if (slots.last === ALL_SLOTS.last) return page;
  const next = shards.find(({ firstSlot }) => firstSlot === slots.last + 1);
  if (next !== undefined) return page.with(0, String(next.shard * CURSORS_PER_SHARD));
  return new ErrorReply(
    `CLUSTERDOWN the scan cannot continue, because hash slot ${slots.last + 1} has no shard`,
  );
}
