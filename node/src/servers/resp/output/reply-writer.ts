/**
 * Encodes the replies that are next in the queue, in order, and no more of them than the socket has room for.
 */
import { type Bookmark, laterBookmark } from '../../../pubsub/resumable-subscriber.ts';
import { encodeReply } from '../wire/encoder.ts';
import { ReplyStream } from '../wire/reply-stream.ts';
import { STREAMED_BYTES_MAX, WHOLE_REPLY_BYTES_MAX } from '../limits.ts';
import type { ServerContext } from '../server-context.ts';
import { DoneCommands } from './done-commands.ts';
import type { ReplyQueue } from './reply-queue.ts';
import { PackedReply } from '../../../../lib/redis/reply.ts';

/**
 * Encodes and removes replies until there are `room` bytes of text. A long reply may be taken only in part.
 * It stops at a reply for which `mayStream` is false, and at a stream that has failed.
 */
export function takeReplies(
  replies: ReplyQueue,
  room: number,
  { observer, loop }: Pick<ServerContext, 'observer' | 'loop'>,
  mayStream: (stream: ReplyStream) => boolean,
): string {
  const done = observer === undefined ? undefined : new DoneCommands(observer, loop.nowMs());
  let text = '';
  let completeBytes = -1;
  let position = 0;
  let bookmark: Bookmark | undefined;
  let reply = replies.ready();
  while (reply !== undefined && text.length < room) {
    if (!reply.silent) {
      if (reply.stream === undefined && reply.valueBytes <= WHOLE_REPLY_BYTES_MAX) {
        text += encodeReply(reply.value, reply.protocol);
      } else {
        const stream = (reply.stream ??= new ReplyStream(reply.value, reply.protocol));
        if (mayStream(stream)) text += stream.take(Math.min(room - text.length, STREAMED_BYTES_MAX));
        // A packed reply releases its parts as they are sent.
        if (reply.value instanceof PackedReply) replies.recount(reply);
        if (!stream.isDone || stream.failure !== undefined) break;
      }
    }
    if (reply.name !== '') done?.add(reply);
    completeBytes = text.length;
    position = Math.max(position, reply.position);
    if (reply.bookmark !== undefined) bookmark = laterBookmark(bookmark, reply.bookmark);
    replies.shift();
    reply = replies.ready();
  }
  done?.report();
  replies.encodingListener?.encoded(text.length, completeBytes, position, bookmark);
  return text;
}
