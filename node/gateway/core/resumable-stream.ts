/**
 * The *upstream* of a connection at one shard: a succession of streams, each of which continues from the state
 * that the last one has reported. Only this class opens and leaves streams, and adopts that state. It is used
 * in turn by the `Connection`, a `Lane` or a `ParkedUpstream`, which keeps the input and takes the output.
 */
import assert from 'node:assert/strict';
import type { Checkpoint, Reentry } from '../../lib/gateway-protocol/frames.ts';
import { STATE_BYTES_MAX } from '../../lib/gateway-protocol/limits.ts';
import type { SavedTopics } from '../../lib/gateway-protocol/shard-rules.ts';
import { countShardChannels, type Topic } from '../../lib/gateway-protocol/topics.ts';
import type { BufferBudget } from './buffer-budget.ts';
import { CarriedState } from './carried-state.ts';
import { KeptTopics } from './kept-topics.ts';
import type { Link } from './link.ts';
import type { Shard } from './shards.ts';
import type { StreamOpener, StreamStart } from './stream-opener.ts';
import type { Stream, StreamOwner } from './stream.ts';

export class ResumableStream {
  readonly shard: Shard;
  state = CarriedState.NONE;
  readonly #opener: StreamOpener;
  readonly #budget: BufferBudget;
  #topics: KeptTopics;
  #stream: Stream | undefined;
  /** The link of the stream, or of the last one. The next stream avoids its replica. */
  #link: Link | undefined;
  /** The preferred replica that `shouldTryPreferred` has proposed, until another one is preferred. */
  #triedLink: Link | undefined;

  constructor(shard: Shard, opener: StreamOpener, budget: BufferBudget) {
    this.shard = shard;
    this.#opener = opener;
    this.#budget = budget;
    this.#topics = new KeptTopics(budget);
  }

  get stream(): Stream | undefined {
    return this.#stream;
  }

  /** The budget is charged for this memory apart from the connection's buffers. */
  get topicBytes(): number {
    return this.#topics.memoryBytes;
  }

  get isServed(): boolean {
    return this.#stream?.isAttached === true && !this.isCutOff;
  }

  /** Whether the stream is at an unusable replica, although another one is usable. */
  get isStranded(): boolean {
    return this.#stream !== undefined && this.shard.replicas.strands(this.#link as Link);
  }

  /** Whether no usable replica can take input, either on the present stream or on a new one. */
  get isCutOff(): boolean {
    const { isAvailable, replicas } = this.shard;
    return this.#stream === undefined ? !isAvailable : !replicas.usable.includes(this.#link as Link);
  }

  /** Whether the gateway prefers another replica to that of the stream. */
  get hasBetterReplica(): boolean {
    return this.#stream !== undefined && this.shard.replicas.hasBetterThan(this.#link as Link);
  }

  // --- Opening and leaving streams --------------------------------------------------------------

