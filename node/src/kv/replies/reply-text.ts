/**
 * Serializes replies for sessions and for packing, so that a reply's memory is its length and a snapshot can
 * store it unchanged. Each reply starts with a character for its kind, and strings are length-prefixed.
 *
 *     nil _ · number #n; · bigint (n; · double ,n; · coordinate .n; · string $length:text ·
 *     status +length:text · error -length:text
 *     array *count: elements · set ~count: elements · map %count: fields and values ·
 *     pairs &count: both of each ·
 *     keyed !count: keys and what belongs to them · no array @ · scalar of RESP3 =length:text ·
 *     by protocol |2: the reply in RESP2 and in RESP3
 */
import assert from 'node:assert/strict';
import {
  aggregateLike,
  Double,
  ErrorReply,
  hasPairs,
  KeyedReply,
  MapReply,
  membersOf,
  NULL_ARRAY,
  NullArray,
  OK,
  PackedReply,
  PairsReply,
  ProtocolReply,
  Resp3Scalar,
  SetReply,
  Status,
} from '../../../lib/redis/reply.ts';
import type { Aggregate, Reply } from '../../../lib/redis/reply.ts';
import { flattened } from '../lua/shared-strings.ts';

const OK_TEXT = '+2:OK';
/** A long text is copied in parts of this length, because the nodes of its tree take more memory than it. */
const PART_LENGTH = 16 * 1024;
/** The headers of short bulk strings, by length. Formatting one costs more than copying such a string. */
const BULK_HEADERS = Array.from({ length: 100 }, (_, length) => `$${length}:`);
/** An empty aggregate for each sign. */
const TYPES = {
  '*': [],
  '~': new SetReply([]),
  '%': new MapReply([]),
  '&': new PairsReply([]),
  '!': new KeyedReply([]),
} as const;
const ZERO = '0'.charCodeAt(0);
const COLON = ':'.charCodeAt(0);

/**
 * Serializes a reply, or returns undefined if it exceeds `lengthMax`. It never builds much more than that.
 */
export function replyText(reply: Reply, lengthMax: number): string | undefined {
  if (reply === OK && OK_TEXT.length <= lengthMax) return OK_TEXT;
  const writer = new Writer('build', lengthMax);
  writer.write(reply);
  return writer.length > lengthMax ? undefined : writer.text;
}

/** Returns the length of `replyText` without building it. */
export function replyTextLength(reply: Reply): number {
  const writer = new Writer('count', Infinity);
  writer.write(reply);
  return writer.length;
}

/** Returns the length of what precedes the members of an aggregate, or the characters of a string. */
export function headerLength(count: number): number {
  return count < 10 ? 3 : 2 + String(count).length;
}

/** Builds an aggregate of the same kind as `type`. It must call `next` once for each member. */
type Collect = (type: Aggregate, length: number, next: () => Reply) => Reply;

function collectWhole(type: Aggregate, length: number, next: () => Reply): Reply {
  // oxlint-disable-next-line unicorn/no-new-array -- `Array.from` is slow, and `push` reserves spare places
  const members = new Array<Reply>(length);
  for (let index = 0; index < length; index += 1) members[index] = next();
  return aggregateLike(type, members);
}

/** Parses the result of `replyText`. */
export function replyOfText(text: string, collect: Collect = collectWhole): Reply {
  const reader = new Reader(text, collect);
  const reply = reader.next();
  assert(reader.atEnd, 'reply-text-is-whole: a kept reply ends where its text does');
  return reply;
}

/** Stops soon after the limit is passed. */
class Writer {
  length = 0;
  readonly #lengthMax: number;
  readonly #mode: 'build' | 'count';
  #flatParts = '';
  #tail = '';

  constructor(mode: 'build' | 'count', lengthMax: number) {
    this.#mode = mode;
    this.#lengthMax = lengthMax;
  }

  get text(): string {
    return this.#flatParts + flattened(this.#tail);
  }

  write(reply: Reply): void {
    if (reply === null) this.#add('_');
    else if (typeof reply === 'string') this.#string('$', reply);
    else if (typeof reply === 'number') this.#add(`#${numberText(reply)};`);
    else if (typeof reply === 'bigint') this.#add(`(${reply};`);
    else if (reply instanceof Status) this.#string('+', reply.text);
    else if (reply instanceof ErrorReply) this.#string('-', reply.message);
    else if (reply instanceof Double)
      this.#add(`${reply.isCoordinate ? '.' : ','}${numberText(reply.value)};`);
    else if (reply instanceof NullArray) this.#add('@');
    else if (reply instanceof Resp3Scalar) this.#string('=', reply.signed);
    else if (reply instanceof ProtocolReply) this.#aggregate('|', [reply.resp2, reply.resp3]);
    else if (reply instanceof PackedReply) this.#packed(reply);
    else this.#aggregate(signOf(reply), reply);
  }

