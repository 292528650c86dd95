/**
 * The CRC-64 at the end of an RDB file or a `DUMP` payload (Jones's polynomial, reflected). It is computed in
 * halves, because BigInt is far slower.
 */
const POLYNOMIAL = 0x95ac9329ac4bc9b5n;

const TABLE = Array.from({ length: 256 }, (_, byte) => {
  let sum = BigInt(byte);
  for (let bit = 0; bit < 8; bit += 1) sum = (sum >> 1n) ^ ((sum & 1n) * POLYNOMIAL);
  return sum;
});
const LOW = Int32Array.from(TABLE, (sum) => Number(BigInt.asIntN(32, sum)));
const HIGH = Int32Array.from(TABLE, (sum) => Number(sum >> 32n));

/** The checksum is written with its lowest byte first. */
export const CRC_64_BYTES = 8;
/** A payload ends with its RDB version in two bytes, and the checksum. */
export const PAYLOAD_FOOTER_BYTES = 2 + CRC_64_BYTES;

export class Checksum {
  #low = 0;
  #high = 0;

  add(buffer: Buffer, start: number, end: number): void {
    let low = this.#low;
    let high = this.#high;
    for (let at = start; at < end; at += 1) {
      const index = (low ^ (buffer[at] as number)) & 0xff;
      low = ((low >>> 8) | (high << 24)) ^ (LOW[index] as number);
      high = (high >>> 8) ^ (HIGH[index] as number);
    }
    this.#low = low;
    this.#high = high;
  }

  /** Adds a string with one byte per character. */
  addText(text: string): void {
    this.add(Buffer.from(text, 'latin1'), 0, text.length);
  }

  /** The checksum as it is written, with one byte per character. */
  get text(): string {
    const bytes = Buffer.allocUnsafe(CRC_64_BYTES);
    bytes.writeInt32LE(this.#low, 0);
    bytes.writeInt32LE(this.#high, 4);
    return bytes.latin1Slice();
  }

  matches(written: Buffer): boolean {
    return written.readInt32LE(0) === this.#low && written.readInt32LE(4) === this.#high;
  }
}
