/**
 * Serializes replies for sessions, so that a reply's memory is its length and a snapshot can store it
 * unchanged. Each reply starts with a character for its kind, and strings are length-prefixed.
 *
 *     nil _ · number #n; · bigint (n; · double ,n; · coordinate .n; · string $length:text ·
 *     status +length:text · error -length:text
 *     array *count: elements · set ~count: elements · map %count: fields and values ·
 *     pairs &count: both of each ·
 *     keyed !count: keys and what belongs to them · no array @ · scalar of RESP3 =length:text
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
  Resp3Scalar,
  SetReply,
  Status,
} from '../../redis/reply.ts';
import type { Reply } from '../../redis/reply.ts';

/**
 * Serializes a reply, or returns undefined if it exceeds `lengthMax`. It never builds much more than that.
 */
export function replyText(reply: Reply, lengthMax: number): string | undefined {
  const text = append('', reply, lengthMax);
  return text.length > lengthMax ? undefined : text;
}

/** Parses the result of `replyText`. */
export function replyOfText(text: string): Reply {
  const reader = new Reader(text);
  const reply = reader.next();
  assert(reader.atEnd, 'reply-text-is-whole: a kept reply ends where its text does');
  return reply;
}

/** Stops soon after the limit is passed. */
function append(text: string, reply: Reply, lengthMax: number): string {
  if (reply === null) return `${text}_`;
  if (typeof reply === 'string') return `${text}$${reply.length}:${reply}`;
  if (typeof reply === 'number') return `${text}#${numberText(reply)};`;
  if (typeof reply === 'bigint') return `${text}(${reply};`;
  if (reply instanceof Status) return `${text}+${reply.text.length}:${reply.text}`;
  if (reply instanceof ErrorReply) return `${text}-${reply.message.length}:${reply.message}`;
  if (reply instanceof Double) return `${text}${reply.isCoordinate ? '.' : ','}${numberText(reply.value)};`;
  if (reply instanceof MapReply) return appendPairs(`${text}%`, reply.entries, lengthMax);
  if (reply instanceof PairsReply) return appendPairs(`${text}&`, reply.entries, lengthMax);
  if (reply instanceof KeyedReply) return appendPairs(`${text}!`, reply.entries, lengthMax);
  if (reply instanceof SetReply) return appendElements(`${text}~`, reply.elements, lengthMax);
  if (reply instanceof NullArray) return `${text}@`;
  if (reply instanceof Resp3Scalar) return `${text}=${reply.signed.length}:${reply.signed}`;
  return appendElements(`${text}*`, reply, lengthMax);
}

function appendPairs(text: string, entries: readonly (readonly [Reply, Reply])[], lengthMax: number): string {
  let joined = `${text}${entries.length}:`;
  for (const [first, second] of entries) {
    joined = append(append(joined, first, lengthMax), second, lengthMax);
    if (joined.length > lengthMax) break;
  }
  return joined;
}

function appendElements(text: string, elements: readonly Reply[], lengthMax: number): string {
  let joined = `${text}${elements.length}:`;
  for (const element of elements) {
    joined = append(joined, element, lengthMax);
    if (joined.length > lengthMax) break;
  }
  return joined;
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