  /** Opens the next stream. Returns false if no replica is usable. */
  resume(owner: StreamOwner, start: StreamStart): boolean {
    assert(this.#stream === undefined, 'OneStream: a connection leaves its stream before it opens another');
    const link = this.shard.replicas.choose(this.#link);
    if (link === undefined) return false;
    this.#link = link;
    this.#prepareTopics();
    this.#stream = this.#opener.open(this.shard, link, owner, this.state.text, start, this.#topics);
    return true;
  }

  /** Leaves the stream, and keeps the session for the next one. */
  abandon(): void {
    this.#leave('abandon');
  }

  /** Leaves the stream, and ends the session. */
  close(): void {
    this.#leave('close');
    this.#topics.clear();
  }

  #leave(frame: 'abandon' | 'close'): void {
    if (this.#stream !== undefined) this.#link?.leave(this.#stream, frame);
    this.#stream = undefined;
  }

  /** Lets the next stream use the last replica, which need not have failed. There must be no stream. */
  forgetReplica(): void {
    this.#link = undefined;
  }

  /** Makes the next stream open a new session. No unanswered request may have run at this shard. */
  forgetSession(): void {
    this.state = this.state.withoutSession();
  }

  /** Proposes each preferred replica only once, and only if `mayMove`. The caller abandons the stream. */
  shouldTryPreferred(mayMove: boolean): boolean {
    const { preferred } = this.shard.replicas;
    if (preferred !== undefined && preferred !== this.#triedLink) this.#triedLink = undefined;
    if (preferred === this.#triedLink || !this.hasBetterReplica || !mayMove) return false;
    this.#triedLink = preferred;
    return true;
  }

  // --- Subscriptions ----------------------------------------------------------------------------

  /** Returns undefined if the state has no subscriptions, or if some of them did not fit in the budget. */
  completeTopics(): KeptTopics | undefined {
    const saved = this.state.fields.subscriptions;
    if (saved?.topics !== undefined) this.#topics.replace(saved.topics);
    else if (saved?.topicCount !== this.#topics.set.size) return undefined;
    return this.#topics;
  }

  /** Subscribes to these topics at the position in `saved`. The caller must then replace the stream. */
  replaceTopics(saved: SavedTopics, topics: readonly Topic[]): void {
    this.#topics.replace(topics);
    const counts = { topicCount: topics.length, shardChannels: countShardChannels(topics) };
    const subscriptions = topics.length === 0 ? null : { ...saved, topics: undefined, ...counts };
    this.state = this.state.with({ subscriptions });
  }

  /**
   * Lists the topics in the state if they fit, which saves the replica a round trip. Otherwise the
   * replica fetches them, and ends the connection if it gets none.
   */
  #prepareTopics(): void {
    this.#topics.discardPending();
    const set = this.completeTopics()?.set;
    if (set === undefined) return this.#topics.clear();
    const saved = this.state.fields.subscriptions;
    if (saved?.topics !== undefined || !set.isListable) return;
    const subscriptions = { ...saved, topics: [...set], topicCount: undefined, shardChannels: undefined };
    const listing = this.state.with({ subscriptions });
    if (listing.text.length <= STATE_BYTES_MAX) this.state = listing;
  }

  // --- Checkpoints ------------------------------------------------------------------------------

  /** Applies the changes of the subscriptions. Returns the state, which the caller must adopt or hand over. */
  advanceTo({ state }: Checkpoint): CarriedState {
    this.#topics.applyPending();
    return state === undefined ? this.state : new CarriedState(state);
  }

  adopt(checkpoint: Checkpoint): void {
    this.state = this.advanceTo(checkpoint);
  }

  /**
   * Adopts and confirms a checkpoint that the replica sent while the stream was parked. The connection has
   * since been answered up to `answered`, and only the part of the state that belongs to this shard is news.
   */
  adoptOutdated(checkpoint: Checkpoint, answered: number): void {
    this.state = this.advanceTo(checkpoint).updatedFrom(this.state, answered);
    this.confirm();
  }

  confirm(): void {
    this.#stream?.confirm();
  }

  // --- Changing shards --------------------------------------------------------------------------

  /** Passes the stream to a new object with that state. This one keeps the latest state of the connection. */
  handOver(state: CarriedState): ResumableStream {
    const successor = new ResumableStream(this.shard, this.#opener, this.#budget);
    [successor.#topics, this.#topics] = [this.#topics, successor.#topics];
    successor.state = state;
    successor.#stream = this.#stream;
    successor.#link = this.#link;
    successor.#triedLink = this.#triedLink;
    this.#stream = undefined;
    return successor;
  }

  /** Continues a parked stream in the connection's latest state. Without a stream, it prepares for a new one. */
  enter(owner: StreamOwner, latest: CarriedState, reentry: Omit<Reentry, 'state'>): void {
    const before = this.state;
    this.state = before.updatedFrom(latest, reentry.answered);
    if (this.#stream !== undefined)
      return this.#stream.enter(owner, { ...reentry, state: this.state === before ? '' : this.state.text });
    this.forgetSession();
    this.forgetReplica();
  }
}
