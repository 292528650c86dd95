/**
 * Chooses the shard for each request of one connection, and releases the input up to the first request that
 * needs another. The connection leaves a shard only when that has answered or disowned all it was sent.
 * Requests that use several shards at once go to `lanes` instead.
 */
import assert from 'node:assert/strict';
import { backoffMs } from '../../../lib/retry/backoff.ts';
import type { Checkpoint } from '../../../lib/gateway-protocol/frames.ts';
import { mergeOf, shardOfCursor, SLOW_PIPELINE_WAITS } from '../../../lib/gateway-protocol/shard-rules.ts';
import { keySlot } from '../../../lib/redis/key-slot.ts';
import { DRAIN_QUIET_MS, RESUME_BACKOFF } from '../limits.ts';
import type { Shard } from '../shards.ts';
import { FanOut, type FanOutMerge } from './fan-out.ts';
import { HeldRequests } from './held-requests.ts';
import { isConcurrent, LaneAdmission, type LaneUse } from './lanes/lane-admission.ts';
import { feedLanes } from './lanes/lane-feed.ts';
import { LaneGroup } from './lanes/lane-group.ts';
import { describeRequest, ENDS_TRANSACTION, type NamedRequest } from './request-keys.ts';
import type { RequestHead } from './request-scanner.ts';
import type { RoutingParts } from './routed-connection.ts';
import { SHARD_CHANNEL_COMMANDS, SUBSCRIPTION_COMMANDS, Subscriptions } from './subscriptions.ts';
import { Upstreams } from './upstreams.ts';

const USES_WATCHES: ReadonlySet<string> = new Set(['watch', 'unwatch', 'multi', ...ENDS_TRANSACTION]);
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

/** The connection uses one shard at a time, takes one request to all shards, or uses several at once. */
type Mode =
  | { readonly kind: 'single' }
  | { readonly kind: 'fanOut'; readonly fanOut: FanOut }
  | { readonly kind: 'lanes'; readonly lanes: LaneGroup };

const SINGLE: Mode = { kind: 'single' };

export class Router {
  readonly upstreams: Upstreams;
  readonly subscriptions: Subscriptions;
  #mode = SINGLE;
  /** True if the first request that is held back cannot be routed until all of it has arrived. */
  #isIncomplete = false;
  readonly #parts: RoutingParts;
  readonly #admission: LaneAdmission;
  #held: HeldRequests;
  /** A transaction stays at the shard of its first key. This is a guess while requests are unanswered. */
  #transaction: 'none' | 'keyless' | 'bound' = 'none';
  /** The name of the last request that was released. */
  #lastCommand = '';
  #redirection: Redirection | undefined;
  /** The input before this offset was sent without regard to the shards. */
  #unroutedEnd: number;
  /** The last request that has waited only to keep the order of the connection. */
  #delayed: RequestHead | undefined;
  /** The number of such requests since the connection was idle. */
  #delays = 0;

  /** The input before `sentEnd` may have reached the current shard, and so it stays there. */
  constructor(parts: RoutingParts, sentEnd: number) {
    this.#parts = parts;
    this.upstreams = new Upstreams(parts);
    this.upstreams.hasUsedFirstShard = sentEnd > 0;
    this.subscriptions = new Subscriptions(parts, this.upstreams);
    this.#admission = new LaneAdmission(parts);
    this.#held = new HeldRequests(parts.buffers.input, parts.connection.checkpoint.answered);
    this.#unroutedEnd = sentEnd;
    parts.buffers.input.holdFrom(sentEnd);
  }

  get fanOut(): FanOut | undefined {
    return this.#mode.kind === 'fanOut' ? this.#mode.fanOut : undefined;
  }

  get lanes(): LaneGroup | undefined {
    return this.#mode.kind === 'lanes' ? this.#mode.lanes : undefined;
  }

  get heldBytes(): number {
    const ownBytes = this.#held.scanner.memoryBytes + this.upstreams.heldBytes;
    return ownBytes + ((this.lanes ?? this.fanOut)?.heldBytes ?? 0);
  }

  /** Whether every unanswered request has been routed with knowledge of the shards. */
  get hasRoutedAll(): boolean {
    return this.#parts.connection.checkpoint.answered >= this.#unroutedEnd;
  }

  get holdsRequest(): boolean {
    return this.#held.known !== undefined;
  }

  /** Whether all earlier requests are answered, but no available shard takes the next one. */
  get holdsNextRequest(): boolean {
    return !this.#isIncomplete && this.#isNext(this.#held.known);
  }

