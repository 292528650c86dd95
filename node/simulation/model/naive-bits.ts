/**
 * Substrings, bitmaps and HyperLogLogs of the naive store. All are strings, which watchers get byte for byte.
 */
import { observe, REGISTER_BITS } from '../../src/kv/commands/hyperloglog/murmur-hash.ts';
import { ErrorReply, type Reply } from '../../lib/redis/reply.ts';
import { xxh3 } from '../../lib/redis/xxh3.ts';

export const BIT_COMMANDS: ReadonlyMap<number, string> = new Map([
  [16, 'SETRANGE'],
  [18, 'SETBIT'],
  [432, 'BITCOUNT'],
  [435, 'BITFIELD'],
  [437, 'PFADD'],
  [438, 'PFCOUNT'],
]);

/** Redis accepts a bit field that ends beyond this, but no cluster version does. */
export const BITS_MAX = 2 ** 32;

/** The header of a sparse HyperLogLog without a cached count. */
const HEADER = `HYLL\u0001${'\0'.repeat(10)}\u0080`;

/**
 * `args` excludes the key, and `value` is empty if the key is absent. Returns the reply and the new value.
 */
export function executeOnBits(name: string, args: readonly string[], value: string): [Reply, string] {
  if (name === 'SETRANGE') {
    const [offset, text = ''] = [Number(args[0]), args[1]];
    const after = value.padEnd(offset, '\0').slice(0, offset) + text + value.slice(offset + text.length);
    return [after.length, after];
  }
  if (name === 'PFCOUNT') return [registersOf(value).size, value];
  if (name === 'PFADD') {
    const { register, count } = observe(args[0] ?? '');
    const after = sparseValue(registersOf(value).set(register, count));
    return [Number(after !== value), after];
  }
  if (name === 'BITFIELD' && Number(args[2]) === BITS_MAX - 1)
    return [new ErrorReply('ERR bit offset is not an integer or out of range'), value];
  const bits = Array.from(value, (byte) => binary(byte.charCodeAt(0), 8)).join('');
  if (name === 'BITCOUNT') return [bits.replaceAll('0', '').length, value];
  if (name === 'SETBIT')
    return [Number(bits[Number(args[0])] ?? 0), overwrite(bits, Number(args[0]), args[1] ?? '')];
  // BITFIELD key INCRBY u<width> offset amount
  const [width = 0, offset = 0, amount = 0] = args.slice(1).map((word) => Number(word.replace('u', '')));
  const sum = (Number(`0b${bits.slice(offset, offset + width).padEnd(width, '0')}`) + amount) % 2 ** width;
  return [[sum], overwrite(bits, offset, binary(sum, width))];
}

/** Whether a newer operator of `BITOP` sets a bit, given the bits of the first source and the others. */
export const BIT_OPERATORS: Readonly<Record<string, (first: boolean, others: boolean[]) => boolean>> = {
  DIFF: (first, others) => first && !others.includes(true),
  DIFF1: (first, others) => !first && others.includes(true),
  ANDOR: (first, others) => first && others.includes(true),
  ONE: (first, others) => [first, ...others].filter(Boolean).length === 1,
};

export function combineBits(operator: string, sources: readonly string[]): string {
  const bits = Array.from({ length: 8 * Math.max(...sources.map(({ length }) => length)) }, (_, at) => {
    const [first = false, ...others] = sources.map(
      (value) => (value.charCodeAt(at >> 3) & (0x80 >> (at % 8))) > 0,
    );
    return Number(BIT_OPERATORS[operator]?.(first, others));
  });
  return overwrite('', 0, bits.join(''));
}

/** The hash function is that of the store, which other tests compare with Redis's. */
export function digestOf(value: string): string {
  const steps = xxh3(value.length, (start, end) => value.slice(start, end));
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value.toString(16).padStart(16, '0');
  }
}

function binary(value: number, width: number): string {
  return value.toString(2).padStart(width, '0');
}

/** Takes strings of binary digits, and returns bytes. */
function overwrite(bits: string, offset: number, part: string): string {
  const all = bits.slice(0, offset).padEnd(offset, '0') + part + bits.slice(offset + part.length);
  return all.replaceAll(/.{1,8}/g, (byte) => String.fromCharCode(Number(`0b${byte.padEnd(8, '0')}`)));
}

/**
 * Decodes a sparse HyperLogLog. The workload adds few elements, whose registers are far apart, so the
 * encoding alternates between a two-byte run of zeros and a one-byte register value.
 */
function registersOf(value: string): Map<number, number> {
  const bytes = Buffer.from(value, 'latin1');
  const registers = new Map<number, number>();
  for (let at = HEADER.length, register = -1; at + 2 < bytes.length; at += 3) {
    register += bytes.readUInt16BE(at) - 0x4000 + 2;
    registers.set(register, (bytes.readUInt8(at + 2) - 0x80) / 4 + 1);
  }
  return registers;
}

function sparseValue(registers: ReadonlyMap<number, number>): string {
  let value = HEADER;
  let next = 0;
  for (const [register, count] of [...registers].toSorted(([a], [b]) => a - b)) {
    value += zeros(register - next) + String.fromCharCode(0x80 + 4 * (count - 1));
    next = register + 1;
  }
  return value + zeros(2 ** REGISTER_BITS - next);
}

function zeros(length: number): string {
  return String.fromCharCode(0x40 + ((length - 1) >>> 8), (length - 1) & 0xff);
}
