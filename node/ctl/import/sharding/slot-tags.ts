/** Finds a hash tag that puts a temporary key into the hash slot of another key. */
import { keySlot } from '../../../lib/redis/key-slot.ts';

const tags = new Map<number, number>();
let next = 0;

/** The key itself cannot serve as the tag, because it may be empty, long, or contain braces. */
export function hashTagFor(key: string): string {
  const slot = keySlot(key);
  for (; !tags.has(slot); next += 1) tags.set(keySlot(String(next)), next);
  return `{${tags.get(slot)}}`;
}