  /** Whether all earlier requests are answered, and the rest of the next one has yet to arrive. */
  get awaitsInput(): boolean {
    return this.#isIncomplete && this.#isNext(this.#held.known);
  }

  /** Whether the next request, or a push, needs a shard that is unavailable. */
  get isWaiting(): boolean {
    return (this.lanes?.isWaiting ?? this.holdsNextRequest) || this.upstreams.isWaiting;
  }

  get waitedMs(): number {
    return Math.max(this.upstreams.waitedMs, this.lanes?.waitedMs ?? 0);
  }

  add(bytes: string): void {
    this.#held.scanner.add(bytes);
  }

  /** Releases as much input as possible. Call this after every change. */
  advance(): void {
    const { connection, buffers, shards } = this.#parts;
    const { input } = buffers;
    this.#isIncomplete = false;
    while (connection.isOpen && (this.lanes === undefined || this.#runLanes(this.lanes))) {
      const head = this.#held.first;
      // The replica gets an incomplete last request too, so that it sees the end of the input.
      const isOver = connection.hasInputEnded && this.fanOut === undefined;
      const routedEnd = head?.start ?? (isOver ? input.end : this.#held.scanner.passed);
      if (routedEnd > input.released) input.holdFrom(routedEnd);
      if (head === undefined || this.fanOut !== undefined) break;
      if (head.start !== input.released || this.#route(head)) this.#held.shift();
      else if (this.lanes === undefined) break;
    }
    input.isIncomplete = this.#isIncomplete || this.#held.known === undefined;
    if (shards.count === 0) this.#unroutedEnd = input.released;
    if (!connection.hasUnanswered) this.#delays = 0;
    if (this.fanOut !== undefined && this.upstreams.current === undefined) this.#continueFanOut(this.fanOut);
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
    // The next shard continues the watches only from the state of the connection.
    this.upstreams.watching = connection.upstream.shard;
    this.upstreams.leave(after);
    this.#unroutedEnd = after;
    buffers.input.disownFrom(after);
    this.rescan();
  }

  /** Forgets the requests that are held back, and finds them in the input again. */
  rescan(): void {
    const { connection, buffers } = this.#parts;
    const { input } = buffers;
    this.#held = new HeldRequests(
      input,
      this.lanes === undefined ? connection.checkpoint.answered : input.start,
    );
    // In a fan-out, `advance` would not pass the request that has been released.
    if (this.fanOut !== undefined) this.#held.scanner.next();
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
    if (fanOut !== undefined && checkpoint.answered > answered) {
      const output = fanOut.add(buffers.output.takeIncomplete() + bytes, upstream.stream?.coveredSlot);
      if (fanOut.nextSlot === undefined) {
        this.#enterMode(SINGLE);
        return output;
      }
      buffers.output.complete(output);
      const obstacle = connection.obstacleToMoving();
      if (obstacle === undefined) this.upstreams.leave(checkpoint.answered, upstream.advanceTo(checkpoint));
      else connection.end('not_resumable', `it had to visit another shard while ${obstacle}`);
    } else {
      buffers.output.complete(bytes);
      upstream.adoptOutdated(checkpoint, answered);
    }
    if (!checkpoint.isResumable)
      connection.end('replica', `shard ${upstream.shard.number} cannot continue it`);
    return undefined;
  }

  /** Called when the state of the connection has changed. During a fan-out, it may concern only one shard. */
  spreadState(): void {
    if (this.#mode.kind !== 'fanOut') this.upstreams.spreadState();
  }

  tick(elapsedMs: number): void {
    if (this.#redirection !== undefined) this.#redirection.delayMs -= elapsedMs;
    this.subscriptions.tick();
    if (this.#parts.connection.isOpen) this.upstreams.tick(elapsedMs);
    this.lanes?.tick(elapsedMs);
  }

  /** Whether all requests before this one have been answered. */
  #isNext(head: RequestHead | undefined): boolean {
    return this.lanes === undefined && head?.start === this.#parts.connection.checkpoint.answered;
  }

  /** Returns true if the request may go to what is then the current shard. It may start lanes instead. */
  #route(head: RequestHead): boolean {
    const { connection, shards } = this.#parts;
    const { answered, replayFrom } = connection.checkpoint;
    const isNext = this.#isNext(head);
    const request = describeRequest(head.words);
    if (!isNext && this.#needsLatestState(request)) return false;
    if (isNext && replayFrom === answered) this.#transaction = 'none';
    else if (isNext && this.#transaction === 'none') this.#transaction = 'keyless';
    const confinement = isNext ? this.#confinementOf(request) : undefined;
    const isFree = this.#transaction === 'none' && confinement === undefined;
    const use = isFree ? this.#admission.useOf(head, request) : undefined;
    if (use !== undefined && this.#wantsLanes(use, head)) {
      if (use === 'incomplete') this.#isIncomplete = true;
      else if (!isNext) this.#noteDelay(head);
      else if (this.#leaveShard(false))
        this.#enterMode({ kind: 'lanes', lanes: new LaneGroup(this.#parts, this.upstreams) });
      return false;
    }
    const usesChannels = isFree && !request.isWrapped && SHARD_CHANNEL_COMMANDS.has(request.name);
    if (usesChannels && isNext && !this.#moveChannels()) return false;
    if (request.name === 'reset' && head.wordCount === 1 && isNext && !this.#endChannels()) return false;
    const merge = isFree ? this.#mergeOf(request, head, usesChannels) : undefined;
    const shard = confinement ?? (merge === undefined ? this.#shardOf(request, head) : shards.ownerOf(0));
    if (shard === undefined) return false;
    if (shard !== this.upstreams.current || merge !== undefined) {
      if (!isNext && isFree && isConcurrent(request)) this.#noteDelay(head);
      if (!isNext || !this.#changeShard(shard, merge !== undefined)) return false;
      if (merge !== undefined) {
        const fanOut = new FanOut(answered, merge, merge === 'any' ? shards.draw() : 0);
        this.#enterMode({ kind: 'fanOut', fanOut });
      }
    }
    this.#noteSent(request, shard);
    return true;
  }

  /** Whether the route depends on what the unanswered requests do to the database or the subscriptions. */
  #needsLatestState({ name, key }: NamedRequest): boolean {
    const last = this.#lastCommand;
    if (last === 'select' || last === 'reset') return true;
    if (SHARD_CHANNEL_COMMANDS.has(name)) return key === undefined || !SHARD_CHANNEL_COMMANDS.has(last);
    if (name === 'reset') return SHARD_CHANNEL_COMMANDS.has(last) || this.subscriptions.haveShardChannels;
    return SUBSCRIPTION_COMMANDS.has(last) && this.subscriptions.existElsewhere;
  }

  /** Returns the shard that the connection cannot leave, for example as a monitor or a RESP2 subscriber. */
  #confinementOf({ name }: NamedRequest): Shard | undefined {
    const { checkpoint } = this.#parts.connection;
    if (!checkpoint.isResumable || this.#parts.buffers.input.start > checkpoint.replayFrom)
      return this.upstreams.current;
    return SUBSCRIPTION_COMMANDS.has(name) ? undefined : this.subscriptions.restrictingShard;
  }

  /** A request for one hash slot needs lanes only in a pipeline. */
  #wantsLanes(use: LaneUse, head: RequestHead): boolean {
    if (use !== 'whole') return true;
    if (!this.#isNext(head) || this.#redirection?.after === head.start) return false;
    const { second } = this.#held;
    return head === this.#delayed || (second !== undefined && isConcurrent(describeRequest(second.words)));
  }

  #mergeOf({ name }: NamedRequest, head: RequestHead, usesChannels: boolean): FanOutMerge | undefined {
    if (usesChannels) return this.subscriptions.needFanOut(head) ? 'confirmations' : undefined;
    return mergeOf(name, this.#parts.connection.upstream.state.fields.database ?? 0);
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
    const subscribed = SUBSCRIPTION_COMMANDS.has(name) ? this.subscriptions.shardOf(name) : undefined;
    if (subscribed !== undefined) return subscribed;
    if (isWatching && USES_WATCHES.has(name) && upstreams.watching.isAvailable) return upstreams.watching;
    if (to === 'firstShard') return upstreams.ownerOf(0);
    const first = name === 'multi' ? describeRequest(this.#held.second?.words ?? []).key : key;
    if (first !== undefined)
      return upstreams.ownerOf(database === 0 || to === 'channel' ? keySlot(first) : 0);
    if (name === 'scan' && database === 0) return this.#shardOfScan(words[1]);
    return shards.available(to === 'server' || database !== 0 ? shards.first : upstreams.current);
  }

  /** A cursor may name a new shard that only the shard which has returned it knows yet. */
  #shardOfScan(cursor: string | undefined): Shard | undefined {
    const { shards } = this.#parts;
    const scanned = shards.all[shardOfCursor(cursor)];
    if (scanned === undefined) return shards.available(this.upstreams.current);
    return scanned.isAvailable ? scanned : undefined;
  }

  #changeShard(shard: Shard, isFanOut: boolean): boolean {
    if (shard === this.upstreams.current) return this.#mayLeaveShard(isFanOut);
    if (!this.#leaveShard(isFanOut)) return false;
    this.upstreams.enter(shard);
    return true;
  }

  /** Parks the current upstream, if there is one. Returns false if that is not possible now. */
  #leaveShard(isFanOut: boolean): boolean {
    if (!this.#mayLeaveShard(isFanOut)) return false;
    if (this.upstreams.current !== undefined)
      this.upstreams.leave(this.#parts.connection.checkpoint.answered);
    return true;
  }

  #mayLeaveShard(isFanOut: boolean): boolean {
    const { connection, buffers } = this.#parts;
    const { drainMs } = connection;
    // No replica would see a pause in the requests of a connection that keeps changing shards.
    if (drainMs !== undefined && (isFanOut || drainMs >= DRAIN_QUIET_MS)) {
      connection.end('shutdown', 'the gateway is stopping');
      return false;
    }
    return buffers.output.incompleteBytes === 0 && !buffers.output.isAheadOfCheckpoint;
  }

  /** A new shard must get the channels that it has taken over before any others. Returns false to wait. */
  #moveChannels(): boolean {
    if (!this.subscriptions.haveMovedChannels) return true;
    if (!this.#leaveShard(false)) return false;
    this.subscriptions.moveChannels();
    return this.#parts.connection.isOpen;
  }

  /** Shard channels end before `RESET` is sent, so that no split can move them out of its reach. */
  #endChannels(): boolean {
    if (!this.subscriptions.haveShardChannels || this.#parts.connection.obstacleToMoving() !== undefined)
      return true;
    const { current } = this.upstreams;
    if (!this.#leaveShard(false)) return false;
    this.subscriptions.endShardChannels();
    if (current !== undefined) this.upstreams.enter(current);
    return true;
  }

  #continueFanOut({ nextSlot = 0, merge }: FanOut): void {
    const next = this.#parts.shards.ownerOf(nextSlot);
    if (next?.status?.slots.first !== nextSlot) return;
    if (merge === 'confirmations') this.subscriptions.moveChannels();
    if (!this.#parts.connection.isOpen) return;
    this.upstreams.enter(next);
    this.subscriptions.countChannels();
  }

  /** Returns true if the lanes have ended, and the connection is at one shard again. */
  #runLanes(lanes: LaneGroup): boolean {
    const { connection, buffers } = this.#parts;
    lanes.deliver();
    if (!connection.isOpen) return false;
    const obstacle = feedLanes(lanes, this.#held, this.#admission, this.#parts);
    if (obstacle === 'order') this.#noteDelay(this.#held.known);
    lanes.send();
    if (!lanes.isOver) {
      this.#isIncomplete = obstacle === 'incomplete';
      return false;
    }
    // Parts can be longer than their requests, and the positions at a shard must never go back.
    const { position, shard } = lanes.close();
    buffers.input.renumber(Math.max(position, buffers.input.start));
    connection.skipTo(buffers.input.start);
    this.#enterMode(SINGLE);
    this.#lastCommand = '';
    this.rescan();
    this.upstreams.enter(shard);
    return true;
  }

  #noteDelay(head: RequestHead | undefined): void {
    const { connection, shards } = this.#parts;
    if (head === this.#delayed) return;
    this.#delayed = head;
    if (shards.ordersBySlot) return;
    this.#delays += 1;
    if (this.#delays % SLOW_PIPELINE_WAITS === 0) connection.noteSlowPipeline();
  }

  #noteSent({ name, key }: NamedRequest, shard: Shard): void {
    if (shard.number === 0) this.upstreams.hasUsedFirstShard ||= !USES_NO_DATA.test(name);
    if (USES_WATCHES.has(name)) this.upstreams.watching = shard;
    if (SHARD_CHANNEL_COMMANDS.has(name)) this.subscriptions.countChannels();
    if (ENDS_TRANSACTION.has(name)) this.#transaction = 'none';
    else if (this.#transaction === 'none' && name === 'multi') this.#transaction = 'keyless';
    else if (this.#transaction === 'keyless' && key !== undefined) this.#transaction = 'bound';
    this.#lastCommand = name;
  }

  #enterMode(mode: Mode): void {
    assert(
      this.#mode.kind === 'single' || mode.kind === 'single',
      'OneStream: a fan-out or lanes begin only while the connection uses one shard',
    );
    this.#mode = mode;
    this.#parts.buffers.output.isWithheld = mode.kind === 'fanOut';
  }
}
