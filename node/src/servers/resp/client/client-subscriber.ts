/** Tracks the subscriptions of one client and encodes its messages for the Redis protocol. */
import type { ChannelMessage } from '../../../kv/keyspace/channel-message.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { ENTRY_BYTES, UNREAD_PUSHES_BYTES_MAX } from '../../../pubsub/limits.ts';
import { type BookmarkedOutput, ResumableSubscriber } from '../../../pubsub/resumable-subscriber.ts';
import { INVALIDATIONS } from '../../../pubsub/unlogged-channels.ts';
import type { Subscriber } from '../../../pubsub/subscriptions.ts';
import { Failure, type Outcome, type ReplicaApi } from '../../../replica/replica-api.ts';
import type { Protocol } from '../wire/client-reply.ts';
import type { ClientHandle } from './client.ts';
import { isHiddenChannel } from './database-access.ts';
import type { Caller } from './caller.ts';
import { encodePush } from '../wire/encoder.ts';
import type { ChannelKind, SubscriberMode } from './push-modes.ts';
import type { ServerContext } from '../server-context.ts';
import type { StartingSubscriptions } from './starting-subscriptions.ts';

const MISSED_MESSAGES =
  'this replica was behind or cut off, and may have missed messages for this subscriber';
/** RESP2 cannot distinguish a reply from a message, so a subscriber may send only these commands. */
const WHILE_SUBSCRIBED = /^([ps]?(un)?subscribe|ping|quit|reset)$/;

/** The subscribers of a channel receive a message one after another, so they share its encoded text. */
let lastEncoded:
  | { message: ChannelMessage; pattern: string | undefined; protocol: Protocol; text: string }
  | undefined;

function encodeMessage(message: ChannelMessage, pattern: string | undefined, protocol: Protocol): string {
  if (
    lastEncoded?.message !== message ||
    lastEncoded.pattern !== pattern ||
    lastEncoded.protocol !== protocol
  ) {
    const head = pattern === undefined ? [message.isSharded ? 'smessage' : 'message'] : ['pmessage', pattern];
    lastEncoded = {
      message,
      pattern,
      protocol,
      text: encodePush([...head, message.channel, message.payload], protocol),
    };
  }
  return lastEncoded.text;
}

export function subscriberOf({ client, connection, server }: Caller): SubscriberMode {
  return (client.subscriber ??= new ClientSubscriber(connection, server));
}

/**
 * Invalidates `keys`, or all keys if it is null. As in Redis, a RESP2 client receives the invalidation only
 * while it has a subscription.
 */
export function pushInvalidation(target: ClientHandle, keys: readonly string[] | null): void {
  const { protocol, subscriber } = target.client;
  if (protocol === 3) target.push(encodePush(['invalidate', keys], protocol));
  else if (subscriber?.isSubscribed === true)
    target.push(encodePush(['message', INVALIDATIONS, keys], protocol));
}

/** A disconnect is the only way for a client to learn that it lost messages. */
function closeAfterGap(connection: ClientHandle, { broker }: ReplicaApi): void {
  const { subscriber, resumableSubscriber } = connection.client;
  const isResumable = resumableSubscriber?.bookmark.isResumable === true;
  if (subscriber?.isSubscribed !== true) return;
  subscriber.end();
  if (!isResumable) return connection.disconnect('missed-messages', MISSED_MESSAGES);
  // Another replica may have the messages. If it does not, it closes the connection.
  broker.moves.note('left');
  connection.interrupt(MISSED_MESSAGES);
}

function bookmarkedOutput(connection: ClientHandle, replica: ReplicaApi): BookmarkedOutput {
  return {
    send: (message, matches, bookmark) => {
      if (isHiddenChannel(replica, connection.client, message.channel)) return connection.push('', bookmark);
      let text = '';
      for (const pattern of matches) {
        // Beyond the limit, `push` closes the connection.
        if (text.length <= UNREAD_PUSHES_BYTES_MAX)
          text += encodeMessage(message, pattern, connection.client.protocol);
      }
      connection.push(text, bookmark);
    },
    sendBookmark: (bookmark) => connection.push('', bookmark),
    invalidate: (keys) => pushInvalidation(connection, keys),
    missedMessages: () => closeAfterGap(connection, replica),
  };
}

