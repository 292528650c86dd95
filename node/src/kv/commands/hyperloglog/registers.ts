/**
 * A HyperLogLog estimates the number of distinct elements to within about one percent, using 16,384 registers
 * of 6 bits. It is stored in a string in exactly Redis's format, so that values can be copied between the
 * two.
 *
 *     header    "HYLL", the encoding (1 byte), zeros (3 bytes), and the cached estimate (8 bytes), whose
 *               highest bit is set when it is stale
 *     dense     6 bits for each register, starting at the lowest bit of a byte
 *     sparse    00nnnnnn             n + 1 registers are 0
 *               01nnnnnn nnnnnnnn    the same, for longer runs
 *               1vvvvvnn             n + 1 registers are v + 1
 */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { RefusedCommand } from '../../refused-command.ts';
import type { StringEditor } from '../support/string-editor.ts';
import { type Observation, observe, REGISTER_BITS } from './murmur-hash.ts';

export const REGISTERS = 2 ** REGISTER_BITS;
/** The size of the header, and the offsets of its fields. */
const HEADER_BYTES = 16;
const ENCODING = 4;
const COUNT = 8;
/** The byte that contains the highest bit of the cached estimate. */
const OUT_OF_DATE = 15;
const DENSE = 0;
const SPARSE = 1;
const DENSE_BYTES = HEADER_BYTES + (REGISTERS * 6) / 8;
const DENSE_START = [...Buffer.from('HYLL'), DENSE];
/** A sparse value that would grow beyond this size becomes dense. It is Redis's default. */
export const SPARSE_BYTES_MAX = 3000;
/** An insertion adds at most this many bytes to a sparse value. */
const GROWTH_BYTES_MAX = 3;

/** The highest value and the longest runs that the sparse encoding can express. */
const VALUE_MAX = 32;
const VALUE_RUN_MAX = 4;
const SHORT_RUN_MAX = 64;
/** Redis examines this many runs for neighbors that can be merged. */
const JOINED_RUNS = 5;

/** All registers are 0, and so is the cached estimate. */
const EMPTY = `HYLL\u0001${'\0'.repeat(11)}\u007f\u00ff`;
const CORRUPTED = new RefusedCommand(new ErrorReply('INVALIDOBJ Corrupted HLL object detected'));

/** Consecutive registers that have the same value. */
export interface Run {
  readonly first: number;
  readonly length: number;
  readonly value: number;
  /** The run is encoded in two bytes. */
  readonly isLong: boolean;
}

/** The number of registers that have each value. */
type Histogram = Float64Array;
const HISTOGRAM_LENGTH = 64;
/** The highest value that a hash can give a register. */
const COUNT_MAX = 64 - REGISTER_BITS + 1;
const HALF_BY_LOG_2 = 0.5 / Math.LN2;

export function isHyperLogLog(value: string): boolean {
  if (value.length < HEADER_BYTES || !value.startsWith('HYLL')) return false;
  const encoding = value.charCodeAt(ENCODING);
  return encoding === SPARSE || (encoding === DENSE && value.length === DENSE_BYTES);
}

/** Like `isHyperLogLog` for the dense encoding, but reads only the header. */
export function isDense(bytes: StringEditor, length: number): boolean {
  return length === DENSE_BYTES && DENSE_START.every((byte, position) => bytes.get(position) === byte);
}

/** Like `HyperLogLog.add` for a dense value, but touches only the bytes of one register and the header. */
export function addToDense(bytes: StringEditor, element: string): boolean {
  const isChanged = raiseDense(bytes, observe(element));
  if (isChanged) bytes.set(OUT_OF_DATE, bytes.get(OUT_OF_DATE) | 0x80);
  return isChanged;
}

function raiseDense(bytes: Pick<StringEditor, 'get' | 'set'>, { register, count }: Observation): boolean {
  const at = HEADER_BYTES + ((register * 6) >>> 3);
  const shift = (register * 6) & 7;
  const word = bytes.get(at) | (bytes.get(at + 1) << 8);
  const before = (word >>> shift) & 63;
  if (before >= count) return false;
  const changed = word ^ ((before ^ count) << shift);
  bytes.set(at, changed & 0xff);
  bytes.set(at + 1, changed >>> 8);
  return true;
}

/**
 * A working copy of a value. Its methods refuse the command if the value is corrupt, so call them before
 * changing any key.
 */
export class HyperLogLog {
  #bytes: Buffer;
  #length: number;
  /** A sparse run and its first register. The search for a later register can start there. */
  #knownAt = HEADER_BYTES;
  #knownFirst = 0;

