/** The library `cmsgpack`: MessagePack without the types for binary data and extensions, as in Redis. */
import { argumentError, type Arguments, integerArgument, stringArgument, VALUES_MAX } from '../arguments.ts';
import { overLimit, spendList, spendSteps } from '../budget.ts';
import { hostError } from '../call-stack.ts';
import { toInteger } from '../numbers.ts';
import { checkKey } from '../operators.ts';
import { type Library, LuaTable, type LuaValue } from '../values.ts';
import { floatBytes, floatFrom, integerBytes, integerFrom } from './binary-numbers.ts';
import { shapeOf } from './table-shape.ts';
import { substring, SUBSTRING_STEPS, TextBuilder } from './text-builder.ts';

/** As in Redis, deeper tables are packed as nil. */
const PACK_DEPTH_MAX = 16;
/** Each level takes native stack. */
const UNPACK_DEPTH_MAX = 500;
const VALUE_STEPS = 5;

/** The first tag of each kind. The tags after it either double the size each time or contain a length. */
const TAG = {
  shortMap: 0x80,
  shortArray: 0x90,
  shortString: 0xa0,
  nil: 0xc0,
  false: 0xc2,
  true: 0xc3,
  float: 0xca,
  unsigned: 0xcc,
  signed: 0xd0,
  extension: 0xd4,
  string: 0xd9,
  array: 0xdc,
  map: 0xde,
  negative: 0xe0,
} as const;

export const CMSGPACK: Library = {
  _NAME: 'cmsgpack',
  _VERSION: 'lua-cmsgpack 0.4.0',
  pack,
  unpack: (args) => unpack(args, 0, 0),
  unpack_limit: (args) => unpack(args, integerArgument(args, 1), integerArgument(args, 2, 0)),
  unpack_one: (args) => unpack(args, 1, integerArgument(args, 1, 0)),
};

function pack(args: Arguments): string {
  if (args.length === 0) throw argumentError(-1, 'MessagePack pack needs input.');
  const output = new TextBuilder();
  for (const value of args) addValue(output, value, 0);
  return output.text();
}

function addValue(output: TextBuilder, value: LuaValue, depth: number): void {
  if (typeof value === 'string') {
    const { length } = value;
    output.add(length < 32 ? String.fromCharCode(TAG.shortString + length) : tagged(TAG.string, length, 1));
    output.add(value);
  } else if (typeof value === 'number') {
    output.add(numberBytes(value));
  } else if (value instanceof LuaTable && depth < PACK_DEPTH_MAX) {
    addTable(output, value, depth + 1);
  } else {
    output.add(String.fromCharCode(typeof value === 'boolean' ? TAG.false + Number(value) : TAG.nil));
  }
}

function addTable(output: TextBuilder, table: LuaTable, depth: number): void {
  const { count, highest } = shapeOf(table);
  const isArray = count === highest;
  if (count < 16) output.add(String.fromCharCode((isArray ? TAG.shortArray : TAG.shortMap) + count));
  else output.add(tagged(isArray ? TAG.array : TAG.map, count, 2));
  table.forEach((value, key) => {
    if (!isArray) addValue(output, key, depth);
    addValue(output, value, depth);
  });
}

function numberBytes(value: number): string {
  if (toInteger(value) !== value) {
    const isSingle = Math.fround(value) === value;
    return String.fromCharCode(isSingle ? TAG.float : TAG.float + 1) + floatBytes(value, isSingle ? 4 : 8);
  }
  if (value >= -32 && value < 128) return String.fromCharCode(value & 255);
  return tagged(value < 0 ? TAG.signed : TAG.unsigned, value, 1);
}

/**
 * Encodes the integer in as few bytes as possible, but at least `size`, which is the size that `tag` denotes.
 */
function tagged(tag: number, value: number, size: number): string {
  const range = size < 4 ? 1 << (8 * size) : 0x1_0000_0000;
  if (size < 8 && (value >= range || value < -range / 2)) return tagged(tag + 1, value, 2 * size);
  return String.fromCharCode(tag) + integerBytes(value, size);
}

/**
 * Without a limit and an offset, returns all values. Otherwise the first result is the next offset, or -1 at
 * the end.
 */
function unpack(args: Arguments, limit: number, offset: number): LuaValue[] {
  const bytes = stringArgument(args, 0);
  if (offset < 0 || limit < 0)
    throw hostError(`Invalid request to unpack with offset of ${offset} and limit of ${limit}.`);
  if (offset > bytes.length)
    throw hostError(`Start offset ${offset} greater than input length ${bytes.length}.`);
  const wantsAll = limit === 0 && offset === 0;
  const countMax = wantsAll ? Infinity : limit;
  const reader = new Reader(bytes, offset);
  const values: LuaValue[] = [];
  while (reader.at < bytes.length && values.length < countMax) {
    if (values.push(reader.value(0)) < VALUES_MAX) continue;
    throw hostError(
      'stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)',
    );
  }
  spendList(values.length);
  return wantsAll ? values : [reader.at === bytes.length ? -1 : reader.at, ...values];
}

class Reader {
  at: number;
  readonly #bytes: string;

  constructor(bytes: string, at: number) {
    this.#bytes = bytes;
    this.at = at;
  }

  value(depth: number): LuaValue {
    spendSteps(VALUE_STEPS);
    this.#require(1);
    spendSteps(SUBSTRING_STEPS);
    const tag = this.#bytes.charCodeAt(this.at++);
    if (tag >= TAG.negative) return tag - 256;
    if (tag >= TAG.map) return this.#table(this.#unsigned(2 << (tag - TAG.map)), true, depth);
    if (tag >= TAG.array) return this.#table(this.#unsigned(2 << (tag - TAG.array)), false, depth);
    if (tag >= TAG.string) return this.#take(this.#unsigned(1 << (tag - TAG.string)));
    if (tag < TAG.shortMap) return tag;
    if (tag < TAG.shortString) return this.#table(tag & 15, tag < TAG.shortArray, depth);
    if (tag < TAG.nil) return this.#take(tag - TAG.shortString);
    if (tag === TAG.nil) return undefined;
    if (tag === TAG.false || tag === TAG.true) return tag === TAG.true;
    if (tag < TAG.float || tag >= TAG.extension) throw hostError('Bad data format in input.');
    if (tag < TAG.unsigned) return floatFrom(this.#take(4 << (tag - TAG.float)));
    // Redis reads all integers of eight bytes as signed.
    const size = 1 << (tag & 3);
    return integerFrom(this.#take(size), tag >= TAG.signed || size === 8);
  }

  #require(length: number): void {
    if (this.at + length > this.#bytes.length) throw hostError('Missing bytes in input.');
  }

  #take(length: number): string {
    this.#require(length);
    return substring(this.#bytes, this.at, (this.at += length));
  }

  #unsigned(size: number): number {
    return integerFrom(this.#take(size), false);
  }

  #table(count: number, isMap: boolean, depth: number): LuaTable {
    if (depth === UNPACK_DEPTH_MAX)
      throw overLimit(hostError(`stack overflow (more than ${UNPACK_DEPTH_MAX} nested tables)`));
    const table = new LuaTable();
    for (let done = 0; done < count; done++) {
      const first = this.value(depth + 1);
      if (isMap) {
        const second = this.value(depth + 1);
        checkKey(first);
        table.set(first, second);
      } else {
        table.append(first);
      }
    }
    return table;
  }
}
