/** Moves a connection between the shards, and keeps its upstreams at those that it is not using. */
import { ResumableStream } from '../resumable-stream.ts';
import type { Shard } from '../shards.ts';
import { ParkedUpstream } from './parked-upstream.ts';
import type { RoutingParts } from './routed-connection.ts';

export class Upstreams {
  /** The shard that got the last request which can change the watched keys. Only its watches are valid. */
  watching: Shard;
  /** Whether a request may have read or changed the data of shard 0. */
  hasUsedFirstShard = false;
  readonly #parts: RoutingParts;
  readonly #parked = new Map<Shard, ParkedUpstream>();
  /** The upstreams that lanes are using. */
  readonly #lent = new Map<Shard, ResumableStream>();
  #isBetweenShards = false;
  /** An invalidation could not be sent to shard 0, so all keys are invalidated as soon as possible. */
  #owesInvalidation = false;

  constructor(parts: RoutingParts) {
    this.#parts = parts;
    this.watching = parts.connection.upstream.shard;
  }

  /** Undefined between `leave` and `enter`. The connection's upstream then only holds the latest state. */
  get current(): Shard | undefined {
    return this.#isBetweenShards ? undefined : this.#parts.connection.upstream.shard;
  }

  /** The current upstream comes first. */
  get all(): ResumableStream[] {
    const all = this.#isBetweenShards ? [...this.#lent.values()] : [this.#parts.connection.upstream];
    for (const { upstream } of this.#parked.values()) all.push(upstream);
    return all;
  }

  /** Returns the upstream at the shard. A new one is parked, and has the connection's login. */
  at(shard: Shard): ResumableStream {
    const known = this.all.find((upstream) => upstream.shard === shard);
    if (known !== undefined) return known;
    const parked = this.#add(shard);
    parked.follow(this.#parts.connection.upstream.state);
    return parked.upstream;
  }

  /** The other shards may stay unknown until a client has authenticated, but any shard can say `NOAUTH`. */
  ownerOf(slot: number): Shard | undefined {
    const { connection, shards } = this.#parts;
    const owner = shards.ownerOf(slot);
    return owner ?? (connection.upstream.state.isAuthenticated ? undefined : shards.available(this.current));
  }

  get heldBytes(): number {
    let bytes = 0;
    for (const parked of this.#parked.values()) bytes += parked.heldBytes;
    return bytes;
  }

  get topicBytes(): number {
    return this.#parked.values().reduce((sum, { upstream }) => sum + upstream.topicBytes, 0);
  }

  get isWaiting(): boolean {
    return this.#parked.values().some((parked) => parked.isWaiting);
  }

  get waitedMs(): number {
    return this.#parked.values().reduce((longest, { waitedMs }) => Math.max(longest, waitedMs), 0);
  }

  /** Only shard 0 knows the target of a `REDIRECT`. A new stream there invalidates all keys by itself. */
  forwardInvalidation(keys: readonly string[] | null): void {
    const upstream = this.all.find(({ shard }) => shard.number === 0);
    this.#owesInvalidation = upstream?.stream?.invalidate(this.#owesInvalidation ? null : keys) === false;
  }

  /** Parks the current upstream. No request after `answered` may have run at its shard, or be able to. */
  leave(answered: number, state = this.#parts.connection.upstream.state): void {
    const { connection, buffers } = this.#parts;
    const { upstream, checkpoint } = connection;
    // A replica may still be queuing the open transaction again, or be about to close a drained stream.
    const isRebuilding = checkpoint.replayFrom < answered && upstream.stream?.startedAt === answered;
    if (isRebuilding || connection.drainMs !== undefined) upstream.abandon();
    this.park(upstream.handOver(state), answered);
    this.#isBetweenShards = true;
    buffers.rewind(checkpoint);
  }

  enter(shard: Shard): void {
    const { connection, buffers } = this.#parts;
    const { checkpoint, blockedMs, upstream: last } = connection;
    const { replayFrom, answered } = checkpoint;
    const parked = this.#take(shard);
    this.#isBetweenShards = false;
    connection.upstream = parked.upstream;
    const reentry = { replayFrom, answered, blockedMs, keepsWatches: shard === this.watching };
    buffers.output.add(parked.enter(connection, last.state, reentry));
  }

  /** Gives an upstream to a lane, which returns it with `park`. The connection must be between shards. */
  lend(shard: Shard): ParkedUpstream {
    const parked = this.#take(shard);
    this.hasUsedFirstShard ||= shard.number === 0;
    this.#lent.set(shard, parked.upstream);
    return parked;
  }

  /** `incomplete` is the beginning of a push. */
  park(upstream: ResumableStream, answered: number, incomplete = ''): void {
    this.#lent.delete(upstream.shard);
    this.#parked.set(upstream.shard, new ParkedUpstream(upstream, answered, this.#parts, incomplete));
  }

  /** Called when the state of the connection has changed. */
  spreadState(): void {
    for (const parked of this.#parked.values()) parked.follow(this.#parts.connection.upstream.state);
  }

  tick(elapsedMs: number): void {
    const { connection, shards } = this.#parts;
    const { state, stream } = connection.upstream;
    // In this mode, the client relies on invalidations even from the shards that it has never used.
    if (state.fields.tracking?.[0] === 'bcast') for (const shard of shards.needed) this.at(shard);
    for (const parked of this.#parked.values()) parked.tick(elapsedMs);
    if (this.#owesInvalidation) this.forwardInvalidation(null);
    if (this.#parked.values().some(({ upstream }) => upstream.state.isSubscribed)) stream?.listen();
  }

  close(): void {
    for (const upstream of this.all) upstream.close();
    this.#parked.clear();
    this.#lent.clear();
  }

  #take(shard: Shard): ParkedUpstream {
    const parked = this.#parked.get(shard) ?? this.#add(shard);
    this.#parked.delete(shard);
    return parked;
  }

  #add(shard: Shard): ParkedUpstream {
    const parked = new ParkedUpstream(
      new ResumableStream(shard, this.#parts.opener, this.#parts.budget),
      this.#parts.connection.checkpoint.answered,
      this.#parts,
    );
    this.#parked.set(shard, parked);
    return parked;
  }
}