class ClientSubscriber implements Subscriber, SubscriberMode {
  /** The approximate memory usage of the subscriptions. */
  bytes = 0;
  readonly #connection: ClientHandle;
  readonly #replica: ReplicaApi;
  readonly #starting: StartingSubscriptions;
  readonly #names: Readonly<Record<ChannelKind, Set<string>>> = {
    channel: new Set(),
    pattern: new Set(),
    shard: new Set(),
  };
  #catchUp: 'none' | 'inFlight' | 'done' = 'none';
  /** The last catch-up covers the requests that had arrived by this time. */
  #coveredMs = Number.NEGATIVE_INFINITY;

  constructor(connection: ClientHandle, { replica, startingSubscriptions }: ServerContext) {
    this.#connection = connection;
    this.#replica = replica;
    this.#starting = startingSubscriptions;
    const { client } = connection;
    if (client.isResumable)
      client.resumableSubscriber ??= new ResumableSubscriber(
        replica.broker,
        bookmarkedOutput(connection, replica),
      );
  }

  get isSubscribed(): boolean {
    return this.bytes > 0;
  }

  /** Whether the connection is restricted to pub/sub commands. */
  get isRestricted(): boolean {
    return this.isSubscribed && this.#connection.client.protocol === 2;
  }

  names(kind: ChannelKind): ReadonlySet<string> {
    return this.#names[kind];
  }

  /** Returns the subscription count that confirmations report. Shard channels are counted separately. */
  count(kind: ChannelKind): number {
    const { channel, pattern, shard } = this.#names;
    return kind === 'shard' ? shard.size : channel.size + pattern.size;
  }

  refusalOf(command: string): ErrorReply | undefined {
    if (!this.isRestricted || WHILE_SUBSCRIBED.test(command)) return undefined;
    return new ErrorReply(
      `ERR Can't execute '${command}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
    );
  }

  /**
   * A subscription starts after a linearizable read. Otherwise a lagging replica would deliver earlier
   * messages, which the client may already have received from another replica. If the read fails, the
   * subscription starts anyway, because reconnecting clients do not retry a refused `SUBSCRIBE`. If this
   * returns false, call it again after `resume` has been called.
   *
   * Behind a gateway, a write that turns message logging on replaces the read if needed, and the gateway
   * repeats the request after a failure.
   */
  hasCaughtUp(arrivedMs: number, resume: () => void): boolean {
    if (this.#catchUp === 'none' && arrivedMs > this.#coveredMs) {
      this.#catchUp = 'inFlight';
      this.#coveredMs = arrivedMs;
      const resumePublishers = this.#starting.begin(arrivedMs);
      const { isResumable } = this.#connection.client;
      const settle = (_token: number, outcome: Outcome): void => {
        if (isResumable && outcome instanceof Failure) this.#connection.interrupt(outcome.reason);
        this.#catchUp = 'done';
        resume();
        resumePublishers();
      };
      const { hasOlderPeers, logged } = this.#replica.broker;
      if ((isResumable || hasOlderPeers) && !logged.isOn)
        this.#replica.write(INTERNAL.logMessages, ['1'], { settle }, 0);
      else this.#replica.read(INTERNAL.watch, [''], { settle }, 0);
    }
    if (this.#catchUp === 'inFlight') return false;
    this.#catchUp = 'none';
    return true;
  }

  add(kind: ChannelKind, name: string): void {
    if (this.#names[kind].has(name)) return;
    this.#names[kind].add(name);
    this.bytes += ENTRY_BYTES + name.length;
    this.#updateBroker('subscribe', kind, name);
  }

  remove(kind: ChannelKind, name: string): void {
    if (!this.#names[kind].delete(name)) return;
    this.bytes -= ENTRY_BYTES + name.length;
    this.#updateBroker('unsubscribe', kind, name);
  }

  end(): void {
    for (const kind of ['channel', 'pattern', 'shard'] as const) {
      for (const name of this.#names[kind]) this.remove(kind, name);
    }
  }

  receive(message: ChannelMessage, pattern: string | undefined): void {
    if (isHiddenChannel(this.#replica, this.#connection.client, message.channel)) return;
    this.#connection.push(encodeMessage(message, pattern, this.#connection.client.protocol));
  }

  invalidate(keys: readonly string[] | null): void {
    pushInvalidation(this.#connection, keys);
  }

  missedMessages(): void {
    closeAfterGap(this.#connection, this.#replica);
  }

  #updateBroker(change: 'subscribe' | 'unsubscribe', kind: ChannelKind, name: string): void {
    const { broker } = this.#replica;
    const { resumableSubscriber } = this.#connection.client;
    if (resumableSubscriber === undefined) broker[change](kind, name, this);
    else resumableSubscriber[change](kind, name);
    if (kind === 'channel' && name === INVALIDATIONS)
      broker[change]('redirect', String(this.#connection.client.id), this);
  }
}