  /** The value must satisfy `isHyperLogLog`. */
  constructor(value = EMPTY) {
    this.#bytes = Buffer.allocUnsafe(Math.max(value.length, SPARSE_BYTES_MAX) + GROWTH_BYTES_MAX);
    this.#length = this.#bytes.latin1Write(value);
  }

  get isSparse(): boolean {
    return this.#bytes[ENCODING] === SPARSE;
  }

  get value(): string {
    return this.#bytes.latin1Slice(0, this.#length);
  }

  /** Returns whether anything has changed. */
  add(element: string): boolean {
    return this.raise(observe(element));
  }

  /** A register keeps the highest count that it has seen. */
  raise(observation: Observation): boolean {
    const isChanged = this.isSparse ? this.#raiseSparse(observation) : raiseDense(this, observation);
    if (isChanged) this.noteChange();
    return isChanged;
  }

  /** Marks the cached estimate as stale. */
  noteChange(): void {
    this.#bytes[OUT_OF_DATE] = this.get(OUT_OF_DATE) | 0x80;
  }

  makeDense(): void {
    if (!this.isSparse) return;
    const registers = new Uint8Array(REGISTERS);
    this.mergeInto(registers);
    const dense = Buffer.alloc(DENSE_BYTES + 1);
    this.#bytes.copy(dense, 0, 0, HEADER_BYTES);
    dense[ENCODING] = DENSE;
    this.#bytes = dense;
    this.#length = DENSE_BYTES;
    for (let register = 0; register < REGISTERS; register += 1) {
      const count = registers[register] as number;
      if (count > 0) raiseDense(this, { register, count });
    }
  }

  /** Raises each of the given registers to at least its value in this HyperLogLog. */
  mergeInto(registers: Uint8Array): void {
    if (this.isSparse) {
      for (const { first, length, value } of this.runs()) {
        for (let register = first; register < first + length; register += 1)
          if (value > (registers[register] as number)) registers[register] = value;
      }
      return;
    }
    const own = this.#denseRegisters();
    for (let register = 0; register < REGISTERS; register += 1) {
      const value = own[register] as number;
      if (value > (registers[register] as number)) registers[register] = value;
    }
  }

  /** Returns the runs of a sparse value, which cover all registers. */
  runs(): Run[] {
    const runs: Run[] = [];
    let first = 0;
    for (let at = HEADER_BYTES; at < this.#length; at += this.#runBytes(at)) {
      const length = this.#runLength(at);
      runs.push({ first, length, value: this.#runValue(at), isLong: this.#runBytes(at) === 2 });
      first += length;
    }
    if (first !== REGISTERS) throw CORRUPTED;
    return runs;
  }

  /** Estimates the number of distinct elements that were added. */
  count(): number | bigint {
    if ((this.get(OUT_OF_DATE) & 0x80) === 0) {
      const count = this.#bytes.readBigUInt64LE(COUNT);
      return count <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(count) : count;
    }
    if (!this.isSparse) return countOf(this.#denseRegisters());
    const histogram: Histogram = new Float64Array(HISTOGRAM_LENGTH);
    for (const { length, value } of this.runs()) histogram[value] = (histogram[value] as number) + length;
    return estimate(histogram);
  }

  /** Three bytes hold four registers. */
  #denseRegisters(): Uint8Array {
    const registers = new Uint8Array(REGISTERS);
    const bytes = this.#bytes;
    for (let register = 0, at = HEADER_BYTES; register < REGISTERS; register += 4, at += 3) {
      const bits =
        (bytes[at] as number) | ((bytes[at + 1] as number) << 8) | ((bytes[at + 2] as number) << 16);
      registers[register] = bits & 63;
      registers[register + 1] = (bits >>> 6) & 63;
      registers[register + 2] = (bits >>> 12) & 63;
      registers[register + 3] = bits >>> 18;
    }
    return registers;
  }

  /** Splits the register's run and merges equal neighbors, which gives the same bytes as in Redis. */
  #raiseSparse(observation: Observation): boolean {
    const { register, count } = observation;
    const bytes = this.#bytes;
    const end = this.#length;
    const isBehind = register >= this.#knownFirst + this.#runLength(this.#knownAt);
    let at = isBehind ? this.#knownAt : HEADER_BYTES;
    let first = isBehind ? this.#knownFirst : 0;
    let before = at;
    let firstBefore = first;
    let length = 0;
    for (; at < end; first += length) {
      const byte = bytes[at] as number;
      length = byte >= 0x80 ? (byte & 3) + 1 : byte < 0x40 ? byte + 1 : this.#runLength(at);
      if (register < first + length) break;
      before = at;
      firstBefore = first;
      at += byte >>> 6 === 1 ? 2 : 1;
    }
    if (at >= end) throw CORRUPTED;
    this.#knownAt = before;
    this.#knownFirst = firstBefore;
    const value = this.#runValue(at);
    if (value >= count) return false;
    const last = first + length - 1;
    const runs =
      count > VALUE_MAX
        ? undefined
        : [...runOf(value, register - first), ...runOf(count, 1), ...runOf(value, last - register)];
    if (runs === undefined || !this.#replaceRun(at, runs)) {
      this.makeDense();
      return raiseDense(this, observation);
    }
    this.#joinRuns(before);
    return true;
  }

  /** Returns false if the value would become too long. */
  #replaceRun(at: number, runs: readonly number[]): boolean {
    const end = at + this.#runBytes(at);
    const length = this.#length + runs.length - (end - at);
    if (length > this.#length && length > SPARSE_BYTES_MAX) return false;
    if (length !== this.#length) this.#bytes.copyWithin(at + runs.length, end, this.#length);
    this.#bytes.set(runs, at);
    this.#length = length;
    return true;
  }

  #joinRuns(from: number): void {
    let at = from;
    for (let left = JOINED_RUNS; left > 0 && at < this.#length; left -= 1) {
      const value = this.#runValue(at);
      const length = this.#runLength(at) + (at + 1 < this.#length ? this.#runLength(at + 1) : VALUE_RUN_MAX);
      if (value > 0 && length <= VALUE_RUN_MAX && this.#runValue(at + 1) === value) {
        this.#bytes.copyWithin(at, at + 1, this.#length);
        this.#length -= 1;
        this.#bytes.set(runOf(value, length), at);
      } else at += this.#runBytes(at);
    }
  }

  #runBytes(at: number): number {
    return this.get(at) >>> 6 === 1 ? 2 : 1;
  }

