/**
 * The value that a slot agrees on: a batch of commands, byte by byte. Integers are little-endian.
 *
 *     batch    version 1 (1) · tag: the proposing leader's ballot, round 6 · replica 6 · stamp ms 6 ·
 *              number 6 · expire 1 · bundles
 *     bundle   length of the commands 4 · process 6 · first request 6 · requests 4 · commands
 *     command  code 1 · arguments 4 · arguments, each length 4 · bytes
 *              a code above 255 is written as 0 · code 2
 *              a code from 221 to 255 is written as `kv.nop`, with the code in decimal before its arguments
 *              a request of a resumable connection is preceded by its tag (`session-tag.ts`)
 *
 * *Number* is 1 for the first batch of a leadership, 2 for the next. *Expire* 1 first deletes keys whose
 * expiry time the stamp has reached.
 *
 * A bundle holds the writes that one replica gathered in one turn. That replica encodes it, and the same
 * bytes are forwarded, proposed and logged. The replica recognises its own requests by `process` and the
 * request numbers when they are applied, whichever leader proposed them. The state machine sees only the
 * commands and the stamp, so every replica computes the same result.
 */
import { Corruption } from '../../lib/errors.ts';
import type { Ballot } from '../paxos/ballot.ts';
import type { CommandsValue } from '../paxos/entry.ts';
import { ArgumentCursor } from './argument-cursor.ts';
import {
  bytesOf,
  readUint16,
  readUint32,
  readUint48,
  writeUint16,
  writeUint32,
  writeUint48,
} from './bytes.ts';
import {
  LONG_ARGUMENT_BYTES_MAX,
  LONG_ARGUMENT_BYTES_MIN,
  type LongArgument,
  longArgument,
} from './long-argument.ts';
import { RECENT_ARGUMENT_BYTES_MAX, recentArgument } from './recent-arguments.ts';
import { readSessionTag, SESSION_TAG_BYTES, SESSION_TAG_MARK, writeSessionTag } from './session-tag.ts';
import type { SessionTag } from '../kv/wrappers/session-tag.ts';
import { allocateCommands } from './wal-record.ts';

const BATCH_VERSION = 1;
const BATCH_HEADER_BYTES = 26;
const BUNDLE_HEADER_BYTES = 20;
const INITIAL_BYTES = 64 * 1024;
/** A writer keeps a buffer up to this size, which fits a full bundle plus a last command of the same size. */
const KEPT_BYTES_MAX = 4 * 1024 * 1024;
/** A bundle of this size is often alone in its batch, so it is allocated with room for the headers. */
const LONG_BUNDLE_BYTES = 64 * 1024;
/** This byte precedes a two-byte code. */
const LONG_CODE = 0;
const LONG_CODE_BYTES = 3;
const ONE_BYTE_CODES = 256;
/**
 * These codes are for commands that replicas log by themselves. The stored format writes each of them as a
 * `kv.nop` with arguments.
 */
const FIRST_BOOKKEEPING_CODE = 221;
const BOOKKEEPING_CODE_DIGITS = 3;
const DIGIT_ZERO = 0x30;
const NOP_CODE = 205;
/** A longer argument is unlikely to be a key. */
const LIKELY_KEY_BYTES_MAX = 128;
/** The records of this many commands fit into the L1 cache. */
const LOOK_AHEAD_COMMANDS = 64;

export interface BatchHeader {
  readonly tag: Ballot;
  readonly stampMs: number;
  /** Batches are numbered from 1 within each leadership. */
  readonly number: number;
  readonly expire: boolean;
}

/** Collects the commands of one server. `seal` returns a copy, because the buffer is reused. */
export class BundleWriter {
  readonly #process: number;
  #target = Buffer.allocUnsafeSlow(INITIAL_BYTES);
  #offset = BUNDLE_HEADER_BYTES;
  #count = 0;

  constructor(process: number) {
    this.#process = process;
  }

  get count(): number {
    return this.#count;
  }

  get bytes(): number {
    return this.#offset;
  }

