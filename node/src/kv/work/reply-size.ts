/**
 * Limits the replies that are built as a whole, because each of their texts is a copy in memory. Every
 * replica builds the reply of a write, a transaction or a script, so it must fit the memory budget of the
 * smallest one. Other long replies are streamed, and have no limit (see `lazy-reply.ts`).
 */
import type { ReplyContent } from '../keyspace/data-rules.ts';
import { freeBytes } from './budgets.ts';
import { COPIED_BYTES } from '../limits.ts';
import { type ErrorReply, limitError } from '../../../lib/redis/reply.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';

/** Smaller replies are negligible for any budget, so most commands skip the budget lookup. */
const UNCHECKED_REPLY_BYTES_MAX = 1024 * 1024;

/** Whether a long reply of the current command may be streamed. */
export function mayStream(keyspace: Keyspace): boolean {
  return keyspace.rules.streamsReplies && !keyspace.atomicUnit.rollsBackAtLimit;
}

/** Checks the size of a reply that is built as a whole. */
export function refuseBuilt(
  keyspace: Keyspace,
  bytes: number,
  content: ReplyContent,
): ErrorReply | undefined {
  return bytes <= UNCHECKED_REPLY_BYTES_MAX
    ? undefined
    : keyspace.rules.refuseLargeReply(keyspace, bytes, content);
}

export function refuseLargeReply(keyspace: Keyspace, bytes: number): ErrorReply | undefined {
  const builtBytes = keyspace.atomicUnit.replyCopies * bytes;
  if (builtBytes <= freeBytes(keyspace)) return void keyspace.atomicUnit.expectBytes(builtBytes);
  return limitError(
    `ERR the reply is too large for the memory budget of ${keyspace.atomicUnit.requestBytesMax} bytes, request it in parts`,
  );
}

/** Like `refuseBuilt`, for a reply that is streamed unless a transaction or a script needs it. */
export function refuseUnstreamed(
  keyspace: Keyspace,
  bytes: number,
  content: ReplyContent,
): ErrorReply | undefined {
  return mayStream(keyspace) ? undefined : refuseBuilt(keyspace, bytes, content);
}

/**
 * Checks the size of `count` elements before they are popped. One element is always allowed, because
 * otherwise it would block its queue.
 */
export function refusePopped(
  keyspace: Keyspace,
  count: number,
  bytes: number,
  content: ReplyContent = 'elements',
): ErrorReply | undefined {
  return refuseBuilt(keyspace, keyspace.rules.poppedReplyBytes(count, bytes), content);
}

/** Reads a string for each item, or returns an error as soon as they exceed the size of one reply. */
export function readTexts<Item, Text extends string | null>(
  keyspace: Keyspace,
  items: readonly Item[],
  read: (item: Item) => Text,
  refuse = (bytes: number): ErrorReply | undefined => refuseBuilt(keyspace, bytes, 'values'),
): Text[] | ErrorReply {
  const texts: Text[] = [];
  let bytes = 0;
  for (const item of items) {
    const text = read(item);
    bytes += text?.length ?? 0;
    const refusal = refuse(bytes);
    if (refusal !== undefined) {
      // Charge the work here, because a transaction or a script cannot tell from the error how much was
      // copied.
      keyspace.chargeWork(bytes / COPIED_BYTES);
      return refusal;
    }
    texts.push(text);
  }
  return texts;
}
