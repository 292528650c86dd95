/** Makes `CLIENT PAUSE`, and the `ACL` and `CONFIG SET` commands of a direct client, cover all shards. */
import { CHANGES_ROUTE } from '../../../../lib/admin-api/shard-changes.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { Caller } from '../client/caller.ts';
import { type ClientReply, type CommandResult, LaterReply } from '../wire/client-reply.ts';

/**
 * Called when this shard has applied the command with these logged arguments. The client gets `reply` once all
 * shards have.
 */
export function onAllShards(
  { client, server }: Caller,
  args: readonly string[],
  reply: ClientReply,
): CommandResult {
  const { sharding, loop } = server;
  const spread = sharding?.directory.spread?.bind(sharding.directory);
  if (sharding?.isSharded !== true || spread === undefined) return reply;
  const { user } = client.login;
  return new LaterReply((resolve) => {
    // The replica must not be called from within its own turn.
    loop.defer(() => {
      void spread({ method: 'POST', path: CHANGES_ROUTE, body: JSON.stringify({ user, args }) }).then(
        ({ shortfall }) =>
          resolve(shortfall === undefined ? reply : new ErrorReply(`UNKNOWNOUTCOME ${shortfall}`)),
      );
    });
  });
}
