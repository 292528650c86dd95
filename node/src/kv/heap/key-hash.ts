/**
 * A cheap hash of a key (FNV-1a with a final mix). It is the same on every replica, and does not resist
 * deliberate collisions.
 */
export function keyHash(key: string): number {
  let hash = 0x811c9dc5 | 0;
  for (let index = 0; index < key.length; index += 1) {
    hash = Math.imul(hash ^ key.charCodeAt(index), 0x01000193);
  }
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  return hash ^ (hash >>> 13);
}

/**
 * A hash of 53 bits, which stands for a key that is no longer stored. It is part of the state, so it must never
 * change. Its two halves come from different multipliers, so that they collide independently.
 */
export function wideKeyHash(key: string): number {
  let low = 0x811c9dc5 | 0;
  let high = key.length;
  for (let index = 0; index < key.length; index += 1) {
    const code = key.charCodeAt(index);
    low = Math.imul(low ^ code, 0x01000193);
    high = Math.imul(high + code, 0x9e3779b1);
    high ^= high >>> 15;
  }
  return (Math.imul(high, 0x85ebca6b) >>> 11) * 2 ** 32 + ((low ^ high) >>> 0);
}
