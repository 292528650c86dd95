/**
 * Holds the requests of one connection whose replies have not been sent. Outcomes may arrive in any order,
 * but replies are sent in request order. The queue is a ring that is small while it is empty, and all queues
 * share their unused records, so that an idle connection is cheap.
 */
import assert from 'node:assert/strict';
import type { Bookmark } from '../../../pubsub/resumable-subscriber.ts';
import { compacted, detachedForClient, memoryOf, NO_REPLY, Pushes } from '../wire/client-reply.ts';
import type { ClientReply, CommandResult, Protocol } from '../wire/client-reply.ts';
import { FIRST_READS_MAX, OUTSTANDING_REQUESTS_MAX, WHOLE_REPLY_BYTES_MAX } from '../limits.ts';
import { ARGUMENT_BYTES } from '../wire/parser.ts';
import { ReplyStream } from '../wire/reply-stream.ts';
import { GrowingStream } from './growing-stream.ts';
import type { GrowingRead } from '../../../flow/memory/growing-reads.ts';
import type { PausedRead } from '../../../kv/execution/paused-command.ts';
import type { LongReplies } from '../../../flow/memory/long-replies.ts';
import { COMMANDS } from '../../../kv/commands/client-commands.ts';
import { Failure, type PopReceipt } from '../../../replica/replica-api.ts';
import { TRANSIENT_OVERHEAD_BYTES_MAX } from '../../../kv/replies/reply-packer.ts';

const NO_ARGUMENTS: readonly string[] = [];
/** An empty queue has a ring of this length. */
const RING_START = 32;
/** The memory of a `PendingRequest`, with its numbers and its place in the ring. */
const RECORD_BYTES = 256;
/** The memory of a read in steps that has not begun: its generators and its open collection. */
const STREAM_BYTES = 4096;
/** Enough for the pipelines of one turn. Reusing records spares the garbage collector. */
const SPARE_RECORDS_MAX = 4096;
/** Consecutive pushes are concatenated up to this size, so pushes that are being streamed never grow. */
const PUSHES_BYTES = WHOLE_REPLY_BYTES_MAX;
/** A longer push is not copied, so that all its subscribers share its bytes. */
const SHORT_PUSH_BYTES = 1024;
/** Less growth than this is accounted at the end of the turn. */
const REPORTED_BYTES = 2048;
/** A packed reply has an overhead of its own, which is about half of this. */
const WAITING_OVERHEAD_BYTES_MAX = 1024;
/** Tokens stay small integers, which V8 passes without allocating. */
const TOKEN_MASK = 0x3fff_ffff;

/** How a request is served: by the server itself, or by the replica as a read or a write. */
export type Route = 'server' | 'read' | 'write' | 'readInLog';

export function isLogged(route: Route): boolean {
  return route === 'write' || route === 'readInLog';
}

/** Learns where replies end in the output of a resumable connection. */
export interface EncodingListener {
  /**
   * Called when `bytes` of output have been encoded. The last complete reply or push in them ends after
   * `completeBytes`, which is −1 if there is none. `position` is that of the last complete reply, or 0.
   * `bookmark` is the latest one among the complete replies and pushes.
   */
  encoded(bytes: number, completeBytes: number, position: number, bookmark: Bookmark | undefined): void;
}

/** Writes whose reply holds values, whatever their arguments. */
const WRITES_WITH_VALUES: ReadonlySet<string> = new Set([
  'exec',
  'pxkv.once',
  ...COMMANDS.filter((command) => command.returnsValues || command.blockingWrite !== undefined).map(
    ({ name }) => name.toLowerCase(),
  ),
]);

function returnsValues(name: string, args: readonly string[]): boolean {
  if (name !== 'set') return WRITES_WITH_VALUES.has(name);
  for (let index = 2; index < args.length; index += 1) {
    const option = args[index] as string;
    if (option.length === 3 && option.toLowerCase() === 'get') return true;
  }
  return false;
}

function mayBeLong(name: string, args: readonly string[], route: Route): boolean {
  return route === 'read' || route === 'readInLog' || (route === 'write' && returnsValues(name, args));
}

function isRefusal({ done, value }: PendingRequest): boolean {
  return done && value instanceof Failure && value.kind === 'notDone';
}

