/** Moves a connection between the shards, and keeps its upstreams at those that it is not using. */
import { leaveStream, newUpstream } from '../upstream.ts';
import type { Shard } from '../shards.ts';
import { ParkedUpstream } from './parked-upstream.ts';
import type { RoutingParts } from './routed-connection.ts';

export class Upstreams {
  /** The shard that got the last request which can change the watched keys. Only its watches are valid. */
  watching: Shard;
  readonly #parts: RoutingParts;
  readonly #parked = new Map<Shard, ParkedUpstream>();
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

  /** All subscriptions of a connection are at one shard, which can therefore count and end them. */
  get subscribed(): Shard | undefined {
    const { upstream } = this.#parts.connection;
    if (upstream.state.isSubscribed) return upstream.shard;
    return this.#parked.values().find((parked) => parked.upstream.state.isSubscribed)?.upstream.shard;
  }

  get heldBytes(): number {
    let bytes = 0;
    for (const parked of this.#parked.values()) bytes += parked.heldBytes;
    return bytes;
  }

  get isWaiting(): boolean {
    return this.#parked.values().some((parked) => parked.isWaiting);
  }

  get waitedMs(): number {
    return this.#parked.values().reduce((longest, { waitedMs }) => Math.max(longest, waitedMs), 0);
  }

  /** Only shard 0 knows the target of a `REDIRECT`. A new stream there invalidates all keys by itself. */
  forwardInvalidation(keys: readonly string[] | null): void {
    const { connection, shards } = this.#parts;
    const upstream =
      this.current === shards.first ? connection.upstream : this.#parked.get(shards.first)?.upstream;
    this.#owesInvalidation = upstream?.stream?.invalidate(this.#owesInvalidation ? null : keys) === false;
  }

  /** Parks the current upstream. No request after `answered` may have run at its shard, or be able to. */
  leave(answered: number, state = this.#parts.connection.upstream.state): void {
    const { connection, buffers } = this.#parts;
    const { upstream, checkpoint } = connection;
    // A replica may still be queuing the open transaction again, or be about to close a drained stream.
    const isRebuilding = checkpoint.replayFrom < answered && upstream.stream?.startedAt === answered;
    if (isRebuilding || connection.drainMs !== undefined) leaveStream(upstream, 'abandon');
    this.#parked.set(upstream.shard, new ParkedUpstream({ ...upstream, state }, answered, this.#parts));
    upstream.stream = undefined;
    this.#isBetweenShards = true;
    buffers.input.rewind(checkpoint.replayFrom);
    buffers.output.rewind();
  }

  enter(shard: Shard): void {
    const parked = this.#parked.get(shard) ?? this.#add(shard);
    this.#parked.delete(shard);
    this.#isBetweenShards = false;
    parked.enter(shard === this.watching);
  }

  /** Called when the state of the connection has changed. */
  spreadState(): void {
    for (const parked of this.#parked.values()) parked.follow(this.#parts.connection.upstream.state);
  }

  tick(elapsedMs: number): void {
    const { connection, shards } = this.#parts;
    const { shard: own, state } = connection.upstream;
    // In this mode, the client relies on invalidations even from the shards that it has never used.
    if (state.fields.tracking?.[0] === 'bcast') {
      for (const shard of shards.needed)
        if (shard !== own && !this.#parked.has(shard)) this.#add(shard).follow(state);
    }
    for (const parked of this.#parked.values()) parked.tick(elapsedMs);
    if (this.#owesInvalidation) this.forwardInvalidation(null);
    if ((this.subscribed ?? own) !== own) connection.upstream.stream?.listen();
  }

  close(): void {
    for (const { upstream } of this.#parked.values()) leaveStream(upstream, 'close');
    this.#parked.clear();
  }

  #add(shard: Shard): ParkedUpstream {
    const parked = new ParkedUpstream(
      newUpstream(shard),
      this.#parts.connection.checkpoint.answered,
      this.#parts,
    );
    this.#parked.set(shard, parked);
    return parked;
  }
}
