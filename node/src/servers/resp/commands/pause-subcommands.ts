/** `CLIENT PAUSE` and `CLIENT UNPAUSE` change the pause of this shard, and then that of all others. */
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import { SYNTAX_ERROR } from '../../../kv/error-replies.ts';
import { parsePauseChange } from '../../../replica/pause/pause-change.ts';
import { failureReply } from '../../../replica/replica-api.ts';
import type { Caller } from '../client/caller.ts';
import { onAllShards } from '../cluster/shared-changes.ts';
import { type CommandResult, LaterReply } from '../wire/client-reply.ts';

export function changePause(caller: Caller, args: readonly string[]): CommandResult {
  const change = parsePauseChange(args) ?? SYNTAX_ERROR;
  if (change instanceof ErrorReply) return change;
  return new LaterReply((resolve) =>
    change(caller.server.pause, (failure) => {
      // The reply of a transaction can hold an error, but no failure.
      const result = failure === undefined ? onAllShards(caller, args, OK) : failureReply(failure);
      if (result instanceof LaterReply) result.whenKnown(resolve);
      else resolve(result);
    }),
  );
}
