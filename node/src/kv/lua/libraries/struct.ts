/** The library `struct`, with the sizes and the byte order of x86-64 on every machine. */
import {
  argumentError,
  type Arguments,
  longArgument,
  numberArgument,
  stringArgument,
  VALUES_MAX,
} from '../arguments.ts';
import { spendList, spendScan, spendSteps } from '../budget.ts';
import { hostError } from '../call-stack.ts';
import { isDigit, toNumber, toUnsigned } from '../numbers.ts';
import type { Library, LuaValue } from '../values.ts';
import { floatBytes, floatFrom, integerBytes, integerFrom } from './binary-numbers.ts';
import { beforeZero, substring, TextBuilder } from './text-builder.ts';

const SIZES: Readonly<Record<string, number>> = {
  b: 1,
  B: 1,
  h: 2,
  H: 2,
  i: 4,
  I: 4,
  l: 8,
  L: 8,
  T: 8,
  f: 4,
  d: 8,
  x: 1,
  c: 1,
  s: 0,
};
/** In bytes, as in the `struct` of Redis. */
const INTEGER_SIZE_MAX = 32;
const NATIVE_ALIGNMENT = 8;
const OPTION_STEPS = 5;

export const STRUCT: Library = { pack, size: sizeOf, unpack };

/** Walks through the items of a format. */
class Format {
  letter = '';
  size = 0;
  isLittleEndian = true;
  readonly #text: string;
  #at = 0;
  #alignment = 1;

  constructor(args: Arguments) {
    this.#text = beforeZero(stringArgument(args, 0));
    spendSteps(OPTION_STEPS * this.#text.length);
  }

  /** `struct.size` skips letters and digits that it does not know. */
  advance(isLenient: boolean = false): boolean {
    while (this.#at < this.#text.length) {
      const letter = (this.letter = this.#text.charAt(this.#at++));
      const size = SIZES[letter];
      if (size === undefined) {
        if (!isLenient || !/[\dA-Za-z]/.test(letter)) this.#control(letter);
        continue;
      }
      this.size = 'iIc'.includes(letter) ? this.#number(size) : size;
      if (letter === 'c' || this.size <= INTEGER_SIZE_MAX) return true;
      throw hostError(`integral size ${this.size} is larger than limit of ${INTEGER_SIZE_MAX}`);
    }
    return false;
  }

  /** The padding needed to align the item at this offset. */
  padding(offset: number): number {
    if (this.size === 0 || this.letter === 'c') return 0;
    const unit = Math.min(this.size, this.#alignment);
    return (unit - (offset & (unit - 1))) & (unit - 1);
  }

  #control(letter: string): void {
    if (letter === '<' || letter === '>') {
      this.isLittleEndian = letter === '<';
    } else if (letter === '!') {
      const alignment = (this.#alignment = this.#number(NATIVE_ALIGNMENT));
      if (alignment === 0 || (alignment & (alignment - 1)) !== 0)
        throw hostError(`alignment ${alignment} is not a power of 2`);
    } else if (letter !== ' ') {
      throw argumentError(0, `invalid format option '${letter}'`);
    }
  }

  #number(fallback: number): number {
    const start = this.#at;
    while (isDigit(this.#text.charCodeAt(this.#at))) this.#at++;
    const value = start === this.#at ? fallback : Number(this.#text.slice(start, this.#at));
    if (value !== (value | 0)) throw hostError('integral size overflow');
    return value;
  }
}

function pack(args: LuaValue[]): string {
  const format = new Format(args);
  const output = new TextBuilder();
  // Redis reports the first missing argument as nil.
  args.push(undefined);
  for (let place = 1; format.advance();) {
    const { letter, size, isLittleEndian } = format;
    output.add('\0'.repeat(format.padding(output.length)));
    if (letter === 'c' || letter === 's') {
      const text = stringArgument(args, place++);
      if (text.length < size) throw argumentError(place, 'string too short');
      output.add(size === 0 ? text : text.slice(0, size));
    } else if (letter !== 'x') {
      const encode = letter === 'f' || letter === 'd' ? floatBytes : integerBytes;
      output.add(encode(numberArgument(args, place++), size, isLittleEndian));
    }
    if (letter === 's' || letter === 'x') output.add('\0');
  }
  return output.text();
}

function unpack(args: Arguments): LuaValue[] {
  const format = new Format(args);
  const data = stringArgument(args, 1);
  let at = longArgument(args, 2, 1) - 1;
  if (at === -1) throw argumentError(2, 'offset must be 1 or greater');
  const take = (length: number): string => {
    if (at < 0 || at + length > data.length) throw argumentError(1, 'data string too short');
    return substring(data, at, (at += length));
  };
  const values: LuaValue[] = [];
  while (format.advance()) {
    const { letter, size, isLittleEndian } = format;
    at += format.padding(at);
    const bytes = take(size);
    if (values.length + args.length + 2 > VALUES_MAX) throw hostError('stack overflow (too many results)');
    if (letter === 's') values.push(take(terminatedLength(data, at)).slice(0, -1));
    else if (letter === 'c') values.push(size > 0 ? bytes : take(previousSize(values.pop())));
    else if (letter === 'f' || letter === 'd') values.push(floatFrom(bytes, isLittleEndian));
    else if (letter !== 'x') values.push(integerFrom(bytes, letter >= 'a', isLittleEndian));
  }
  spendList(values.push(at + 1));
  return values;
}

function terminatedLength(data: string, start: number): number {
  const end = data.indexOf('\0', start);
  spendScan((end < 0 ? data.length : end) - start);
  if (end < 0) throw hostError('unfinished string in data');
  return end + 1 - start;
}

function previousSize(value: LuaValue): number {
  const size = toNumber(value);
  if (size === undefined) throw hostError("format 'c0' needs a previous size");
  return Number(toUnsigned(size));
}

function sizeOf(args: Arguments): number {
  const format = new Format(args);
  let total = 0;
  while (format.advance(true)) {
    if (format.letter === 's') throw argumentError(0, "option 's' has no fixed size");
    if (format.letter === 'c' && format.size === 0) throw argumentError(0, "option 'c0' has no fixed size");
    total += format.padding(total) + format.size;
  }
  return total;
}
