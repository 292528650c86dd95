/** The library `string`, in the locale "C". */
import {
  argumentError,
  type Arguments,
  functionArgument,
  integerArgument,
  longArgument,
  stringArgument,
  VALUES_MAX,
} from '../arguments.ts';
import { spendBytes, spendList, spendOverhead, spendScan, spendSteps, spendString } from '../budget.ts';
import { hostError } from '../call-stack.ts';
import { call } from '../calls.ts';
import { isDigit, toText } from '../numbers.ts';
import { index } from '../operators.ts';
import {
  firstResult,
  isTruthy,
  type Library,
  HostClosure,
  LuaFunction,
  LuaTable,
  NO_RESULTS,
  type Results,
  typeName,
} from '../values.ts';
import { Matcher, NO_MATCH } from './pattern.ts';
import { format } from './string-format.ts';
import { beforeZero, substring, TextBuilder } from './text-builder.ts';

/** The memory for the function that `gmatch` returns, including the state of its match. */
const ITERATOR_BYTES = 512;
/** The iterator keeps each capture of its last match. */
const CAPTURE_BYTES = 56;
/** V8 repeats a string by doubling it, with one node for each step. */
const DOUBLING_BYTES = 32;
const BUFFER_STEPS = 30;
/** V8 may compare the needle at every position of the text, so it is given only a prefix of this length. */
const NEEDLE_LENGTH_MAX = 4;
const GMATCH = new LuaFunction(gmatch);

export const STRING: Library = {
  byte,
  char,
  dump: (args) => {
    functionArgument(args, 0);
    throw hostError('unable to dump given function');
  },
  find,
  format,
  gfind: GMATCH,
  gmatch: GMATCH,
  gsub,
  len: (args) => stringArgument(args, 0).length,
  lower: (args) => changed(args, (bytes) => switchCase(bytes, 'A')),
  match: (args) => {
    const text = stringArgument(args, 0);
    const matcher = new Matcher(text, stringArgument(args, 1), true);
    return matcher.search(searchStart(args, text)) === NO_MATCH ? undefined : matcher.capturesOrWhole();
  },
  rep: (args) => {
    const text = stringArgument(args, 0);
    const count = Math.max(integerArgument(args, 1), 0);
    spendString(text.length * count);
    spendOverhead(DOUBLING_BYTES * (32 - Math.clz32(count)));
    return text.repeat(count);
  },
  // oxlint-disable-next-line unicorn/no-array-reverse -- the bytes are a copy
  reverse: (args) => changed(args, (bytes) => bytes.reverse()),
  sub: (args) => {
    const text = stringArgument(args, 0);
    return substring(text, Math.max(position(args, 1, text), 1) - 1, position(args, 2, text, -1));
  },
  upper: (args) => changed(args, (bytes) => switchCase(bytes, 'a')),
};

/** Positions count from 1. A negative argument counts from the end. */
function position(args: Arguments, place: number, text: string, fallback?: number): number {
  const given = longArgument(args, place, fallback);
  return given < 0 ? Math.max(text.length + given + 1, 0) : given;
}

function searchStart(args: Arguments, text: string): number {
  return Math.min(Math.max(position(args, 2, text, 1) - 1, 0), text.length);
}

function changed(args: Arguments, change: (bytes: Buffer) => void): string {
  const text = stringArgument(args, 0);
  spendString(text.length);
  spendSteps(BUFFER_STEPS + (text.length >> 2));
  const bytes = Buffer.from(text, 'latin1');
  change(bytes);
  return bytes.latin1Slice();
}

function switchCase(bytes: Buffer, firstLetter: 'a' | 'A'): void {
  const first = firstLetter.charCodeAt(0);
  for (let at = 0; at < bytes.length; at++) {
    const code = bytes[at] ?? 0;
    if (code >= first && code < first + 26) bytes[at] = code ^ 32;
  }
}

function byte(args: Arguments): Results {
  const text = stringArgument(args, 0);
  const first = position(args, 1, text, 1);
  const end = Math.min(position(args, 2, text, first), text.length);
  const start = Math.max(first, 1) - 1;
  if (end === start + 1) return text.charCodeAt(start);
  if (end - start + args.length > VALUES_MAX) throw hostError('stack overflow (string slice too long)');
  const codes: number[] = [];
  for (let at = start; at < end; at++) codes.push(text.charCodeAt(at));
  spendList(codes.length);
  return codes;
}

