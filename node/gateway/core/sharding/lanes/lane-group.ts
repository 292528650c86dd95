/**
 * Runs requests of one connection at several shards at once, and delivers their replies in order. It exists
 * only while the connection has such requests. The parts for one hash slot keep their order, because they all
 * use the same lane for as long as one of them is unanswered (SlotOrderHolds).
 */
import type { Division } from '../../../../lib/gateway-protocol/command-route.ts';
import { PAYLOAD_BYTES_MAX } from '../../../../lib/gateway-protocol/limits.ts';
import { keySlot } from '../../../../lib/redis/key-slot.ts';
import { backoffMs } from '../../../../lib/retry/backoff.ts';
import type { CarriedState } from '../../carried-state.ts';
import { ALLOWANCE_BYTES, LANES_BYTES_MAX, RESUME_BACKOFF } from '../../limits.ts';
import type { Shard } from '../../shards.ts';
import type { NamedRequest } from '../request-keys.ts';
import type { RoutingParts } from '../routed-connection.ts';
import type { Upstreams } from '../upstreams.ts';
import { DividedCommand } from './divided-command.ts';
import { Fifo } from './fifo.ts';
import { type LaneRequest, Part, WholeRequest } from './lane-request.ts';
import { Lane, type LaneOwner } from './lane.ts';

/** The memory of the objects for a request, and of those for a part. */
const OVERHEAD_BYTES = 128;

/** A message must not wait, because the next one of its channel may come from a new shard. */
const INVALIDATION = '>2\r\n$10\r\ninvalidate\r\n';

export class LaneGroup implements LaneOwner {
  /** How long the oldest request has been kept waiting by unavailable shards. */
  waitedMs = 0;
  readonly #context: RoutingParts;
  readonly #upstreams: Upstreams;
  readonly #lanes = new Map<Shard, Lane>();
  /** The requests whose replies have not been delivered. */
  readonly #requests = new Fifo<LaneRequest>();
  /** The parts that have no lane. */
  readonly #queued = new Fifo<Part>();
  /** For each hash slot with unanswered parts in a lane, the last of them. */
  readonly #lastParts = new Map<number, { readonly part: Part; readonly lane: Lane }>();
  /** The highest position that an upstream outside of the lanes has seen. */
  #position: number;
  #lastShard: Shard;
  #lastRequest = 0;
  /** The last `EVAL`. Until it has run, another shard may not find its script. */
  #script: LaneRequest | undefined;
  #lastDivided: DividedCommand | undefined;
  #partBytes = 0;
  #replyBytes = 0;
  /** The pause before parts that were redirected more than once are sent again. */
  #delayMs = 0;
  /** Set if no available shard takes the first queued part. */
  #lacksShard = false;

  /** All upstreams must be parked. */
  constructor(context: RoutingParts, upstreams: Upstreams) {
    const { checkpoint, upstream } = context.connection;
    this.#context = context;
    this.#upstreams = upstreams;
    this.#position = checkpoint.answered;
    this.#lastShard = upstream.shard;
  }

  get isNew(): boolean {
    return this.#lastRequest === 0;
  }

  get isEmpty(): boolean {
    return this.#requests.length === 0;
  }

  get isOver(): boolean {
    return this.isEmpty && this.#lanes.values().every((lane) => lane.isIdle);
  }

  get isWaiting(): boolean {
    return this.#lacksShard || this.#lanes.values().some((lane) => lane.isWaiting);
  }

  get isHeld(): boolean {
    return this.#lacksShard || this.#lanes.values().some((lane) => lane.isHeld);
  }