  add(code: number, args: readonly string[]): void {
    if (code >= FIRST_BOOKKEEPING_CODE && code < ONE_BYTE_CODES)
      return this.add(NOP_CODE, [String(code), ...args]);
    const codeBytes = code < ONE_BYTE_CODES ? 1 : LONG_CODE_BYTES;
    let needed = codeBytes + 4;
    for (const arg of args) needed += 4 + arg.length;
    if (this.#offset + needed > this.#target.length) this.#grow(needed);
    const target = this.#target;
    let offset = this.#offset;
    if (code < ONE_BYTE_CODES) target[offset] = code;
    else {
      target[offset] = LONG_CODE;
      writeUint16(target, offset + 1, code);
    }
    writeUint32(target, offset + codeBytes, args.length);
    offset += codeBytes + 4;
    for (const arg of args) {
      writeUint32(target, offset, arg.length);
      writeArgument(target, offset + 4, arg);
      offset += 4 + arg.length;
    }
    this.#offset = offset;
    this.#count += 1;
  }

  /** Must be followed by `add`, whose command it marks. */
  addTag(tag: SessionTag): void {
    if (this.#offset + SESSION_TAG_BYTES > this.#target.length) this.#grow(SESSION_TAG_BYTES);
    writeSessionTag(this.#target, this.#offset, tag);
    this.#offset += SESSION_TAG_BYTES;
  }

  /** Ends the bundle whose first request has this number, and begins an empty one. */
  seal(firstRequest: number): Uint8Array {
    const target = this.#target;
    writeUint32(target, 0, this.#offset - BUNDLE_HEADER_BYTES);
    writeUint48(target, 4, this.#process);
    writeUint48(target, 10, firstRequest);
    writeUint32(target, 16, this.#count);
    const bundle = allocateBundle(this.#offset);
    target.copy(bundle, 0, 0, this.#offset);
    this.#offset = BUNDLE_HEADER_BYTES;
    this.#count = 0;
    if (target.length > KEPT_BYTES_MAX) this.#target = Buffer.allocUnsafeSlow(INITIAL_BYTES);
    return bundle;
  }

  #grow(needed: number): void {
    const grown = Buffer.allocUnsafeSlow(Math.max(this.#target.length * 2, this.#offset + needed));
    this.#target.copy(grown, 0, 0, this.#offset);
    this.#target = grown;
  }
}

/** Up to this length, copying an argument in a loop is faster than calling into Node.js. */
const SHORT_ARGUMENT_BYTES_MAX = 10;

function writeArgument(target: Buffer, offset: number, arg: string): void {
  if (arg.length > SHORT_ARGUMENT_BYTES_MAX) target.latin1Write(arg, offset);
  else for (let index = 0; index < arg.length; index += 1) target[offset + index] = arg.charCodeAt(index);
}

/** The batches that were allocated around long bundles, until `encodeBatch` takes them. */
const SURROUNDING_BATCHES = new WeakMap<Uint8Array, CommandsValue>();

function allocateBundle(bytes: number): Uint8Array {
  // Node.js's buffer pool is suitable, because the leader copies the bundle into a batch.
  if (bytes < LONG_BUNDLE_BYTES) return Buffer.allocUnsafe(bytes);
  const value = allocateCommands(BATCH_HEADER_BYTES + bytes);
  const bundle = value.bytes.subarray(BATCH_HEADER_BYTES);
  SURROUNDING_BATCHES.set(bundle, value);
  return bundle;
}

/** Returns the process and the requests of a bundle. Throws `Corruption` if its length is wrong. */
export function bundleHeader(bundle: Uint8Array): {
  readonly process: number;
  readonly first: number;
  readonly count: number;
} {
  if (bundle.length < BUNDLE_HEADER_BYTES || readUint32(bundle, 0) !== bundle.length - BUNDLE_HEADER_BYTES) {
    throw new Corruption('a bundle does not match its declared length');
  }
  return { process: readUint48(bundle, 4), first: readUint48(bundle, 10), count: readUint32(bundle, 16) };
}

/**
 * Throws `Corruption` unless the bundle holds exactly the commands that its header announces, all with known
 * codes. `weigh` returns the weight for a code and an argument count, or undefined for an unknown command.
 * Returns the sum of the weights.
 */
export function checkBundle(
  bundle: Uint8Array,
  weigh: (code: number, argumentCount: number) => number | undefined,
): number {
  const { count } = bundleHeader(bundle);
  let offset = BUNDLE_HEADER_BYTES;
  let weight = 0;
  for (let command = 0; command < count; command += 1) {
    offset = afterTag(bundle, offset);
    const codeBytes = codeBytesAt(bundle, offset);
    if (offset + codeBytes + 4 > bundle.length) throw new Corruption('a bundle ends within a command');
    let args = readUint32(bundle, offset + codeBytes);
    const isBookkeeping = codeAt(bundle, offset) === NOP_CODE && args > 0;
    const code = isBookkeeping ? numberAt(bundle, offset + codeBytes + 4) : codeAt(bundle, offset);
    const own = weigh(code, args - Number(isBookkeeping));
    if (own === undefined) throw new Corruption(`a bundle holds the unknown command ${code}`);
    weight += own;
    for (offset += codeBytes + 4; args > 0; args -= 1) {
      if (offset + 4 > bundle.length) throw new Corruption('a bundle ends within an argument');
      offset += 4 + readUint32(bundle, offset);
    }
  }
  if (offset !== bundle.length) throw new Corruption('a bundle is not as long as its commands');
  return weight;
}

/** Throws `Corruption` unless the batch consists of a header and of valid bundles of known commands. */
export function checkBatch(batch: Uint8Array, isKnown: (code: number) => boolean): void {
  const reader = new BatchReader(batch);
  for (let start = BATCH_HEADER_BYTES; reader.nextBundle();) {
    const end = start + BUNDLE_HEADER_BYTES + readUint32(batch, start);
    checkBundle(batch.subarray(start, end), (code) => (isKnown(code) ? 0 : undefined));
    start = end;
  }
}

/** Whether `test` holds for a command of a valid bundle. It may read as many of the arguments as it needs. */
export function someCommand(
  bundle: Uint8Array,
  test: (code: number, args: ArgumentCursor) => boolean,
): boolean {
  const args = new ArgumentCursor(bundle);
  for (let offset = BUNDLE_HEADER_BYTES; offset < bundle.length; offset = args.offset) {
    if (test(enterCommand(bundle, offset, args), args)) return true;
    args.skip(args.remaining);
  }
  return false;
}

/** Returns the code of the command at `offset`, and moves the cursor to its first argument. */
function enterCommand(bytes: Uint8Array, offset: number, args: ArgumentCursor): number {
  const start = afterTag(bytes, offset);
  const code = codeAt(bytes, start);
  args.offset = start + codeBytesAt(bytes, start) + 4;
  // The bound keeps a corrupt count from causing a long loop.
  args.remaining = Math.min(readUint32(bytes, args.offset - 4), bytes.length);
  return code === NOP_CODE && args.remaining > 0 ? args.nextNumber() : code;
}

/** The argument that begins at `offset`, read as a decimal code; NaN if it is none. */
function numberAt(bundle: Uint8Array, offset: number): number {
  const length = offset + 4 > bundle.length ? 0 : readUint32(bundle, offset);
  if (length !== BOOKKEEPING_CODE_DIGITS) return Number.NaN;
  let code = 0;
  for (let at = offset + 4; at < offset + 4 + length; at += 1) {
    const digit = (bundle[at] ?? 0) - DIGIT_ZERO;
    if (digit < 0 || digit > 9) return Number.NaN;
    code = code * 10 + digit;
  }
  return code;
}

export function encodeBatch(header: BatchHeader, bundles: readonly Uint8Array[]): CommandsValue {
  const value = takeSurroundingBatch(bundles) ?? copyIntoBatch(bundles);
  const batch = value.bytes;
  batch[0] = BATCH_VERSION;
  writeUint48(batch, 1, header.tag.round);
  writeUint48(batch, 7, header.tag.replica);
  writeUint48(batch, 13, header.stampMs);
  writeUint48(batch, 19, header.number);
  batch[25] = header.expire ? 1 : 0;
  return value;
}

/**
 * A batch is taken at most once: its bundle may be proposed again with another header while the first batch
 * is still being sent or written.
 */
function takeSurroundingBatch(bundles: readonly Uint8Array[]): CommandsValue | undefined {
  const [bundle] = bundles;
  if (bundle === undefined || bundles.length > 1 || bundle.length < LONG_BUNDLE_BYTES) return undefined;
  const value = SURROUNDING_BATCHES.get(bundle);
  SURROUNDING_BATCHES.delete(bundle);
  return value;
}

function copyIntoBatch(bundles: readonly Uint8Array[]): CommandsValue {
  const value = allocateCommands(BATCH_HEADER_BYTES + bytesOf(bundles));
  let offset = BATCH_HEADER_BYTES;
  for (const bundle of bundles) {
    value.bytes.set(bundle, offset);
    offset += bundle.length;
  }
  return value;
}

/** Whether a command stores its value without reading it. Only the arguments before the value are set. */
type StoresValue = (code: number, args: readonly string[]) => boolean;

/** The keys of the next commands, and the database of each. */
export interface LikelyKeys {
  readonly keys: readonly string[];
  readonly databases: readonly number[];
}

/**
 * Iterates over a batch. `nextBundle` moves to the next bundle, and `nextCommand` loads the bundle's next
 * command into `code` and `args`. Throws `Corruption` on invalid bytes.
 */
export class BatchReader {
  readonly header: BatchHeader;
  process = 0;
  firstRequest = 0;
  requests = 0;
  code = 0;
  args: string[] = [];
  sessionTag: SessionTag | undefined;
  /** The long value of the current command, if it has one and `storesValue` holds for it. */
  longArgument: LongArgument | undefined;
  readonly #storesValue: StoresValue | undefined;
  readonly #source: Buffer;
  readonly #view: DataView;
  #offset = BATCH_HEADER_BYTES;
  #bundleEnd = BATCH_HEADER_BYTES;
  /** The keys that `likelyKeys` has found and their offsets, so that these arguments are not copied again. */
  #keys: string[] = [];
  #keyStarts: number[] = [];
  #nextKey = 0;
  #lookedTo = 0;

  constructor(bytes: Uint8Array, storesValue?: StoresValue) {
    this.#storesValue = storesValue;
    const { buffer, byteOffset, length } = bytes;
    this.#source = bytes instanceof Buffer ? bytes : Buffer.from(buffer, byteOffset, length);
    this.#view = new DataView(buffer, byteOffset, length);
    if (bytes.length < BATCH_HEADER_BYTES || bytes[0] !== BATCH_VERSION) {
      throw new Corruption(`a batch has version ${bytes[0]}, this replica reads ${BATCH_VERSION}`);
    }
    this.header = {
      tag: { round: readUint48(bytes, 1), replica: readUint48(bytes, 7) },
      stampMs: readUint48(bytes, 13),
      number: readUint48(bytes, 19),
      expire: bytes[25] === 1,
    };
  }

  nextBundle(): boolean {
    this.#offset = this.#bundleEnd;
    if (this.#offset === this.#source.length) return false;
    this.#requireBytes(BUNDLE_HEADER_BYTES, this.#source.length);
    const start = this.#offset;
    this.process = readUint48(this.#source, start + 4);
    this.firstRequest = readUint48(this.#source, start + 10);
    this.requests = readUint32(this.#source, start + 16);
    this.#offset = start + BUNDLE_HEADER_BYTES;
    this.#bundleEnd = this.#offset + readUint32(this.#source, start);
    if (this.#bundleEnd > this.#source.length) throw new Corruption('a bundle extends beyond its batch');
    return true;
  }

  nextCommand(): boolean {
    if (this.#offset === this.#bundleEnd) return false;
    const source = this.#source;
    this.sessionTag = source[this.#offset] === SESSION_TAG_MARK ? this.#readTag() : undefined;
    const codeBytes = codeBytesAt(source, this.#offset);
    this.#requireBytes(codeBytes + 4, this.#bundleEnd);
    this.code = codeAt(source, this.#offset);
    let count = this.#view.getUint32(this.#offset + codeBytes, true);
    this.#offset += codeBytes + 4;
    this.#requireBytes(count * 4, this.#bundleEnd);
    if (this.code === NOP_CODE && count > 0) {
      this.code = numberAt(source, this.#offset);
      this.#nextArgument();
      count -= 1;
    }
    // oxlint-disable-next-line unicorn/no-new-array -- The argument is the length.
    const args = new Array<string>(count);
    this.args = args;
    this.longArgument = undefined;
    for (let index = 0; index < count; index += 1) args[index] = this.#nextArgument();
    return true;
  }

  #nextArgument(): string {
    this.#requireBytes(4, this.#bundleEnd);
    const length = this.#view.getUint32(this.#offset, true);
    this.#requireBytes(4 + length, this.#bundleEnd);
    const start = this.#offset + 4;
    const end = start + length;
    this.#offset = end;
    if (this.#nextKey < this.#keys.length && this.#keyStarts[this.#nextKey] === start) {
      this.#nextKey += 1;
      return this.#keys[this.#nextKey - 1] as string;
    }
    if (length <= RECENT_ARGUMENT_BYTES_MAX) return recentArgument(this.#source, this.#view, start, end);
    const isLong = length > LONG_ARGUMENT_BYTES_MIN && length <= LONG_ARGUMENT_BYTES_MAX;
    if (!isLong || this.#storesValue?.(this.code, this.args) !== true)
      return this.#source.latin1Slice(start, end);
    this.longArgument = longArgument(this.#source.subarray(start, end));
    return this.longArgument.text;
  }

  #readTag(): SessionTag {
    this.#requireBytes(SESSION_TAG_BYTES, this.#bundleEnd);
    const tag = readSessionTag(this.#source, this.#offset);
    this.#offset += SESSION_TAG_BYTES;
    return tag;
  }

  /** Whether commands follow that `likelyKeys` has not looked at. */
  get hasUnseenKeys(): boolean {
    return this.#offset >= this.#lookedTo && this.#offset < this.#source.length;
  }

  /**
   * Looks ahead through the next commands, across bundles, and returns each one's likely key if it is short.
   * `skipToKey` advances the cursor to that key, and returns its database.
   */
  likelyKeys(skipToKey: (code: number, args: ArgumentCursor) => number): LikelyKeys {
    const source = this.#source;
    const args = new ArgumentCursor(source);
    const databases: number[] = [];
    const keys: string[] = [];
    const starts: number[] = [];
    let offset = this.#offset;
    let bundleEnd = this.#bundleEnd;
    // `nextCommand` reports any length that extends beyond the batch.
    for (let left = LOOK_AHEAD_COMMANDS; left > 0 && offset < source.length; left -= 1) {
      if (offset === bundleEnd) {
        bundleEnd += BUNDLE_HEADER_BYTES + readUint32(source, offset);
        offset += BUNDLE_HEADER_BYTES;
        continue;
      }
      const database = skipToKey(enterCommand(source, offset, args), args);
      const start = args.offset + 4;
      args.skip(1);
      if (args.offset >= start && args.offset <= Math.min(source.length, start + LIKELY_KEY_BYTES_MAX)) {
        keys.push(source.latin1Slice(start, args.offset));
        starts.push(start);
        databases.push(database);
      }
      args.skip(args.remaining);
      ({ offset } = args);
    }
    this.#keys = keys;
    this.#keyStarts = starts;
    this.#nextKey = 0;
    this.#lookedTo = offset;
    return { keys, databases };
  }

  #requireBytes(bytes: number, end: number): void {
    if (this.#offset + bytes > end) throw new Corruption('a batch ends within a command');
  }
}

function afterTag(bytes: Uint8Array, offset: number): number {
  return bytes[offset] === SESSION_TAG_MARK ? offset + SESSION_TAG_BYTES : offset;
}

function codeBytesAt(bytes: Uint8Array, offset: number): number {
  return bytes[offset] === LONG_CODE ? LONG_CODE_BYTES : 1;
}

function codeAt(bytes: Uint8Array, offset: number): number {
  return bytes[offset] === LONG_CODE ? readUint16(bytes, offset + 1) : (bytes[offset] ?? 0);
}
