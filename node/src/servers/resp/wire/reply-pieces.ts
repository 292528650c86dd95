/**
 * Encodes a reply of any size as a sequence of pieces, so that its encoding never exists as a whole. A long
 * string is a piece of its own and is not copied. An empty piece marks a step that has produced no text.
 */
import assert from 'node:assert/strict';
import {
  elementsOf,
  isLazy,
  LazyByProtocol,
  LazyKeyed,
  LazyList,
  type LazyPart,
  type LazyReply,
  LazyText,
} from '../../../kv/keyspace/lazy-reply.ts';
import {
  type Aggregate,
  isAggregate,
  KeyedReply,
  membersOf,
  PackedReply,
  ProtocolReply,
  type Reply,
} from '../../../../lib/redis/reply.ts';
import { type ClientReply, type Protocol, RawReply } from './client-reply.ts';
import { encodeHeader, encodeReply, hasFlatPairs } from './encoder.ts';

/** Short elements are joined into pieces of about this size. */
const PIECE_BYTES = 16 * 1024;

const NO_KEYS = new KeyedReply([]);

export function* piecesOf(reply: ClientReply | LazyReply, protocol: Protocol): Generator<string> {
  const encoder = new PieceEncoder(protocol);
  yield* encoder.encode(reply);
  if (encoder.text !== '') yield encoder.text;
}

class PieceEncoder {
  /** The beginning of the next piece. */
  text = '';
  readonly #protocol: Protocol;

  constructor(protocol: Protocol) {
    this.#protocol = protocol;
  }

  *encode(reply: ClientReply | LazyReply): Generator<string> {
    if (typeof reply === 'string') yield* this.#bulk(reply.length, [reply]);
    else if (reply instanceof LazyText) yield* this.#bulk(reply.length, reply.pieces);
    else if (reply instanceof LazyList) yield* this.#list(reply);
    else if (reply instanceof LazyKeyed) yield* this.#aggregate(NO_KEYS, reply.entries);
    else if (reply instanceof ProtocolReply || reply instanceof LazyByProtocol)
      yield* this.encode(reply.in(this.#protocol));
    else if (isAggregate(reply)) yield* this.#aggregate(reply, membersOf(reply));
    else if (reply instanceof PackedReply) yield* this.#packed(reply);
    else if (reply instanceof RawReply) yield* reply.rawPieces;
    else this.text += encodeReply(reply, this.#protocol);
  }

  *#bulk(length: number, pieces: Iterable<string>): Generator<string> {
    this.text += `$${length}\r\n`;
    yield this.#takeText();
    for (const piece of pieces) yield piece;
    this.text = '\r\n';
  }

  *#aggregate(type: Aggregate, elements: readonly unknown[]): Generator<string> {
    this.text += encodeHeader(type, elements.length, this.#protocol);
    yield* this.#elements(type, elements as LazyPart);
  }

  *#packed(reply: PackedReply): Generator<string> {
    this.text += encodeHeader(reply.type, reply.size.length, this.#protocol);
    for (const part of reply.takeParts()) yield* this.#elements(part, membersOf(part));
  }

  *#list(list: LazyList): Generator<string> {
    const length = typeof list.length === 'number' ? list.length : yield* emptyPieces(list.length);
    let type: Aggregate | undefined;
    let sent = 0;
    for (const part of list.parts) {
      const elements = elementsOf(part);
      if (type === undefined) {
        type = part as Aggregate;
        this.text += encodeHeader(type, length, this.#protocol);
      }
      sent += elements.length;
      assert(sent <= length, 'reply-length: a lazy reply has as many elements as it announces');
      yield* this.#elements(type, elements);
      // Finding even a few elements may have taken long, so each part ends a piece.
      yield this.#takeText();
    }
    assert(sent === length, 'reply-length: a lazy reply has as many elements as it announces');
    if (type === undefined) this.text += encodeHeader([], 0, this.#protocol);
  }

  *#elements(type: Aggregate, elements: LazyPart): Generator<string> {
    const isFlat = hasFlatPairs(type, this.#protocol);
    for (const element of elements) {
      if (isShort(element)) {
        if (!isFlat) this.text += encodeReply(element as Reply, this.#protocol);
        else for (const each of element as readonly Reply[]) this.text += encodeReply(each, this.#protocol);
      } else yield* isFlat ? this.#elements([], element as LazyPart) : this.encode(element);
      if (this.text.length >= PIECE_BYTES) yield this.#takeText();
    }
  }

  #takeText(): string {
    const { text } = this;
    this.text = '';
    return text;
  }
}

/** An array of up to this many short elements is encoded at once, because a generator would cost more. */
const SHORT_ARRAY_LENGTH = 8;

function isShort(element: Reply | LazyReply, depth = 2): boolean {
  if (typeof element === 'string') return element.length < PIECE_BYTES;
  if (!Array.isArray(element))
    return (
      !isLazy(element) &&
      !isAggregate(element) &&
      !(element instanceof ProtocolReply || element instanceof PackedReply)
    );
  const elements = element as LazyPart;
  return (
    depth > 0 && elements.length <= SHORT_ARRAY_LENGTH && elements.every((each) => isShort(each, depth - 1))
  );
}

function* emptyPieces<Result>(steps: Generator<undefined, Result, undefined>): Generator<string, Result> {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    yield '';
  }
}
