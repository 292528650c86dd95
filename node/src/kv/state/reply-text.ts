/**
 * Serializes replies for sessions, so that a reply's memory is its length and a snapshot can store it
 * unchanged. Each reply starts with a character for its kind, and strings are length-prefixed.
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
  Double,
  ErrorReply,
  KeyedReply,
  MapReply,
  NULL_ARRAY,
  NullArray,
  OK,
  PairsReply,
  ProtocolReply,
  Resp3Scalar,
  SetReply,
  Status,
} from '../../../lib/redis/reply.ts';
import type { Reply } from '../../../lib/redis/reply.ts';

const OK_TEXT = '+2:OK';
/** A long text is copied in parts of this length, because the nodes of its tree take more memory than it. */
const PART_LENGTH = 16 * 1024;
/** V8 copies shorter strings when it joins them. */
const TREE_LENGTH_MIN = 13;
/** It matches no reply, so V8 does not remember the text as the input of the last match. */
const NO_REPLY = /^x/;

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

/** Parses the result of `replyText`. */
export function replyOfText(text: string): Reply {
  const reader = new Reader(text);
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
    else if (reply instanceof MapReply) this.#pairs('%', reply.entries);
    else if (reply instanceof PairsReply) this.#pairs('&', reply.entries);
    else if (reply instanceof KeyedReply) this.#pairs('!', reply.entries);
    else if (reply instanceof SetReply) this.#elements('~', reply.elements);
    else if (reply instanceof NullArray) this.#add('@');
    else if (reply instanceof Resp3Scalar) this.#string('=', reply.signed);
    else if (reply instanceof ProtocolReply) this.#elements('|', [reply.resp2, reply.resp3]);
    else this.#elements('*', reply);
  }

  #string(sign: string, text: string): void {
    this.#add(`${sign}${text.length}:`, text);
  }

  #pairs(sign: string, entries: readonly (readonly [Reply, Reply])[]): void {
    this.#add(`${sign}${entries.length}:`);
    for (const [first, second] of entries) {
      this.write(first);
      this.write(second);
      if (this.length > this.#lengthMax) return;
    }
  }

  #elements(sign: string, elements: readonly Reply[]): void {
    this.#add(`${sign}${elements.length}:`);
    for (const element of elements) {
      this.write(element);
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

/**
 * V8 represents a concatenation as a tree, whose leaves may be slices of far longer strings. Searching it
 * replaces the tree with a copy of the characters.
 */
function flattened(text: string): string {
  if (text.length >= TREE_LENGTH_MIN) NO_REPLY.test(text);
  return text;
}

/** Handles negative zero, whose sign `String` would drop. */
function numberText(value: number): string {
  return Object.is(value, -0) ? '-0' : String(value);
}

class Reader {
  readonly #text: string;
  #offset = 0;

  constructor(text: string) {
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
        return this.#elements();
      case '~':
        return new SetReply(this.#elements());
      case '%':
        return new MapReply(this.#pairs());
      case '&':
        return new PairsReply(this.#pairs());
      case '!':
        return new KeyedReply(this.#pairs());
      case '=':
        return new Resp3Scalar(this.#string());
      case '|':
        return new ProtocolReply(...(this.#elements() as [Reply, Reply]));
      case '@':
        return NULL_ARRAY;
      default:
        return assert.fail('reply-text-is-whole: a kept reply begins with the sign of its kind');
    }
  }

  #elements(): Reply[] {
    return Array.from({ length: Number(this.#until(':')) }, () => this.next());
  }

  #pairs(): (readonly [Reply, Reply])[] {
    return Array.from({ length: Number(this.#until(':')) }, () => [this.next(), this.next()] as const);
  }

  #string(): string {
    const length = Number(this.#until(':'));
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
