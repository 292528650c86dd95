/** Numbers as bytes in strings, for `struct` and `cmsgpack`. */
import { spendSteps } from '../budget.ts';
import { toUnsigned } from '../numbers.ts';

const NUMBER_STEPS = 12;
const scratch = new DataView(new ArrayBuffer(8));

/** Bytes beyond the eighth are zero. */
export function integerBytes(value: number, size: number, isLittleEndian: boolean = false): string {
  scratch.setBigUint64(0, toUnsigned(value), true);
  return fromScratch(size, isLittleEndian);
}

/** Every NaN is encoded with the same bits, regardless of the processor. */
export function floatBytes(value: number, size: number, isLittleEndian: boolean = false): string {
  if (Number.isNaN(value)) scratch.setBigUint64(0, size === 4 ? 0x7fc0_0000n : 0x7ff8n << 48n, true);
  else if (size === 4) scratch.setFloat32(0, value, true);
  else scratch.setFloat64(0, value, true);
  return fromScratch(size, isLittleEndian);
}

export function integerFrom(bytes: string, isSigned: boolean, isLittleEndian: boolean = false): number {
  toScratch(bytes, isLittleEndian);
  if (!isSigned && bytes.length <= 4) return scratch.getUint32(0, true);
  const value = scratch.getBigUint64(0, true);
  return Number(isSigned ? BigInt.asIntN(8 * Math.min(bytes.length, 8), value) : value);
}

export function floatFrom(bytes: string, isLittleEndian: boolean = false): number {
  toScratch(bytes, isLittleEndian);
  const value = bytes.length === 4 ? scratch.getFloat32(0, true) : scratch.getFloat64(0, true);
  return Number.isNaN(value) ? Number.NaN : value;
}

function fromScratch(size: number, isLittleEndian: boolean): string {
  spendSteps(NUMBER_STEPS + 2 * size);
  let bytes = '';
  for (let at = 0; at < size; at++) {
    const weight = isLittleEndian ? at : size - 1 - at;
    bytes += String.fromCharCode(weight < 8 ? scratch.getUint8(weight) : 0);
  }
  return bytes;
}

function toScratch(bytes: string, isLittleEndian: boolean): void {
  spendSteps(NUMBER_STEPS);
  scratch.setFloat64(0, 0);
  for (let weight = 0; weight < Math.min(bytes.length, 8); weight++) {
    scratch.setUint8(weight, bytes.charCodeAt(isLittleEndian ? weight : bytes.length - 1 - weight));
  }
}
