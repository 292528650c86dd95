/** The header of a binary WebSocket frame that holds a whole message (RFC 6455, section 5.2). */

const FINAL_BINARY = 0x82;
const MASKED = 0x80;
const SHORT_LENGTH_FOLLOWS = 126;
const LONG_LENGTH_FOLLOWS = 127;
/** A short length has 16 bits. */
const SHORT_LENGTH_MAX = 0xffff;
/** The mask follows the length. Only the frames of a client have one. */
const MASK_BYTES = 4;

/** Two fixed bytes, a length of 64 bits, and the mask. */
export const HEADER_BYTES_MAX = 10 + MASK_BYTES;

/** Returns the offset after the header. The mask is zero: see `zeroMask`. */
export function writeHeader(target: Buffer, start: number, payloadBytes: number, isMasked: boolean): number {
  const masked = isMasked ? MASKED : 0;
  let at = start + 2;
  target[start] = FINAL_BINARY;
  if (payloadBytes < SHORT_LENGTH_FOLLOWS) target[start + 1] = masked | payloadBytes;
  else if (payloadBytes <= SHORT_LENGTH_MAX) {
    target[start + 1] = masked | SHORT_LENGTH_FOLLOWS;
    at = target.writeUInt16BE(payloadBytes, at);
  } else {
    target[start + 1] = masked | LONG_LENGTH_FOLLOWS;
    at = target.writeBigUInt64BE(BigInt(payloadBytes), at);
  }
  return isMasked ? target.writeUInt32BE(0, at) : at;
}

export interface FrameHeader {
  readonly payloadStart: number;
  readonly payloadBytes: number;
  /** True if `writeHeader` could have written it, so that the payload is a whole message as it stands. */
  readonly isPlainBinary: boolean;
}

/** Reads the header of any frame. Returns undefined if it is not complete before `end`. */
export function readHeader(
  source: Buffer,
  start: number,
  end: number,
  mustBeMasked: boolean,
): FrameHeader | undefined {
  if (start + 2 > end) return undefined;
  const second = source[start + 1] as number;
  const isMasked = second >= MASKED;
  let payloadBytes = second & ~MASKED;
  const lengthBytes = payloadBytes < SHORT_LENGTH_FOLLOWS ? 0 : payloadBytes === LONG_LENGTH_FOLLOWS ? 8 : 2;
  const maskStart = start + 2 + lengthBytes;
  const payloadStart = maskStart + (isMasked ? MASK_BYTES : 0);
  if (payloadStart > end) return undefined;
  if (lengthBytes === 2) payloadBytes = source.readUInt16BE(start + 2);
  else if (lengthBytes === 8) payloadBytes = Number(source.readBigUInt64BE(start + 2));
  const isUnchanged = !isMasked || source.readInt32BE(maskStart) === 0;
  const isPlainBinary = source[start] === FINAL_BINARY && isMasked === mustBeMasked && isUnchanged;
  return { payloadStart, payloadBytes, isPlainBinary };
}
