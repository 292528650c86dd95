/**
 * The message with which a replica informs its peers about the keys that it has read. Each hint is
 *
 *     database 2 · creation sequence number 6 · kind 1 (0 LRU, 1 LFU) · mark 4
 */
import type { UsageHint } from '../kv/eviction/usage-tracker.ts';
import type { FrameReader, FrameWriter } from './frame.ts';

export interface UsageMessage {
  readonly kind: 'usage';
  readonly hints: readonly UsageHint[];
}

/** The sum of the fields above. */
export const HINT_BYTES = 13;

export function writeUsageMessage({ hints }: UsageMessage, writer: FrameWriter): void {
  for (const { database, createSequence, kind, mark } of hints) {
    writer.byte(database & 0xff);
    writer.byte(database >>> 8);
    writer.uint48(createSequence);
    writer.byte(kind === 'lfu' ? 1 : 0);
    writer.uint32(mark);
  }
}

export function readUsageMessage(reader: FrameReader): UsageMessage {
  const hints: UsageHint[] = [];
  while (!reader.isAtEnd) {
    hints.push({
      database: reader.byte() | (reader.byte() << 8),
      createSequence: reader.uint48(),
      kind: reader.byte() === 1 ? 'lfu' : 'lru',
      mark: reader.uint32(),
    });
  }
  return { kind: 'usage', hints };
}
