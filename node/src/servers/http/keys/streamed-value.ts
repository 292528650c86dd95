/** Reads the reply of `kv.get` for a long string, whose bytes are taken from the store as they are sent. */
import type { PausedRead } from '../../../kv/execution/paused-command.ts';
import type { LazyList, LazyPart, LazyText } from '../../../kv/keyspace/lazy-reply.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { NextPiece } from '../transport/response-memory.ts';
import type { FoundKey } from './found-key.ts';

export interface StreamedValue {
  readonly length: number;
  readonly next: NextPiece;
}

/** The caller must close the read when the response has ended. */
export function openStreamed(read: PausedRead): FoundKey<StreamedValue> | ErrorReply {
  const elements = read.resume(() => {
    const [part] = (read.steps.next().value as LazyList).parts;
    return part as LazyPart;
  });
  if (elements instanceof ErrorReply) return elements;
  const [text, ...about] = elements as readonly [LazyText, ...unknown[]];
  const pieces = text.pieces[Symbol.iterator]();
  const next = () => read.resume(() => pieces.next().value as string | undefined);
  return [{ length: text.length, next }, ...about] as unknown as FoundKey<StreamedValue>;
}
