/**
 * Chooses the shard for each request of one connection, and releases the input up to the first request that
 * needs another. The connection leaves a shard only when that has answered or disowned all it was sent.
 */
import { backoffMs } from '../../../lib/retry/backoff.ts';
import type { Checkpoint } from '../../../lib/gateway-protocol/frames.ts';
import { mergeOf, shardOfCursor } from '../../../lib/gateway-protocol/shard-rules.ts';
import { keySlot } from '../../../lib/redis/key-slot.ts';
import { CarriedState } from '../carried-state.ts';
import { DRAIN_QUIET_MS, RESUME_BACKOFF } from '../limits.ts';
import type { Shard } from '../shards.ts';
import { Upstreams } from './upstreams.ts';
import { describeRequest, ENDS_TRANSACTION, type NamedRequest } from './request-keys.ts';
import { type RequestHead, RequestScanner } from './request-scanner.ts';
import type { RoutingParts } from './routed-connection.ts';
import { FanOut } from './fan-out.ts';

const USES_WATCHES: ReadonlySet<string> = new Set(['watch', 'unwatch', 'multi', ...ENDS_TRANSACTION]);
const USES_SUBSCRIPTIONS = /^(?:[ps]?(?:un)?subscribe|reset)$/;
/** The commands with which clients set up and check a connection, and which neither read nor change data. */
const USES_NO_DATA = /^(?:hello|auth|ping|echo|select|info|(?:client|command)\b.*)$/;

interface Redirection {
  /** The position before the request. */
  readonly after: number;
  readonly slot: number;
  /** How often this request had been redirected before. */
  readonly repetitions: number;
  delayMs: number;
}

export class Router {
  readonly upstreams: Upstreams;
  fanOut: FanOut | undefined;
  hasUsedFirstShard: boolean;
  readonly #parts: RoutingParts;
  #scanner: RequestScanner;
  /** The first request that is held back, and the one after it if the first is `MULTI`. */
  readonly #held: RequestHead[] = [];
  /** A transaction stays at the shard of its first key. This is a guess while requests are unanswered. */
  #transaction: 'none' | 'keyless' | 'bound' = 'none';
  /** The last request may change the database, on which the route of the next depends. */
  #awaitsState = false;
  #redirection: Redirection | undefined;

  /** The input before `sentEnd` may have reached the current shard, and so it stays there. */
  constructor(parts: RoutingParts, sentEnd: number) {
    this.#parts = parts;
    this.upstreams = new Upstreams(parts);
    this.hasUsedFirstShard = sentEnd > 0;
    this.#scanner = this.#scanUnanswered();
    parts.buffers.input.released = sentEnd;
  }

  get heldBytes(): number {
    return this.#scanner.memoryBytes + this.upstreams.heldBytes + (this.fanOut?.heldBytes ?? 0);
  }

  get holdsRequest(): boolean {
    return this.#held.length > 0;
  }

  /** Whether all earlier requests are answered, but no available shard takes the next one. */
  get holdsNextRequest(): boolean {
    return this.#held[0]?.start === this.#parts.connection.checkpoint.answered;
  }

  /** Whether the next request, or a push, needs a shard that is unavailable. */
  get isWaiting(): boolean {
    return this.holdsNextRequest || this.upstreams.isWaiting;
  }

  add(bytes: string): void {
    this.#scanner.add(bytes);
  }