  get heldBytes(): number {
    let bytes = this.#requestBytes() + this.#replyBytes;
    for (const lane of this.#lanes.values()) bytes += lane.heldBytes;
    return bytes;
  }

  /** Whether the request may be added now. */
  takes({ name }: NamedRequest): boolean {
    if (this.#lastDivided?.mayRepeat === true) return false;
    if (this.#script?.isDelivered === false && name.startsWith('evalsha')) return false;
    return this.#requestBytes() < this.#bytesMax();
  }

  addWhole(text: string, end: number, { name, key = '' }: NamedRequest): void {
    const request = new WholeRequest();
    if (name === 'eval' || name === 'eval_ro') this.#script = request;
    this.#add(request, end, [new Part(request, keySlot(key), text)]);
  }

  /** The command uses up the modes that apply only to the connection's next command. */
  addDivided(text: string, end: number, division: Division): void {
    const { upstream } = this.#context.connection;
    const { replyMode = 'on', isCachingException = false, tracking } = upstream.state.fields;
    const isCached = isCachingException && tracking?.[0] === 'optin';
    const { confirmsReads } = this.#context.shards;
    const request = new DividedCommand(text, division, {
      isSilent: replyMode !== 'on',
      isCached,
      confirmsReads,
    });
    this.#lastDivided = request;
    if (replyMode === 'skipNext' || isCachingException)
      upstream.state = upstream.state.with({
        replyMode: replyMode === 'off' ? 'off' : 'on',
        isCachingException: false,
      });
    this.#add(request, end, request.takeParts());
    this.#context.observe({ kind: 'divided' });
  }

  /** Passes the queued parts to their lanes, and lets those send them. */
  send(): void {
    this.#lacksShard = false;
    for (let part = this.#queued.first; part !== undefined; part = this.#queued.first) {
      const lane =
        this.#delayMs > 0 ? undefined : (this.#lastParts.get(part.slot)?.lane ?? this.#laneOf(part.slot));
      this.#lacksShard = lane === undefined || lane.upstream.isCutOff;
      // A full lane may be waiting for the delivery of a reply that follows the redirected part.
      if (lane === undefined || this.#lacksShard || (lane.isFull && part.redirections === 0)) break;
      this.#queued.shift();
      this.#lastParts.set(part.slot, { part, lane });
      lane.add(part);
    }
    for (const lane of this.#lanes.values()) lane.send();
  }

  /** Passes on the replies that no earlier request holds back. */
  deliver(): void {
    const { connection, buffers, budget } = this.#context;
    if (budget.isOverdrawn && this.#replyBytes > budget.limitBytes / 2)
      return connection.end('memory', 'the replies behind a redirected request do not fit in the buffers');
    const { output } = buffers;
    const { length } = this.#requests;
    let pieces: string[] = [];
    let bytes = 0;
    const flush = (): void => {
      output.add(pieces.join(''));
      pieces = [];
      bytes = 0;
    };
    let request = this.#requests.first;
    for (; request?.isAnswered === true; request = this.#requests.first) {
      this.#requests.shift();
      request.isDelivered = true;
      for (const piece of this.#takeReply(request)) {
        pieces.push(piece);
        if ((bytes += piece.length) >= PAYLOAD_BYTES_MAX) flush();
      }
      if (request.pushes === '') continue;
      // This also delivers the earlier pushes that have waited for the end of a long reply.
      flush();
      output.complete('');
      pieces.push(request.pushes);
      this.#replyBytes -= request.pushes.length;
    }
    if (this.#requests.length < length) {
      flush();
      output.complete('');
      connection.noteReply();
    }
    if (!(request instanceof WholeRequest) || request.replyBytes === 0) return;
    // A lane passes on the beginning of a reply only if all of it would not fit in memory.
    output.passThrough();
    for (const piece of this.#takeReply(request)) output.add(piece);
  }

  /** Later replies wait in memory for the oldest one, so only that may be of any size. */
  grantCredit(): void {
    const oldest = this.#requests.first;
    const roomBytes = this.#bytesMax() - this.#replyBytes;
    for (const lane of this.#lanes.values())
      if (lane.incompleteBytes < roomBytes || lane.mayCarry(oldest))
        lane.grantCredit(oldest?.replyBytes ?? 0, this.#lanes.size);
  }

  tick(elapsedMs: number): void {
    this.#delayMs -= elapsedMs;
    if (this.isWaiting) this.waitedMs += elapsedMs;
    for (const lane of this.#lanes.values()) {
      if (!this.#context.connection.isOpen) return;
      if (lane.isIdle) this.#park(lane);
      else lane.tick(elapsedMs);
    }
  }

  /** Answers the parts that no replica has received with this error, so that they never run. Returns the ends of their requests. */
  refuseUnsent(error: string): Set<number> {
    const unsent = this.#lanes.values().flatMap((lane) => lane.withdrawUnsent());
    const parts = [...unsent, ...this.#queued.takeAll()];
    for (const part of parts) this.receive(part, error, true);
    return new Set(parts.map(({ request }) => request.end));
  }

  /** Parks all upstreams. Returns a position beyond all that they have seen, and the last shard in use. */
  close(): { readonly position: number; readonly shard: Shard } {
    for (const lane of this.#lanes.values()) this.#park(lane);
    return { position: this.#position + 1, shard: this.#lastShard };
  }

  // --- Events of the lanes ----------------------------------------------------------------------

  receive(part: Part, piece: string, isLast: boolean): void {
    const { request } = part;
    this.#replyBytes -= request.replyBytes;
    request.receive(part, piece, isLast, this.#mayKeep);
    this.#replyBytes += request.replyBytes;
    if (request === this.#requests.first) this.waitedMs = 0;
    if (!isLast) return;
    if (this.#lastParts.get(part.slot)?.part === part) this.#lastParts.delete(part.slot);
    this.#partBytes -= OVERHEAD_BYTES + part.text.length;
    part.text = '';
    this.#enqueue(request.takeParts());
  }

  push(text: string, after: LaneRequest | undefined): void {
    if (after === undefined || after.isDelivered || !text.startsWith(INVALIDATION))
      return this.#context.buffers.output.insert(text);
    after.pushes += text;
    this.#replyBytes += text.length;
  }

  disowned(parts: readonly Part[]): void {
    const [first] = parts;
    if (first === undefined) return;
    if (first.redirections > 0) this.#delayMs = backoffMs(first.redirections - 1, RESUME_BACKOFF);
    for (const part of parts) {
      this.#lastParts.delete(part.slot);
      part.redirections += 1;
    }
    for (const part of [...parts, ...this.#queued.takeAll()]) this.#queued.push(part);
  }

  readonly #mayKeep = (bytes: number): boolean => this.#context.budget.mayKeep(bytes);

  #requestBytes(): number {
    return this.#partBytes + OVERHEAD_BYTES * this.#requests.length;
  }

  #bytesMax(): number {
    return this.#context.budget.isScarce ? ALLOWANCE_BYTES : LANES_BYTES_MAX;
  }

  #add(request: LaneRequest, end: number, parts: Iterable<Part>): void {
    request.end = end;
    request.number = this.#lastRequest += 1;
    this.#requests.push(request);
    this.#replyBytes += request.replyBytes;
    this.#enqueue(parts);
  }

  #enqueue(parts: Iterable<Part>): void {
    for (const part of parts) {
      this.#queued.push(part);
      this.#partBytes += OVERHEAD_BYTES + part.text.length;
    }
  }

  #takeReply(request: LaneRequest): Iterable<string> {
    this.#replyBytes -= request.replyBytes;
    request.replyBytes = 0;
    return request.takeReply();
  }

  #laneOf(slot: number): Lane | undefined {
    const shard = this.#upstreams.ownerOf(slot);
    return shard && (this.#lanes.get(shard) ?? this.#open(shard));
  }

  #open(shard: Shard): Lane {
    const upstreams = this.#upstreams;
    const start = {
      position: this.#position + 1,
      state: withReplies(this.#context.connection.upstream.state),
      keepsWatches: shard === upstreams.watching,
    };
    const lane = new Lane(upstreams.lend(shard), start, this, this.#context);
    this.#lanes.set(shard, lane);
    return lane;
  }

  #park(lane: Lane): void {
    const { upstream, answered } = lane;
    const { connection } = this.#context;
    this.#lanes.delete(upstream.shard);
    this.#position = Math.max(this.#position, answered);
    this.#lastShard = upstream.shard;
    // A new connection gets its first state from a lane.
    if (connection.upstream.state.text === '') connection.upstream.state = upstream.state;
    this.#upstreams.park(upstream, answered, lane.incompleteOutput);
  }
}

/** A lane needs a reply to each part, even if the application wants none. */
function withReplies(state: CarriedState): CarriedState {
  return state.fields.replyMode === 'off' ? state.with({ replyMode: 'on' }) : state;
}
