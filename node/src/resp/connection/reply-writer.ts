/**
 * Encodes the replies that are next in the queue, in order, and no more of them than the socket has room for.
 */
import { ErrorReply } from '../../redis/reply.ts';
import { textBytes } from '../../kv/work/reply-size.ts';
import type { Reply } from '../../redis/reply.ts';
import type { Observer } from '../../events/replica-events.ts';
import { Failure } from '../../replica/replica-api.ts';
import type { ClientReply } from '../wire/client-reply.ts';
import { encodeArrayHeader, encodeReply, REPLY_NOT_SENT } from '../wire/encoder.ts';
import { REPLY_BYTES_MAX, WHOLE_REPLY_BYTES_MAX } from '../limits.ts';
import type { PendingReply, ReplyQueue } from './reply-queue.ts';

/**
 * Encodes and removes replies until there are `room` bytes of text. A long array may be taken only in part.
 */
export function takeReplies(replies: ReplyQueue, room: number, observer: Observer | undefined): string {
  const nowMs = observer === undefined ? 0 : performance.now();
  let text = '';
  let reply = replies.ready();
  while (reply !== undefined && text.length < room) {
    if (!reply.silent) {
      if (reply.long !== undefined) {
        text += reply.long.take(room - text.length);
        if (reply.long.bytes > 0) return text;
      } else if (reply.valueBytes <= WHOLE_REPLY_BYTES_MAX || !Array.isArray(reply.value)) {
        text += encodeReply(reply.value, reply.protocol);
      } else {
        text += encodePart(reply, reply.value as readonly Reply[], room - text.length);
        if (reply.encoded < reply.value.length) return text;
      }
    }
    if (observer !== undefined && reply.name !== '') {
      const durationMs = nowMs - reply.arrivedMs;
      observer({
        kind: 'commandDone',
        name: reply.name,
        outcome: reply.long?.isError === true ? 'error' : outcomeOf(reply.value),
        durationMs,
      });
    }
    replies.shift();
    reply = replies.ready();
  }
  return text;
}

/** Encodes the next part of a long array, starting at `reply.encoded`. */
function encodePart(reply: PendingReply, elements: readonly Reply[], room: number): string {
  let text = '';
  if (reply.encoded < 0) {
    // `valueBytes` is only an estimate. Check the exact size, since the elements may have been popped
    // already.
    if (reply.valueBytes > REPLY_BYTES_MAX && textBytes(elements) > REPLY_BYTES_MAX) {
      reply.encoded = elements.length;
      return encodeReply(REPLY_NOT_SENT, reply.protocol);
    }
    text = encodeArrayHeader(elements.length);
    reply.encoded = 0;
  }
  while (reply.encoded < elements.length && text.length < room) {
    text += encodeReply(elements[reply.encoded] as Reply, reply.protocol);
    reply.encoded += 1;
  }
  return text;
}

function outcomeOf(value: ClientReply): 'ok' | 'error' | 'notDone' | 'unknown' {
  if (value instanceof Failure) return value.kind;
  return value instanceof ErrorReply ? 'error' : 'ok';
}
