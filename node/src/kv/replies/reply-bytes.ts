/** Measures replies. Whatever holds a reply counts its memory with `heapBytes`. */
import {
  Double,
  ErrorReply,
  isAggregate,
  membersOf,
  OK,
  PackedReply,
  ProtocolReply,
  type Reply,
  Resp3Scalar,
  Status,
} from '../../../lib/redis/reply.ts';

/** The sizes of objects in V8. A slot includes its share of the spare capacity of its array. */
export const SLOT_BYTES = 12;
const STRING_BYTES = 24;
const NUMBER_BYTES = 16;
const OBJECT_BYTES = 48;
const PACKED_BYTES = 4 * OBJECT_BYTES;

/** Returns the memory that a reply takes. It assumes that its elements share nothing. */
export function heapBytes(reply: Reply): number {
  if (typeof reply === 'string') return STRING_BYTES + reply.length;
  if (typeof reply !== 'object') return NUMBER_BYTES;
  if (reply === null || reply === OK) return 0;
  if (!Array.isArray(reply)) return OBJECT_BYTES + contentsBytes(reply);
  let bytes = OBJECT_BYTES;
  for (const element of reply as readonly Reply[]) bytes += SLOT_BYTES + heapBytes(element);
  return bytes;
}

function contentsBytes(reply: Reply): number {
  if (reply instanceof Double) return NUMBER_BYTES;
  if (reply instanceof Status) return heapBytes(reply.text);
  if (isAggregate(reply)) return heapBytes(membersOf(reply));
  if (reply instanceof ErrorReply) return heapBytes(reply.message);
  if (reply instanceof PackedReply) return PACKED_BYTES + reply.heapBytes;
  if (reply instanceof ProtocolReply) return heapBytes(reply.resp2) + heapBytes(reply.resp3);
  return reply instanceof Resp3Scalar ? heapBytes(reply.signed) : 0;
}

/**
 * Returns the total size of the bulk strings in a reply, at any depth. Commands are charged for it, so it may
 * change only with the cluster version.
 */
export function textBytes(reply: Reply): number {
  if (typeof reply === 'string') return reply.length;
  if (typeof reply !== 'object' || reply === OK) return 0;
  if (isAggregate(reply)) {
    let bytes = 0;
    for (const member of membersOf(reply)) bytes += textBytes(member);
    return bytes;
  }
  if (reply instanceof ProtocolReply) return textBytes(reply.resp3);
  return reply instanceof PackedReply ? reply.size.textBytes : 0;
}
