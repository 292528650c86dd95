/**
 * The requests of one connection whose replies have not been sent. Outcomes may come in any order; replies leave in the order of the
 * requests. A ring of reused records: it starts small, so that an idle connection is cheap.
 */
import assert from 'node:assert/strict';
import { NO_REPLY, Verbatim } from './client-reply.ts';
import type { ClientReply, Protocol } from './client-reply.ts';
import { FIRST_READS_MAX, OUTSTANDING_REQUESTS_MAX, REPLIES_AHEAD_BYTES_MAX } from './limits.ts';

const NO_ARGUMENTS: readonly string[] = [];
const RING_START = 8;
/** Tokens stay small integers, which V8 passes without allocating. */
const TOKEN_MASK = 0x3fff_ffff;

/** Who answers a request: the server itself, or the replica by a read, a write, or a read that goes through the log. */
export type Route = 'server' | 'read' | 'write' | 'readInLog';

/** Writes whose reply holds values. `SET` with `GET` is not among them: its own value is counted with the request. */
const WRITES_WITH_VALUES: ReadonlySet<string> = new Set(['exec', 'getdel', 'getex', 'getset', 'pxkv.once']);

function mayBeLong(name: string, route: Route): boolean {
  return route === 'read' || route === 'readInLog' || (route === 'write' && WRITES_WITH_VALUES.has(name));
}

/** One request and its reply. Only the queue makes and reuses these records. */
export class PendingReply {
  token = 0;
  name = '';
  /** The request as a `Call`; its arguments only until it is settled. */
  command = '';
  spelling = '';
  args = NO_ARGUMENTS;
  route: Route = 'server';
  /** The version in force when the request came: a later HELLO must not change it. */
  protocol: Protocol = 2;
  /** The client has switched replies off. */
  silent = false;
  arrivedMs = 0;
  /** What the request took on the wire. */
  requestBytes = 0;
  /** The reply may hold long values. */
  mayBeLong = false;
  done = false;
  value: ClientReply = NO_REPLY;
  /** Roughly what `value` holds in memory. */
  valueBytes = 0;
  /** Elements of a long array that have been encoded; −1 before the first. */
  encoded = -1;
  /** Makes the reply from the replica's outcome; only transactions and sessions need it. */
  finish: ((outcome: ClientReply) => ClientReply) | undefined = undefined;
}

export class ReplyQueue {
  #ring: PendingReply[] = Array.from({ length: RING_START }, () => new PendingReply());
  #first = 0;
  #length = 0;
  #heldBytes = 0;
  #unsettled = 0;
  #reads = 0;
  #writes = 0;
  #requestBytes = 0;
  /** Unsettled requests whose replies may be long. */
  #long = 0;
  /** The expected size of each of these, from the replies before them. */
  #longBytes = REPLIES_AHEAD_BYTES_MAX / FIRST_READS_MAX;

  /** Requests whose replies have not been sent. */
  get length(): number {
    return this.#length;
  }

  /** Requests whose replies are not known. */
  get unsettled(): number {
    return this.#unsettled;
  }

  /** Reads that the replica has not answered. */
  get reads(): number {
    return this.#reads;
  }

  /** Requests in the replica's log, reads among them, that it has not answered. */
  get writes(): number {
    return this.#writes;
  }

  /** Bytes of all requests that the replica has not answered. */
  get requestBytes(): number {
    return this.#requestBytes;
  }

  /** Roughly the bytes of replies that are known and not sent. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  /** Roughly the bytes of replies that are not known yet. */
  get expectedBytes(): number {
    return this.#long * this.#longBytes;
  }

  /** Adds a request. The caller sets `silent` and `finish`, and must not keep the record after the reply was sent. */
  open(
    name: string,
    route: Route,
    protocol: Protocol,
    arrivedMs: number,
    requestBytes: number,
  ): PendingReply {
    assert(
      this.#length < OUTSTANDING_REQUESTS_MAX,
      'reply queue: a connection takes no request beyond its limit',
    );
    if (this.#length === this.#ring.length) this.#grow();
    const token = (this.#first + this.#length) & TOKEN_MASK;
    const reply = this.#ring[token & (this.#ring.length - 1)] as PendingReply;
    reply.token = token;
    reply.name = name;
    reply.route = route;
    reply.protocol = protocol;
    reply.arrivedMs = arrivedMs;
    reply.requestBytes = requestBytes;
    reply.done = false;
    reply.finish = undefined;
    reply.encoded = -1;
    this.#length += 1;
    this.#unsettled += 1;
    reply.mayBeLong = mayBeLong(name, route);
    if (reply.mayBeLong) this.#long += 1;
    if (route !== 'server') this.#count(reply, 1);
    return reply;
  }

  /** The unsettled request with this token. */
  at(token: number): PendingReply {
    const reply = this.#ring[token & (this.#ring.length - 1)] as PendingReply;
    const isOpen = reply.token === token && ((token - this.#first) & TOKEN_MASK) < this.#length;
    assert(isOpen && !reply.done, 'reply queue: a token is settled once');
    return reply;
  }

  /** The reply to a request is known. */
  settle(reply: PendingReply, value: ClientReply): void {
    reply.value = value;
    reply.valueBytes = bytesOf(value);
    reply.done = true;
    reply.args = NO_ARGUMENTS;
    this.#heldBytes += reply.valueBytes;
    this.#unsettled -= 1;
    if (reply.route !== 'server') this.#count(reply, -1);
    if (!reply.mayBeLong) return;
    this.#long -= 1;
    this.#longBytes = Math.max(reply.valueBytes, this.#longBytes / 2);
  }

  /** The oldest request if its reply is known. */
  ready(): PendingReply | undefined {
    if (this.#length === 0) return undefined;
    const reply = this.#ring[this.#first & (this.#ring.length - 1)] as PendingReply;
    return reply.done ? reply : undefined;
  }

  /** Removes the oldest request, whose reply has been encoded. */
  shift(): void {
    const reply = this.#ring[this.#first & (this.#ring.length - 1)] as PendingReply;
    this.#heldBytes -= reply.valueBytes;
    reply.value = NO_REPLY;
    reply.valueBytes = 0;
    reply.finish = undefined;
    this.#first = (this.#first + 1) & TOKEN_MASK;
    this.#length -= 1;
  }

  #count(reply: PendingReply, change: 1 | -1): void {
    if (reply.route === 'read') this.#reads += change;
    else this.#writes += change;
    this.#requestBytes += change * reply.requestBytes;
  }

  #grow(): void {
    const old = this.#ring;
    const ring = Array.from({ length: old.length * 2 }, () => new PendingReply());
    for (const reply of old) ring[reply.token & (ring.length - 1)] = reply;
    this.#ring = ring;
  }
}

/** Each element of an array costs some bytes beside its own, in memory as on the wire. */
const ELEMENT_BYTES = 16;
/** The size of a longer array, which only `KEYS` makes, is estimated: to look at each of a million names takes 0.1 s. */
const COUNTED_ELEMENTS_MAX = 10_000;

function bytesOf(value: ClientReply): number {
  if (typeof value === 'string') return value.length;
  if (value instanceof Verbatim) return value.text.length;
  if (!Array.isArray(value)) return 0;
  const elements = value as readonly ClientReply[];
  const stride = Math.ceil(elements.length / COUNTED_ELEMENTS_MAX);
  let bytes = 0;
  for (let index = 0; index < elements.length; index += stride) {
    bytes += bytesOf(elements[index] as ClientReply);
  }
  return bytes * stride + ELEMENT_BYTES * elements.length;
}
