/** The hash slots that clients use. Each of four shards gets one, at an end of its range. */
import { keySlot } from '../../lib/redis/key-slot.ts';

export const HASH_TAGS: readonly string[] = [0, 8_191, 8_192, 16_383].map(tagOf);

function tagOf(slot: number): string {
  let number = 0;
  while (keySlot(number.toString(36)) !== slot) number += 1;
  return `{${number.toString(36)}}`;
}
