/** Redis Cluster hash slots, by which keys are assigned to shards. */

export const SLOT_COUNT = 16_384;

/** CRC-16/XMODEM: polynomial 0x1021, most significant bit first, starting at 0. */
const CRC_TABLE = Uint16Array.from({ length: 256 }, (_, byte) => {
  let crc = byte << 8;
  for (let bit = 0; bit < 8; bit += 1) crc = crc & 0x8000 ? (crc << 1) ^ 0x1021 : crc << 1;
  return crc;
});

/**
 * The slot of a key, which has one character per byte. If it has a part in braces, only the first such part
 * counts.
 */
export function keySlot(key: string): number {
  let start = 0;
  let end = key.length;
  const open = key.indexOf('{');
  if (open >= 0) {
    const close = key.indexOf('}', open + 1);
    if (close > open + 1) {
      start = open + 1;
      end = close;
    }
  }
  let crc = 0;
  for (let i = start; i < end; i += 1) {
    const index = ((crc >> 8) ^ key.charCodeAt(i)) & 0xff;
    crc = ((crc << 8) & 0xffff) ^ (CRC_TABLE[index] as number);
  }
  return crc & (SLOT_COUNT - 1);
}