  #string(sign: string, text: string): void {
    if (this.#mode === 'count') this.length += headerLength(text.length) + text.length;
    else this.#add((sign === '$' && BULK_HEADERS[text.length]) || `${sign}${text.length}:`, text);
  }

  #aggregate(sign: string, reply: Aggregate): void {
    this.#add(`${sign}${membersOf(reply).length}:`);
    this.#members(reply);
  }

  #packed(reply: PackedReply): void {
    const { length, serializedLength } = reply.size;
    const endLength = this.length + serializedLength;
    if (this.#mode === 'build' && endLength <= this.#lengthMax) {
      this.#add(`${signOf(reply.type)}${length}:`);
      for (const part of reply.parts()) this.#members(part);
      assert(this.length === endLength, 'reply-text-is-whole: no part of a kept reply has been discarded');
    }
    this.length = endLength;
  }

  #members(reply: Aggregate): void {
    const arePairs = hasPairs(reply);
    for (const member of membersOf(reply)) {
      if (arePairs) for (const half of member as readonly Reply[]) this.write(half);
      else this.write(member);
      if (this.length > this.#lengthMax) return;
    }
  }

  #add(head: string, body = ''): void {
    this.length += head.length + body.length;
    if (this.length > this.#lengthMax || this.#mode === 'count') return;
    this.#tail += head + body;
    if (this.#tail.length < PART_LENGTH) return;
    this.#flatParts += flattened(this.#tail);
    this.#tail = '';
  }
}

function signOf(type: Aggregate): string {
  if (Array.isArray(type)) return '*';
  if (type instanceof SetReply) return '~';
  if (type instanceof MapReply) return '%';
  return type instanceof PairsReply ? '&' : '!';
}

/** Handles negative zero, whose sign `String` would drop. */
function numberText(value: number): string {
  return Object.is(value, -0) ? '-0' : String(value);
}

class Reader {
  readonly #text: string;
  readonly #collect: Collect;
  readonly #nextElement = (): Reply => this.next();
  readonly #nextPair = (): Reply => [this.next(), this.next()];
  #offset = 0;

  constructor(text: string, collect: Collect) {
    this.#collect = collect;
    this.#text = text;
  }

  get atEnd(): boolean {
    return this.#offset === this.#text.length;
  }

  next(): Reply {
    const sign = this.#text[this.#offset];
    this.#offset += 1;
    switch (sign) {
      case '_':
        return null;
      case '$':
        return this.#string();
      case '#':
        return Number(this.#until(';'));
      case '(':
        return BigInt(this.#until(';'));
      case ',':
        return new Double(Number(this.#until(';')));
      case '.':
        return new Double(Number(this.#until(';')), true);
      case '+': {
        const text = this.#string();
        return text === OK.text ? OK : new Status(text);
      }
      case '-':
        return new ErrorReply(this.#string());
      case '*':
      case '~':
        return this.#collect(TYPES[sign], this.#count(), this.#nextElement);
      case '%':
      case '&':
      case '!':
        return this.#collect(TYPES[sign], this.#count(), this.#nextPair);
      case '=':
        return new Resp3Scalar(this.#string());
      case '|':
        this.#count();
        return new ProtocolReply(this.next(), this.next());
      case '@':
        return NULL_ARRAY;
      default:
        return assert.fail('reply-text-is-whole: a kept reply begins with the sign of its kind');
    }
  }

  /** Reads the number before a colon, without creating a string for it. */
  #count(): number {
    let count = 0;
    for (;;) {
      const code = this.#text.charCodeAt(this.#offset++);
      if (code === COLON) return count;
      if (!(code >= ZERO && code < COLON))
        assert.fail('reply-text-is-whole: a count in a kept reply has an end');
      count = 10 * count + code - ZERO;
    }
  }

  #string(): string {
    const length = this.#count();
    const start = this.#offset;
    this.#offset = start + length;
    assert(
      this.#offset <= this.#text.length,
      'reply-text-is-whole: a text in a kept reply is as long as it says',
    );
    return this.#text.slice(start, this.#offset);
  }

  #until(end: string): string {
    const at = this.#text.indexOf(end, this.#offset);
    assert(at >= 0, 'reply-text-is-whole: a number in a kept reply has an end');
    const text = this.#text.slice(this.#offset, at);
    this.#offset = at + 1;
    return text;
  }
}
