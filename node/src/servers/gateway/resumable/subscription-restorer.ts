/**
 * Restores the subscriptions of a connection that has moved here, and sends the messages that it has missed.
 * Both happen in steps, so that a subscriber of any size leaves the replica time for its other work.
 *
 * A `SUBSCRIBE` whose reply was lost is sent again. The messages stop where it first ran, until it has run
 * again, so that its messages and the older subscriptions' keep their order.
 */
import type { Topic } from '../../../../lib/gateway-protocol/topics.ts';
import { keySlot } from '../../../../lib/redis/key-slot.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { containsSlot } from '../../../../lib/sharding/ownership.ts';
import { isBefore } from '../../../pubsub/message-history.ts';
import type { ResumableSubscriber } from '../../../pubsub/resumable-subscriber.ts';
import type { SavedSubscriptions } from '../../../pubsub/saved-subscriptions.ts';
import type { Caller } from '../../resp/client/caller.ts';
import type { DispatcherOwner } from '../../resp/client/client.ts';
import { subscriberOf } from '../../resp/client/client-subscriber.ts';
import { commandEntry } from '../../resp/commands/command-table.ts';
import { CHANNEL_HAS_MOVED } from '../../sharding/displaced-clients.ts';
import type { GatewayStream } from '../link/gateway-stream.ts';
import { mayRun } from './connection-state.ts';
import type { SessionHolder } from './session-holder.ts';
import type { SubscriptionStart } from './subscription-starts.ts';

const SUBSCRIBE_COMMAND = { channel: 'subscribe', pattern: 'psubscribe', shard: 'ssubscribe' } as const;

const NOT_PERMITTED = 'the client may no longer subscribe to one of its channels';
const NOT_KEPT = 'its subscriptions did not fit in the memory of the gateway';
const MISSED_MESSAGES =
  'this replica cannot provide all messages that were published while the subscriber moved';

/**
 * The messages wait this long for a repeated `SUBSCRIBE`, which the gateway may have sent to another shard.
 */
const REPETITION_MS_MAX = 2_000;

export interface RestoredConnection {
  readonly caller: Caller;
  readonly connection: DispatcherOwner;
  readonly stream: GatewayStream;
  readonly holder: SessionHolder;
}

export class SubscriptionRestorer {
  readonly #caller: Caller;
  readonly #connection: DispatcherOwner;
  readonly #stream: GatewayStream;
  readonly #holder: SessionHolder;
  readonly #done: () => void;
  /** The subscriptions that have yet to be repeated, oldest first. */
  #starts: readonly SubscriptionStart[] = [];
  #isReplaying = false;

  /**
   * `done` is called whenever requests may be dispatched again. After a failure, the stream is ended or
   * detached.
   */
  constructor({ caller, connection, stream, holder }: RestoredConnection, done: () => void) {
    this.#caller = caller;
    this.#connection = connection;
    this.#stream = stream;
    this.#holder = holder;
    this.#done = done;
  }

  /** There must be saved subscriptions, or some that will be repeated. */
  start(saved: SavedSubscriptions | null, starts: readonly SubscriptionStart[]): void {
    this.#starts = starts.filter(({ from }) => saved === null || !isBefore(from, saved));
    subscriberOf(this.#caller);
    this.#subscriber().holdAt(saved ?? (starts[0] as SubscriptionStart).from);
    if (saved !== null && saved.topics === undefined) this.#fetch(saved.topicCount);
    else if (this.#subscribe(saved?.topics ?? [])) this.#replayFirst();
  }

  /** Sends the messages that precede the request at `position`. Returns false if that is not complete yet. */
  catchUpWith(position: number): boolean {
    if ((this.#starts[0]?.position ?? Infinity) < position) {
      this.#starts = this.#starts.filter((start) => start.position >= position);
      if (!this.#isReplaying) this.#replay();
    }
    return !this.#isReplaying;
  }

  #subscriber(): ResumableSubscriber {
    return this.#caller.client.resumableSubscriber as ResumableSubscriber;
  }

  #fetch(missing: number): void {
    this.#stream.fetchTopics((topics) => {
      if (topics.length === 0) return this.#holder.end(NOT_KEPT);
      if (!this.#subscribe(topics)) return;
      if (topics.length < missing) this.#fetch(missing - topics.length);
      else this.#replayFirst();
    });
  }

  /** Returns false if the stream is over. */
  #subscribe(topics: readonly Topic[]): boolean {
    if (this.#hasMovedChannels(topics)) {
      this.#leaveMovedChannels();
      return false;
    }
    const problem = this.#runCommands(topics);
    if (problem !== undefined) this.#holder.end(problem);
    // This makes the connection count the memory of the subscriptions.
    this.#connection.replied();
    return problem === undefined;
  }

  /** The gateway takes the channels to their new shard, and then tries again. */
  #leaveMovedChannels(): void {
    this.#holder.detach(CHANNEL_HAS_MOVED);
  }

  #hasMovedChannels(topics: readonly Topic[]): boolean {
    const slots = this.#caller.server.sharding?.replication.ownership?.slots;
    if (slots === undefined) return false;
    return topics.some(([kind, name]) => kind === 'shard' && !containsSlot(slots, keySlot(name)));
  }

  /** Returns the reason if a subscription is refused. */
  #runCommands(topics: readonly Topic[]): string | undefined {
    for (const [kind, ofKind] of Map.groupBy(topics, (topic) => topic[0])) {
      const command = SUBSCRIBE_COMMAND[kind];
      const names = ofKind.map(([, name]) => name);
      if (!mayRun(this.#caller, command, names)) return NOT_PERMITTED;
      const reply = commandEntry(command)?.run?.(this.#caller, names);
      if (reply instanceof ErrorReply) return reply.message;
    }
    return undefined;
  }

  #replayFirst(): void {
    if (this.#starts.length > 0)
      this.#caller.server.loop.after(REPETITION_MS_MAX, () => void this.catchUpWith(Infinity));
    this.#replay();
  }

  #replay(): void {
    this.#isReplaying = true;
    if (this.#stream.isOutputEnded) return;
    if (this.#subscriber().isDisplaced) return this.#leaveMovedChannels();
    const outcome = this.#subscriber().replay(this.#starts[0]?.from);
    this.#isReplaying = outcome !== 'done';
    if (outcome === 'done') this.#done();
    else if (outcome === 'gap') this.#holder.end(MISSED_MESSAGES);
    else this.#caller.server.loop.defer(() => this.#replay());
  }
}