/** Accounts for the memory of a queue. */
export interface ReplyAccount {
  readonly longReplies: LongReplies;
  grew(): void;
  /** See `ReplyMemory.admits`. */
  admits(bytes: number, isInLog: boolean, command: string): boolean;
  /** See `ReplyMemory.reserve`. */
  reserve(bytes: number): void;
  /** See `ReplyMemory.mustWait`. */
  mustWait(isInLog: boolean, command?: string): boolean;
  /** See `GrowingReads.endDelay`. */
  endDelay(): void;
  /** See `GrowingReads.open`. */
  openGrowing(command: string, bytes: number): GrowingRead;
  /** See `ReplyMemory.share`. */
  share(text: string): () => void;
}

/** One request and its reply. Only the queue makes and reuses these records. */
export class PendingRequest {
  token = 0;
  /** The offset of the request's end in the input of a resumable connection, and otherwise 0. */
  position = 0;
  /** The position of the request before it. */
  previousPosition = 0;
  /** How long the request had been blocked before its connection was resumed. */
  blockedMs = 0;
  /** Set if the client is a subscriber whose connection is resumable. */
  bookmark: Bookmark | undefined = undefined;
  name = '';
  /** These three fields make the request a `Call`. The arguments are dropped when the request is settled. */
  command = '';
  database = 0;
  spelling = '';
  args = NO_ARGUMENTS;
  /** The user at the time of the request. A later request of a pipeline may change the client's user. */
  user = '';
  route: Route = 'server';
  /** The protocol version when the request arrived. A later HELLO must not change it. */
  protocol: Protocol = 2;
  /** The client has switched replies off. */
  silent = false;
  arrivedMs = 0;
  requestBytes = 0;
  /** The reply may hold long values. */
  mayBeLong = false;
  /** The memory that is reserved for the reply until it is known. */
  reservedBytes = 0;
  done = false;
  value: ClientReply = NO_REPLY;
  /** Roughly what `value` holds in memory. */
  valueBytes = 0;
  /** Encodes a long `value` in pieces. The stream of a read in steps is sent instead of `value`. */
  stream: ReplyStream | undefined = undefined;
  /** Releases a long push, which all its subscribers share. */
  unshare: (() => void) | undefined = undefined;
  /** Builds the reply from the replica's outcome. Only transactions and sessions need it. */
  finish: ((outcome: ClientReply) => CommandResult) | undefined = undefined;
  /** Set from the moment at which the reply to a blocking pop is known until it is written or dropped. */
  receipt: PopReceipt | undefined = undefined;
  /** Passes the request to the replica again. See `SlotCheck.mayResend`. */
  resend: (() => void) | undefined = undefined;
}

function settleReceipt(request: PendingRequest, isWritten: boolean): void {
  const { receipt } = request;
  if (receipt === undefined) return;
  request.receipt = undefined;
  receipt.settle(isWritten);
}

const spareRecords: PendingRequest[] = [];

function emptyRing(length: number): (PendingRequest | undefined)[] {
  // oxlint-disable-next-line unicorn/no-new-array -- `Array.from` is too slow for each deep pipeline
  return new Array<PendingRequest | undefined>(length);
}

export class ReplyQueue {
  isClosed = false;
  encodingListener: EncodingListener | undefined;
  #ring = emptyRing(RING_START);
  #first = 0;
  #length = 0;
  /** The number of replies at the front that `compact` has seen. */
  #compacted = 0;
  #heldBytes = 0;
  #unsettled = 0;
  #reads = 0;
  #writes = 0;
  /** Each push is sent before the reply that has the same token. */
  readonly #pushes: PendingRequest[] = [];
  #pushBytes = 0;
  /** The next push is sent after all replies that precede this token. */
  #pushToken = 0;
  #requestBytes = 0;
  /** Unsettled requests whose replies may be long. */
  #long = 0;
  /** The expected size of each such reply, estimated from earlier replies. */
  #longBytes = 0;
  /** The same estimate, but without the cautious initial value. It is −1 before the first such reply. */
  #recentBytes = -1;
  /** The first read that waits for memory. Later reads must not overtake it. */
  #delayedRead: PendingRequest | undefined;
  #account: ReplyAccount | undefined;
  /** The growth of `heldBytes` that has not been reported to the account. */
  #unreportedBytes = 0;

  /** Must be called before the first request. */
  reportTo(account: ReplyAccount, aheadBytes: number): void {
    this.#account = account;
    this.#longBytes = aheadBytes / FIRST_READS_MAX;
  }

