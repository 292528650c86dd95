/** Runs the queued commands that a connection handles itself, and merges their replies with the replica's. */
import { isPublish, messageOf } from '../../../../kv/commands/pubsub/publish.ts';
import { heldRepliesBytesMax, isWorthDropping, REPLY_DROPPED } from '../../../../kv/replies/held-limit.ts';
import { heapBytes } from '../../../../kv/replies/reply-bytes.ts';
import { packed, ReplyPacker } from '../../../../kv/replies/reply-packer.ts';
import { replyTextLength } from '../../../../kv/replies/reply-text.ts';
import { INTERNAL } from '../../../../kv/wrappers/internal-codes.ts';
import {
  type Aggregate,
  eachMember,
  ErrorReply,
  memberCount,
  NullArray,
  OK,
  type PackedReply,
  type Reply,
  takeMembers,
} from '../../../../../lib/redis/reply.ts';
import { Failure } from '../../../../replica/replica-api.ts';
import type { Caller } from '../../client/caller.ts';
import { Confirmations, LaterReply, NoReply, Pushes, RawReply, Verbatim } from '../../wire/client-reply.ts';
import type { ClientReply, CommandResult } from '../../wire/client-reply.ts';
import { fullName } from '../connection-command.ts';
import { publishReply } from '../publish-reply.ts';
import type { CommandQueue, Queued } from './command-queue.ts';

/** `executed` has too few replies if a gateway has repeated another transaction than the one that ran. */
export function execReply(
  queue: CommandQueue,
  executed: Aggregate | PackedReply,
  caller: Caller,
  firstDatabase: number,
): CommandResult {
  const { client, server } = caller;
  const isComplete = !queue.hasLocal && !queue.hasPublish && memberCount(executed) === queue.length;
  const merged = isComplete ? undefined : new MergedReplies(caller, executed);
  const replies = isComplete ? eachMember(executed) : takeMembers(executed);
  let database = firstDatabase;
  for (const queued of queue) {
    const { entry, args } = queued;
    let reply: Reply;
    if (entry.data === undefined) reply = (merged as MergedReplies).run(queued);
    else {
      const { code } = entry.data;
      reply = replies.next().value ?? null;
      if (reply === 0 && isPublish(code))
        reply = (merged as MergedReplies).orPlaceholder(
          publishReply(server.replica.broker, messageOf(code, args)),
        );
      if (code === INTERNAL.select && !(reply instanceof ErrorReply))
        client.database = database = Number(args[0]);
    }
    merged?.add(reply);
    const call = { command: fullName(entry, args), spelling: entry.name, args, database };
    server.diagnostics.executedWithin(client, call, reply);
  }
  // The effect of a queued `CLIENT CACHING` ends with the transaction.
  if (client.tracking !== undefined && queue.hasLocal) client.tracking.isException = false;
  return merged?.finish() ?? executed;
}

class MergedReplies {
  readonly #caller: Caller;
  readonly #packer = new ReplyPacker([]);
  #length = 0;
  /** The memory that is left for the replies of the connection's own commands. */
  #roomBytes: number;
  /** The replies that are not known yet, by their position. */
  readonly #later = new Map<number, LaterReply>();
  /** The commands that have had a reply dropped. They only report, so running them again would be wasted. */
  readonly #dropped = new Set<string>();

  constructor(caller: Caller, executed: Reply) {
    this.#caller = caller;
    const { affordableBytes } = caller.server.replica.limitInputs();
    this.#roomBytes = heldRepliesBytesMax(affordableBytes) - heapBytes(executed);
  }

  /** Returns the command's reply, or a placeholder for it. */
  run({ entry, args }: Queued): Reply {
    const name = fullName(entry, args);
    if (this.#dropped.has(name)) return REPLY_DROPPED;
    const result = entry.run === undefined ? OK : entry.run(this.#caller, args);
    if (result instanceof LaterReply) return this.orPlaceholder(result);
    // `HELLO` and subscriptions have an effect, and their replies are about as small as the queued commands.
    const reply = entry.open || result instanceof Confirmations ? elementOf(result) : this.#ifItFits(result);
    if (reply === REPLY_DROPPED) this.#dropped.add(name);
    return reply;
  }

  /** Takes the result of the next command. */
  orPlaceholder(result: number | LaterReply): Reply {
    if (!(result instanceof LaterReply)) return result;
    this.#later.set(this.#length, result);
    return OK;
  }

  add(reply: Reply): void {
    this.#length += 1;
    this.#packer.add(reply);
  }

  finish(): CommandResult {
    const replies = this.#packer.finish();
    if (this.#later.size === 0) return replies;
    return new LaterReply((resolve) => {
      const known = new Map<number, Reply>();
      for (const [position, later] of this.#later) {
        later.whenKnown((reply) => {
          known.set(position, packed(this.#ifItFits(reply)));
          if (known.size === this.#later.size) resolve(replaced(replies, known));
        });
      }
    });
  }

  #ifItFits(result: ClientReply): Reply {
    const reply = elementOf(result);
    this.#roomBytes -= replyTextLength(reply);
    return this.#roomBytes < 0 && isWorthDropping(reply) ? REPLY_DROPPED : reply;
  }
}

function replaced(replies: Aggregate | PackedReply, replacements: ReadonlyMap<number, Reply>): Reply {
  const packer = new ReplyPacker([]);
  takeMembers(replies).forEach((reply, position) =>
    packer.add(replacements.has(position) ? (replacements.get(position) as Reply) : reply),
  );
  return packer.finish();
}

/** Converts a reply into an element of EXEC's array, in which every command must have one. */
function elementOf(reply: ClientReply): Reply {
  if (
    reply instanceof NoReply ||
    reply instanceof NullArray ||
    reply instanceof Failure ||
    reply instanceof Pushes ||
    reply instanceof RawReply
  )
    return OK;
  if (reply instanceof Confirmations) return reply.pushes.flat();
  return reply instanceof Verbatim ? reply.text : reply;
}