function char(args: Arguments): Results {
  const output = new TextBuilder();
  for (let place = 0; place < args.length; place++) {
    const code = integerArgument(args, place);
    if (code < 0 || code > 255) throw argumentError(place, 'invalid value');
    output.add(String.fromCharCode(code));
  }
  return output.text();
}

function find(args: Arguments): Results {
  const text = stringArgument(args, 0);
  const pattern = stringArgument(args, 1);
  const from = searchStart(args, text);
  spendSteps(pattern.length >> 2);
  if (isTruthy(args[3]) || !/[$%(*+\-.?[^]/.test(beforeZero(pattern))) return findPlain(text, pattern, from);
  const matcher = new Matcher(text, pattern, true);
  const end = matcher.search(from);
  return end === NO_MATCH ? undefined : [matcher.start + 1, end, ...matcher.captures()];
}

function findPlain(text: string, needle: string, from: number): Results {
  const head = needle.slice(0, NEEDLE_LENGTH_MAX);
  for (let at = from; ;) {
    const found = text.indexOf(head, at);
    spendSteps(8 + (((found < 0 ? text.length : found) - at) >> 1));
    if (found < 0) return undefined;
    spendScan(needle.length);
    if (text.slice(found, found + needle.length) === needle) return [found + 1, found + needle.length];
    at = found + 1;
  }
}

function gmatch(args: Arguments): Results {
  const [text, pattern] = [stringArgument(args, 0), stringArgument(args, 1)];
  const matcher = new Matcher(text, pattern, false);
  spendBytes(ITERATOR_BYTES);
  const capturesBytes = CAPTURE_BYTES * matcher.capturesMax;
  spendOverhead(capturesBytes);
  let from = 0;
  return new HostClosure([text, pattern], ITERATOR_BYTES + capturesBytes, () => {
    const end = matcher.search(from);
    if (end === NO_MATCH) return NO_RESULTS;
    from = Math.max(end, matcher.start + 1);
    return matcher.capturesOrWhole();
  });
}

function gsub(args: Arguments): Results {
  const text = stringArgument(args, 0);
  const matcher = new Matcher(text, stringArgument(args, 1), true);
  const countMax = Math.min(integerArgument(args, 3, text.length + 1), matcher.isAnchored ? 1 : Infinity);
  const replacement =
    args[2] instanceof LuaTable || args[2] instanceof LuaFunction ? args[2] : toText(args[2]);
  if (replacement === undefined) throw argumentError(2, 'string/function/table expected');
  const output = new TextBuilder();
  let copied = 0;
  let count = 0;
  for (let from = 0; count < countMax; count++) {
    const end = matcher.search(from);
    if (end === NO_MATCH) break;
    output.add(text.slice(copied, matcher.start));
    if (typeof replacement === 'string') expand(replacement, matcher, output);
    else output.add(lookUp(replacement, matcher));
    copied = end;
    from = Math.max(end, matcher.start + 1);
  }
  output.add(text.slice(copied));
  return [output.text(), count];
}

function expand(template: string, matcher: Matcher, output: TextBuilder): void {
  let copied = 0;
  for (let mark = template.indexOf('%'); mark >= 0; mark = template.indexOf('%', copied)) {
    output.add(template.slice(copied, mark));
    const escaped = template[mark + 1] ?? '\0';
    if (escaped === '0') output.add(matcher.whole());
    else output.add(isDigit(escaped.charCodeAt(0)) ? String(matcher.capture(Number(escaped) - 1)) : escaped);
    copied = mark + 2;
  }
  output.add(template.slice(copied));
}

function lookUp(source: LuaTable | LuaFunction, matcher: Matcher): string {
  const value =
    source instanceof LuaTable
      ? index(source, matcher.capture(0))
      : firstResult(call(source, matcher.capturesOrWhole()));
  const text = isTruthy(value) ? toText(value) : matcher.whole();
  if (text === undefined) throw hostError(`invalid replacement value (a ${typeName(value)})`);
  return text;
}