  /** Whether there is memory for the reply to a further request. If not, the connection is resumed later. */
  hasRoomFor(name: string, args: readonly string[], isRead: boolean): boolean {
    if (!isRead && !returnsValues(name, args)) return true;
    return this.#account?.admits(this.#bytesToReserve(name, args), !isRead || this.#writes > 0, name) ?? true;
  }

  /** A short reply usually fits into the kernel's buffer, and so needs no memory. */
  #bytesToReserve(name: string, args: readonly string[]): number {
    if (this.#recentBytes < 0) return this.#account?.longReplies.expectedBytes(name, args) ?? 0;
    return this.#recentBytes > WHOLE_REPLY_BYTES_MAX ? this.#recentBytes : 0;
  }

  /** Releases the memory that is reserved for a reply. A request that blocks must not keep it. */
  endReservation(request: PendingRequest): void {
    if (request.reservedBytes === 0) return;
    this.#account?.reserve(-request.reservedBytes);
    request.reservedBytes = 0;
  }

  /** Whether the replica must wait before it executes this request, because its reply may not fit. */
  mustWait(token: number): boolean {
    const request = this.at(token);
    if (!request.mayBeLong) return false;
    if (request.route === 'write') return this.#account?.mustWait(true, request.name) === true;
    if (request.route !== 'read') return this.#account?.mustWait(true) === true;
    if (this.#delayedRead !== undefined && this.#delayedRead !== request) return true;
    if (this.#account?.mustWait(false, request.name) === true) this.#delayedRead = request;
    else this.#endDelay(request);
    return this.#delayedRead !== undefined;
  }

  #endDelay(request: PendingRequest): void {
    if (request !== this.#delayedRead) return;
    this.#delayedRead = undefined;
    this.#account?.endDelay();
  }

  /** Makes a read in steps the reply to a request, which must be settled next. */
  stream(request: PendingRequest, read: PausedRead): void {
    const { name, protocol } = request;
    const growth = read.initialBytes > 0 ? this.#account?.openGrowing(name, read.initialBytes) : undefined;
    request.stream =
      growth === undefined ? new ReplyStream(read, protocol) : new GrowingStream(read, protocol, growth);
    if (this.isClosed) request.stream.close();
  }

  /** Requests whose replies have not been sent. */
  get length(): number {
    return this.#length;
  }

  /** Requests whose replies are not known. */
  get unsettled(): number {
    return this.#unsettled;
  }

  /** The number of reads in flight. */
  get reads(): number {
    return this.#reads;
  }

  /** The number of requests in flight through the log, including reads. */
  get writes(): number {
    return this.#writes;
  }

  /** The size of the unsent pushes. */
  get pushBytes(): number {
    return this.#pushBytes;
  }

  /** Bytes of all requests that the replica has not answered. */
  get requestBytes(): number {
    return this.#requestBytes;
  }

  /** The approximate size of the replies that are ready but unsent. */
  get heldBytes(): number {
    const recordsBytes = (this.#length - this.#unsettled) * RECORD_BYTES;
    return this.#heldBytes + recordsBytes + this.#pushBytes + (this.ready()?.stream?.heldBytes ?? 0);
  }

  /** The estimated size of the replies that are still pending. */
  get expectedBytes(): number {
    return this.#long * this.#longBytes;
  }

  /**
   * Adds a request. The caller sets `silent` and `finish`, and must not keep the record after the reply was
   * sent.
   */
  open(
    name: string,
    route: Route,
    protocol: Protocol,
    arrivedMs: number,
    requestBytes: number,
    args = NO_ARGUMENTS,
  ): PendingRequest {
    if (this.#length >= OUTSTANDING_REQUESTS_MAX)
      assert.fail('reply queue: a connection takes no request beyond its limit');
    if (this.#length === this.#ring.length) this.#grow();
    const token = (this.#first + this.#length) & TOKEN_MASK;
    const request = spareRecords.pop() ?? new PendingRequest();
    this.#ring[token & (this.#ring.length - 1)] = request;
    request.token = token;
    request.position = request.previousPosition = request.blockedMs = request.database = 0;
    request.command = request.spelling = '';
    request.silent = false;
    request.name = name;
    request.route = route;
    request.protocol = protocol;
    request.arrivedMs = arrivedMs;
    request.requestBytes = requestBytes;
    request.done = false;
    this.#length += 1;
    this.#unsettled += 1;
    request.args = args;
    request.mayBeLong = mayBeLong(name, args, route);
    if (request.mayBeLong) {
      this.#long += 1;
      request.reservedBytes = this.#bytesToReserve(name, args);
      if (request.reservedBytes > 0) this.#account?.reserve(request.reservedBytes);
    }
    if (route !== 'server') this.#count(request, 1);
    return request;
  }

  /** Returns the unsettled request with this token. */
  at(token: number): PendingRequest {
    const request = this.#ring[token & (this.#ring.length - 1)];
    if (request?.token !== token || request.done) assert.fail('reply queue: a token is settled once');
    return request;
  }

  /** Records the reply to a request. */
  settle(request: PendingRequest, value: ClientReply): void {
    request.value = this.isClosed ? NO_REPLY : value;
    // A read in steps holds its arguments until it ends.
    request.valueBytes =
      request.stream === undefined
        ? memoryOf(request.value)
        : STREAM_BYTES + request.requestBytes + ARGUMENT_BYTES * request.args.length;
    request.done = true;
    if (request.stream instanceof GrowingStream) request.valueBytes += request.stream.initialBytes;
    this.#heldBytes += request.valueBytes;
    this.#compact(request, TRANSIENT_OVERHEAD_BYTES_MAX);
    this.#unsettled -= 1;
    if (request.route !== 'server') this.#count(request, -1);
    if (request.mayBeLong) {
      this.#long -= 1;
      this.#longBytes = Math.max(request.valueBytes, Math.floor(this.#longBytes / 2));
      this.#learn(request);
      this.endReservation(request);
      this.#endDelay(request);
    }
    // These functions hold the request too, which may be a whole transaction.
    request.args = NO_ARGUMENTS;
    request.finish = request.resend = undefined;
    this.#grew(request.valueBytes);
  }

  /** Packs and detaches the replies that are known, because they have to wait for the client. */
  compact(): void {
    for (; this.#compacted < this.#length; this.#compacted += 1) {
      const request = this.#unsent(this.#compacted);
      if (!request.done) return;
      this.#compact(request, WAITING_OVERHEAD_BYTES_MAX);
      if (request.stream === undefined) request.value = detachedForClient(request.value);
    }
  }

  #compact(request: PendingRequest, overheadBytesMax: number): void {
    if (request.valueBytes <= overheadBytesMax || request.stream !== undefined) return;
    request.value = compacted(request.value, request.protocol, overheadBytesMax);
    this.recount(request);
  }

  /** Must be called when the memory of a reply has changed. */
  recount(request: PendingRequest): void {
    const bytes = memoryOf(request.value);
    this.#heldBytes += bytes - request.valueBytes;
    request.valueBytes = bytes;
  }

  #learn({ name, args, valueBytes }: PendingRequest): void {
    const isLong = valueBytes > WHOLE_REPLY_BYTES_MAX;
    if (!this.isClosed && (isLong || this.#recentBytes < 0))
      this.#account?.longReplies.learn(name, args, isLong ? valueBytes : 0);
    this.#recentBytes = Math.max(valueBytes, Math.floor(this.#recentBytes / 2));
  }

  /** The replica may produce many replies in one turn, so their memory cannot wait for its end. */
  #grew(bytes: number): void {
    this.#unreportedBytes += bytes;
    if (this.#unreportedBytes < REPORTED_BYTES) return;
    this.#unreportedBytes = 0;
    this.#account?.grew();
  }

  /** Keeps later pushes from overtaking this reply, even if earlier replies are still unknown. */
  keepAheadOfPushes({ token }: PendingRequest): void {
    if (((token - this.#first) & TOKEN_MASK) >= this.#repliesAheadOfPushes())
      this.#pushToken = (token + 1) & TOKEN_MASK;
  }

  /**
   * Adds a push. It is sent after the replies that are ready now, and before those that are still in flight.
   */
  push(encoded: string, bookmark?: Bookmark): void {
    let ahead = this.#repliesAheadOfPushes();
    while (ahead < this.#length && this.#unsent(ahead).done) ahead += 1;
    this.#pushToken = (this.#first + ahead) & TOKEN_MASK;
    const isLong = encoded.length > PUSHES_BYTES;
    let last = this.#pushes.at(-1);
    if (last?.token !== this.#pushToken || last.valueBytes >= PUSHES_BYTES || isLong) {
      last = new PendingRequest();
      last.token = this.#pushToken;
      last.value = new Pushes();
      if (isLong) last.unshare = this.#account?.share(encoded);
      this.#pushes.push(last);
    }
    (last.value as Pushes).encoded += encoded;
    if (bookmark !== undefined) last.bookmark = bookmark;
    last.valueBytes += encoded.length;
    this.#pushBytes += encoded.length;
    // A concatenated string takes several times its length in memory until it is flattened.
    if (last.valueBytes >= PUSHES_BYTES && encoded.length < SHORT_PUSH_BYTES)
      (last.value as Pushes).flatten();
    this.#grew(encoded.length);
  }

  #repliesAheadOfPushes(): number {
    const ahead = (this.#pushToken - this.#first) & TOKEN_MASK;
    return ahead > this.#length ? 0 : ahead;
  }

  get isPushNext(): boolean {
    return this.#pushes.length > 0 && this.#pushes[0]?.token === this.#first;
  }

  /** Returns what is sent next: pushes, or the oldest request if its reply is known. */
  ready(): PendingRequest | undefined {
    if (this.isPushNext) return this.#pushes[0];
    if (this.#length === 0) return undefined;
    const request = this.#unsent(0);
    return request.done ? request : undefined;
  }

  /** Removes the record that `ready` returned, after it has been encoded. */
  shift(): void {
    if (this.isPushNext) {
      const pushes = this.#pushes.shift() as PendingRequest;
      this.#pushBytes -= pushes.valueBytes;
      pushes.unshare?.();
      return;
    }
    const request = this.#unsent(0);
    this.#heldBytes -= request.valueBytes;
    request.value = NO_REPLY;
    request.valueBytes = 0;
    request.stream?.close();
    request.stream = undefined;
    request.bookmark = undefined;
    settleReceipt(request, true);
    if (spareRecords.length < SPARE_RECORDS_MAX) spareRecords.push(request);
    this.#ring[this.#first & (this.#ring.length - 1)] = undefined;
    this.#first = (this.#first + 1) & TOKEN_MASK;
    this.#length -= 1;
    if (this.#length === 0 && this.#ring.length > RING_START) this.#ring = emptyRing(RING_START);
    if (this.#compacted > 0) this.#compacted -= 1;
  }

  /** Whether an unsent reply says that the replica could not execute its request. */
  get hasRefusal(): boolean {
    return this.#ring.some((request) => request !== undefined && isRefusal(request));
  }

  /**
   * Suppresses all replies from a refusal on. A refusal is kept if a later request may have had an effect,
   * because clients match replies to requests by their position. All requests must be settled.
   */
  silenceLastRefusals(): void {
    const unsent = this.#allUnsent();
    const lastEffect = unsent.findLastIndex(
      (request) =>
        !request.silent && request.route !== 'server' && request.route !== 'read' && !isRefusal(request),
    );
    const first = unsent.findIndex((request, index) => index > lastEffect && isRefusal(request));
    if (first >= 0) for (const request of unsent.slice(first)) request.silent = true;
  }

  /** Suppresses the reply to this request and all later ones. Their popped elements return. */
  silenceFrom({ token }: PendingRequest): void {
    for (const request of this.#allUnsent().slice((token - this.#first) & TOKEN_MASK)) {
      request.silent = true;
      settleReceipt(request, false);
    }
  }

  /** Called when the connection closes. Drops its replies, and cancels its reads in steps. */
  close(): void {
    this.isClosed = true;
    for (const request of [...this.#allUnsent(), ...this.#pushes.splice(0)]) {
      request.stream?.close();
      request.unshare?.();
      settleReceipt(request, false);
      this.endReservation(request);
      request.value = NO_REPLY;
    }
    this.#pushBytes = 0;
  }

  #count(request: PendingRequest, change: 1 | -1): void {
    if (request.route === 'read') this.#reads += change;
    else this.#writes += change;
    this.#requestBytes += change * request.requestBytes;
  }

  #grow(): void {
    const ring = emptyRing(this.#ring.length * 2);
    for (const request of this.#ring as PendingRequest[]) ring[request.token & (ring.length - 1)] = request;
    this.#ring = ring;
  }

  /** `index` is 0 for the oldest request, and must be less than the length. */
  #unsent(index: number): PendingRequest {
    return this.#ring[(this.#first + index) & (this.#ring.length - 1)] as PendingRequest;
  }

  #allUnsent(): PendingRequest[] {
    return Array.from({ length: this.#length }, (_, index) => this.#unsent(index));
  }
}
