/**
 * A query from one replica to another, and its answer. Each is id 6 · words, where a word is length 4 ·
 * bytes. The words mean nothing to the replica: `servers/resp/client/cluster-clients.ts` and
 * `servers/sentinel/master-agreement.ts` define them.
 */
import type { FrameReader, FrameWriter } from './frame.ts';

export interface QueryMessage {
  readonly kind: 'query' | 'answer';
  /** Chosen by the sender of the query, and repeated in the answer. */
  readonly id: number;
  readonly words: readonly string[];
}

/** The length that precedes each word. */
const LENGTH_BYTES = 4;

export function wordsBytes({ words }: QueryMessage): number {
  return words.reduce((sum, word) => sum + LENGTH_BYTES + word.length, 0);
}

export function writeQueryMessage({ id, words }: QueryMessage, writer: FrameWriter): void {
  writer.uint48(id);
  for (const word of words) writer.text(word);
}

export function readQueryMessage(kind: QueryMessage['kind'], reader: FrameReader): QueryMessage {
  const id = reader.uint48();
  const words: string[] = [];
  while (!reader.isAtEnd) words.push(reader.text());
  return { kind, id, words };
}
