/** Each text of a reply is a copy in the JavaScript heap, so commands count their bytes while they read. */
import { COPIED_BYTES, CREATED_KEY_BYTES_MAX, REPLY_BYTES_MAX } from '../limits.ts';
import {
  type ErrorReply,
  KeyedReply,
  limitError,
  MapReply,
  PairsReply,
  type Reply,
  SetReply,
} from '../../redis/reply.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';

export const REPLY_TOO_LARGE = limitError(
  `ERR the reply is too large: the limit is ${REPLY_BYTES_MAX} bytes, request it in parts`,
);

/**
 * In a transaction or a script every replica builds the reply, so it must fit the memory budget of the
 * smallest one.
 */
export function refuseOverBudget(keyspace: Keyspace, replyBytes: number): ErrorReply | undefined {
  if (replyBytes <= UNCHECKED_REPLY_BYTES_MAX || !keyspace.atomicUnit.rollsBackAtLimit) return undefined;
  const budgetBytes = keyspace.atomicUnit.memoryBudgetBytes;
  if (keyspace.atomicUnit.heldBytes + replyBytes <= budgetBytes) return undefined;
  return limitError(
    `ERR the reply is too large for the memory budget of ${budgetBytes} bytes, request it in parts`,
  );
}

/** Smaller replies are negligible for any budget, so most commands skip the budget lookup. */
const UNCHECKED_REPLY_BYTES_MAX = 1024 * 1024;

/** The most that RESP adds to a popped element: lengths, line ends and a score. */
const FRAMING_BYTES = 64;

/**
 * Returns the maximum size of `count` popped elements, so that the reply fits with its framing and the key.
 */
export function poppedBytesMax(count: number): number {
  return REPLY_BYTES_MAX - CREATED_KEY_BYTES_MAX - (count + 1) * FRAMING_BYTES;
}

/** Returns the total size of the bulk strings in a reply, at any depth. */
export function textBytes(reply: Reply): number {
  if (typeof reply === 'string') return reply.length;
  if (typeof reply !== 'object') return 0;
  if (Array.isArray(reply)) {
    let bytes = 0;
    for (const element of reply as readonly Reply[]) bytes += textBytes(element);
    return bytes;
  }
  if (reply instanceof SetReply) return textBytes(reply.elements);
  const hasEntries = reply instanceof MapReply || reply instanceof PairsReply || reply instanceof KeyedReply;
  return hasEntries ? textBytes(reply.entries) : 0;
}

/** Reads a string for each item, or returns an error as soon as they exceed the size of one reply. */
export function readTexts<Item, Text extends string | null>(
  keyspace: Keyspace,
  items: readonly Item[],
  read: (item: Item) => Text,
  bytesMax = REPLY_BYTES_MAX,
): Text[] | ErrorReply {
  const texts: Text[] = [];
  let bytes = 0;
  for (const item of items) {
    const text = read(item);
    bytes += text?.length ?? 0;
    const refusal = bytes > bytesMax ? REPLY_TOO_LARGE : refuseOverBudget(keyspace, bytes);
    if (refusal !== undefined) {
      // A transaction or a script can't tell from the error how much was copied.
      keyspace.chargeWork(bytes / COPIED_BYTES);
      return refusal;
    }
    texts.push(text);
  }
  return texts;
}