  /** Releases as much input as possible. Call this after every change. */
  advance(): void {
    const { connection, buffers, shards } = this.#parts;
    const { input } = buffers;
    for (;;) {
      const head = this.#peek(0);
      // The replica gets an incomplete last request too, so that it sees the end of the input.
      const isOver = connection.hasInputEnded && this.fanOut === undefined;
      input.released = Math.max(input.released, head?.start ?? (isOver ? input.end : this.#scanner.passed));
      input.isIncomplete = head === undefined;
      if (head === undefined || this.fanOut !== undefined) break;
      if (head.start === input.released && !this.#route(head)) break;
      this.#held.shift();
    }
    const slot = this.fanOut?.nextSlot;
    if (slot === undefined || this.upstreams.current !== undefined) return;
    const next = shards.ownerOf(slot);
    if (next?.status?.slots.first === slot) this.upstreams.enter(next);
  }

  /** The current shard has ended its stream, and has disowned all unanswered requests. */
  redirected(slot: number): void {
    const { connection, buffers } = this.#parts;
    const after = connection.checkpoint.answered;
    if (this.fanOut !== undefined)
      return connection.end('replica', 'a shard has redirected a command for all shards');
    const repetitions = this.#redirection?.after === after ? this.#redirection.repetitions + 1 : 0;
    const delayMs = repetitions === 0 ? 0 : backoffMs(repetitions - 1, RESUME_BACKOFF);
    this.#redirection = { after, slot, repetitions, delayMs };
    // Like any other move, this ends all watches.
    this.upstreams.watching = connection.upstream.shard;
    this.upstreams.leave(after);
    buffers.input.released = buffers.input.sentEnd = after;
    this.rescan();
  }

  /** Forgets the requests that are held back, and finds them in the input again. */
  rescan(): void {
    const { input } = this.#parts.buffers;
    this.#held.length = 0;
    this.#scanner = this.#scanUnanswered();
    input.released = Math.min(input.released, input.end);
    // In a fan-out, `advance` would not pass the request that has been released.
    if (this.fanOut !== undefined) this.#scanner.next();
  }

  /**
   * Takes the output before a checkpoint. Returns what the connection delivers with that checkpoint, or
   * undefined if the checkpoint concerns only its shard.
   */
  review(bytes: string, checkpoint: Checkpoint): string | undefined {
    const { connection, buffers } = this.#parts;
    const { upstream } = connection;
    const { answered } = connection.checkpoint;
    const { fanOut } = this;
    if (checkpoint.answered >= answered && (fanOut === undefined || checkpoint.answered === answered))
      return bytes;
    const state = checkpoint.state === undefined ? upstream.state : new CarriedState(checkpoint.state);
    if (fanOut !== undefined && checkpoint.answered > answered) {
      const output = fanOut.add(buffers.output.takeIncomplete() + bytes, upstream.stream?.coveredSlot);
      if (fanOut.nextSlot === undefined) {
        this.#setFanOut(undefined);
        return output;
      }
      buffers.output.complete(output);
      const obstacle = connection.obstacleToMoving();
      if (obstacle === undefined) this.upstreams.leave(checkpoint.answered, state);
      else connection.end('not_resumable', `it had to visit another shard while ${obstacle}`);
    } else {
      // The replica sent this while its stream was parked.
      buffers.output.complete(bytes);
      upstream.state = state.updatedFrom(upstream.state, answered);
      upstream.stream?.confirm();
    }
    if (!checkpoint.isResumable)
      connection.end('replica', `shard ${upstream.shard.number} cannot continue it`);
    return undefined;
  }

  tick(elapsedMs: number): void {
    if (this.#redirection !== undefined) this.#redirection.delayMs -= elapsedMs;
    this.upstreams.tick(elapsedMs);
  }

  #scanUnanswered(): RequestScanner {
    const { answered } = this.#parts.connection.checkpoint;
    const scanner = new RequestScanner(answered);
    for (const bytes of this.#parts.buffers.input.from(answered)) scanner.add(bytes);
    return scanner;
  }

  #peek(index: 0 | 1): RequestHead | undefined {
    const head = this.#held.length === index ? this.#scanner.next() : undefined;
    if (head !== undefined) this.#held.push(head);
    return this.#held[index];
  }

  /** Returns true if the request may go to what is then the current shard. */
  #route(head: RequestHead): boolean {
    const { connection, shards } = this.#parts;
    const { answered, replayFrom } = connection.checkpoint;
    const isNext = head.start === answered;
    if (!isNext && this.#awaitsState) return false;
    if (isNext && replayFrom === answered) this.#transaction = 'none';
    else if (isNext && this.#transaction === 'none') this.#transaction = 'keyless';
    const request = describeRequest(head.words);
    const confinement = isNext && this.#isConfined() ? this.upstreams.current : undefined;
    const mayFanOut = this.#transaction === 'none' && confinement === undefined;
    const merge = mayFanOut
      ? mergeOf(request.name, connection.upstream.state.fields.database ?? 0)
      : undefined;
    const shard = confinement ?? (merge === undefined ? this.#shardOf(request, head) : shards.ownerOf(0));
    if (shard === undefined) return false;
    if (shard !== this.upstreams.current || merge !== undefined) {
      if (!isNext || !this.#changeShard(shard, merge !== undefined)) return false;
      if (merge !== undefined)
        this.#setFanOut(new FanOut(answered, merge, merge === 'any' ? shards.draw() : 0));
    }
    this.#noteSent(request, shard);
    return true;
  }

  /** Whether the connection cannot leave its shard, like a monitor or a RESP2 subscriber. */
  #isConfined(): boolean {
    const { checkpoint, upstream } = this.#parts.connection;
    if (!checkpoint.isResumable || this.#parts.buffers.input.start > checkpoint.replayFrom) return true;
    return upstream.state.fields.protocol === 2 && upstream.state.isSubscribed;
  }

  /** Returns undefined if the request has to wait. */
  #shardOf({ name, key, to }: NamedRequest, { start, words }: RequestHead): Shard | undefined {
    const { connection, shards } = this.#parts;
    const { upstreams } = this;
    const { database = 0, isWatching = false } = connection.upstream.state.fields;
    const redirection = this.#redirection;
    if (redirection?.after === start)
      return redirection.delayMs > 0 ? undefined : shards.ownerOf(redirection.slot);
    if (
      this.#transaction === 'bound' ||
      (this.#transaction === 'keyless' && (isWatching || key === undefined))
    )
      return upstreams.current;
    if (USES_SUBSCRIPTIONS.test(name) && upstreams.subscribed !== undefined) return upstreams.subscribed;
    if (isWatching && USES_WATCHES.has(name) && upstreams.watching.isAvailable) return upstreams.watching;
    if (to === 'firstShard') return this.#ownerOf(0);
    const first = name === 'multi' ? describeRequest(this.#peek(1)?.words ?? []).key : key;
    if (first !== undefined) return this.#ownerOf(database === 0 || to === 'channel' ? keySlot(first) : 0);
    const scanned = name === 'scan' && database === 0 ? shards.needed[shardOfCursor(words[1])] : undefined;
    if (scanned !== undefined) return scanned.isAvailable ? scanned : undefined;
    return shards.available(to === 'server' || database !== 0 ? shards.first : upstreams.current);
  }

  /** The other shards may stay unknown until a client has authenticated, but any shard can say `NOAUTH`. */
  #ownerOf(slot: number): Shard | undefined {
    const { connection, shards } = this.#parts;
    const { isAuthenticated } = connection.upstream.state;
    return shards.ownerOf(slot) ?? (isAuthenticated ? undefined : shards.available(this.upstreams.current));
  }

  #changeShard(shard: Shard, isFanOut: boolean): boolean {
    const { connection, buffers } = this.#parts;
    const { drainMs } = connection;
    // No replica would see a pause in the requests of a connection that keeps changing shards.
    if (drainMs !== undefined && (isFanOut || drainMs >= DRAIN_QUIET_MS)) {
      connection.end('shutdown', 'the gateway is stopping');
      return false;
    }
    if (buffers.output.incompleteBytes > 0 || buffers.output.isAheadOfCheckpoint) return false;
    if (shard === this.upstreams.current) return true;
    if (this.upstreams.current !== undefined) this.upstreams.leave(connection.checkpoint.answered);
    this.upstreams.enter(shard);
    return true;
  }

  #noteSent({ name, key }: NamedRequest, shard: Shard): void {
    if (shard.number === 0) this.hasUsedFirstShard ||= !USES_NO_DATA.test(name);
    if (USES_WATCHES.has(name)) this.upstreams.watching = shard;
    if (ENDS_TRANSACTION.has(name)) this.#transaction = 'none';
    else if (this.#transaction === 'none' && name === 'multi') this.#transaction = 'keyless';
    else if (this.#transaction === 'keyless' && key !== undefined) this.#transaction = 'bound';
    this.#awaitsState = name === 'select' || name === 'reset';
  }

  #setFanOut(fanOut: FanOut | undefined): void {
    this.fanOut = fanOut;
    this.#parts.buffers.output.isWithheld = fanOut !== undefined;
  }
}