  #runLength(at: number): number {
    const byte = this.get(at);
    if (byte >= 0x80) return (byte & 3) + 1;
    return byte < 0x40
      ? byte + 1
      : (((byte & 0x3f) << 8) | (at + 1 < this.#length ? this.get(at + 1) : 0)) + 1;
  }

  #runValue(at: number): number {
    const byte = this.get(at);
    return byte >= 0x80 ? ((byte >>> 2) & 0x1f) + 1 : 0;
  }

  /** Returns one byte of the value. */
  get(at: number): number {
    return this.#bytes[at] as number;
  }

  set(at: number, byte: number): void {
    this.#bytes[at] = byte;
  }
}

/** Estimates the number of distinct elements that produced these registers. */
export function countOf(registers: Uint8Array): number {
  const histogram: Histogram = new Float64Array(HISTOGRAM_LENGTH);
  for (const value of registers) histogram[value] = (histogram[value] as number) + 1;
  return estimate(histogram);
}

/** Encodes a run of a sparse value. An empty run has no bytes. */
function runOf(value: number, length: number): number[] {
  if (length === 0) return [];
  if (value > 0) return [0x80 | ((value - 1) << 2) | (length - 1)];
  return length <= SHORT_RUN_MAX ? [length - 1] : [0x40 | ((length - 1) >>> 8), (length - 1) & 0xff];
}

/**
 * Redis uses the same estimator: Otmar Ertl, "New cardinality estimation algorithms for HyperLogLog
 * sketches", arXiv:1702.01284.
 */
function estimate(histogram: Histogram): number {
  let sum = REGISTERS * tau((REGISTERS - (histogram[COUNT_MAX] as number)) / REGISTERS);
  for (let value = COUNT_MAX - 1; value >= 1; value -= 1) sum = (sum + (histogram[value] as number)) * 0.5;
  sum += REGISTERS * sigma((histogram[0] as number) / REGISTERS);
  return Math.round((HALF_BY_LOG_2 * REGISTERS * REGISTERS) / sum);
}

function sigma(share: number): number {
  if (share === 1) return Number.POSITIVE_INFINITY;
  let power = share;
  let factor = 1;
  let sum = share;
  for (let before = Number.NaN; before !== sum;) {
    power *= power;
    before = sum;
    sum += power * factor;
    factor += factor;
  }
  return sum;
}

function tau(share: number): number {
  if (share === 0 || share === 1) return 0;
  let root = share;
  let factor = 1;
  let sum = 1 - share;
  for (let before = Number.NaN; before !== sum;) {
    root = Math.sqrt(root);
    before = sum;
    factor *= 0.5;
    sum -= (1 - root) ** 2 * factor;
  }
  return sum / 3;
}
