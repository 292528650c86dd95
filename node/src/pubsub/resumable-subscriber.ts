/**
 * A subscriber behind a gateway. Each of its messages comes with a bookmark, from which another replica can
 * continue without a gap or a repetition (invariant SubscriberMissesNothing).
 */
import { matchesChannel } from '../kv/commands/pubsub/channel-patterns.ts';
import { type ChannelMessage, TOPIC_KINDS, type TopicKind } from '../kv/keyspace/channel-message.ts';
import type { OwnedSlots } from '../kv/sharding/owned-slots.ts';
import type { Glob } from '../../lib/redis/glob.ts';
import type { Broker } from './broker.ts';
import { REPLAY_STEPS_MAX, SAVED_NAMES_BYTES_MAX } from './limits.ts';
import type { HistoryReader } from './logged-messages.ts';
import type { MessagePosition } from './message-history.ts';
import { savedBytes, type SavedSubscriptions, type Topic } from './saved-subscriptions.ts';
import type { Subscriber } from './subscriptions.ts';
import { mayMatchPrefix, UNLOGGED_PREFIXES } from './unlogged-channels.ts';

/** What another replica needs to continue at one point in a subscriber's output. */
export interface Bookmark {
  /** A later bookmark of the same subscriber has a higher number. */
  readonly number: number;
  readonly isResumable: boolean;
  /** Undefined if the client has no subscription, or cannot be resumed. */
  readonly saved: SavedSubscriptions | undefined;
  readonly shardChannels: number;
}

/** Messages can overtake replies, so bookmarks do not always appear in the output in their order. */
export function laterBookmark(known: Bookmark | undefined, next: Bookmark): Bookmark {
  return known === undefined || next.number > known.number ? next : known;
}

/** The subscriptions that match a message: undefined for its channel, and then the patterns. */
export type Matches = readonly (string | undefined)[];

export interface BookmarkedOutput extends Omit<Subscriber, 'receive'> {
  /** Sends the message once for each match. No checkpoint may separate the copies. */
  send(message: ChannelMessage, matches: Matches, bookmark: Bookmark): void;
  sendBookmark(bookmark: Bookmark): void;
}

export class ResumableSubscriber implements Subscriber, HistoryReader {
  readonly seesAllShards = true;
  readonly #broker: Broker;
  readonly #output: BookmarkedOutput;
  /** Only patterns have a glob. */
  readonly #names: Readonly<Record<TopicKind, Map<string, Glob | undefined>>> = {
    channel: new Map(),
    pattern: new Map(),
    shard: new Map(),
  };
  #savedBytes = 0;
  /** These two are built when they are needed. */
  #topics: readonly Topic[] | undefined;
  #bookmark: Bookmark | undefined;
  #bookmarks = 0;
  /** Undefined without subscriptions, and if the first of them began while message logging was off. */
  #position: MessagePosition | undefined;
  #matchSteps = 0;
  /** The number of subscriptions that may match a keyspace notification. */
  #eventTopics = 0;
  /** The ownership with which the shard channels were last compared. */
  #ownedSlots: OwnedSlots | undefined;
  #isDisplaced = false;

  constructor(broker: Broker, output: BookmarkedOutput) {
    this.#broker = broker;
    this.#output = output;
  }

  /** Covers all messages that have been sent, and all changes of the subscriptions. */
  get bookmark(): Bookmark {
    if (this.#bookmark !== undefined) return this.#bookmark;
    const saved = this.#save();
    this.#bookmarks += 1;
    this.#bookmark = {
      number: this.#bookmarks,
      isResumable: saved !== undefined || this.#savedBytes === 0,
      saved,
      shardChannels: this.#names.shard.size,
    };
    return this.#bookmark;
  }

  /**
   * Whether a split has taken one of the shard channels. The position then stays before the handover, because
   * later ones mean something else at the new shard, and the subscriber must be resumed from there.
   */
  get isDisplaced(): boolean {
    const owned = this.#broker.ownedSlots;
    if (owned !== this.#ownedSlots) {
      this.#ownedSlots = owned;
      this.#isDisplaced ||= this.#names.shard.keys().some((name) => owned?.ownsKey(name) === false);
    }
    return this.#isDisplaced;
  }

  get wantsEvents(): boolean {
    return this.#eventTopics > 0;
  }

  /** The subscriber must not have this subscription yet. */
  subscribe(kind: TopicKind, name: string): void {
    const broker = this.#broker;
    if (this.#savedBytes === 0 && broker.logged.isOn) {
      broker.logged.readers.add(this);
      broker.subscribe('gateway', '', this);
    }
    if (mayMatchPrefix(kind, name, UNLOGGED_PREFIXES)) this.#eventTopics += 1;
    broker.subscribe(kind, name, this);
    this.#names[kind].set(name, broker.subscriptions.globOf(kind, name));
    this.#savedBytes += savedBytes(kind, name);
    this.#noteChange(this.isDisplaced);
  }

  /** The subscriber must have this subscription. */
  unsubscribe(kind: TopicKind, name: string): void {
    const broker = this.#broker;
    const { isDisplaced } = this;
    if (mayMatchPrefix(kind, name, UNLOGGED_PREFIXES)) this.#eventTopics -= 1;
    broker.unsubscribe(kind, name, this);
    this.#names[kind].delete(name);
    this.#savedBytes -= savedBytes(kind, name);
    if (this.#savedBytes === 0 && broker.logged.readers.delete(this)) broker.unsubscribe('gateway', '', this);
    this.#noteChange(isDisplaced);
  }

  /**
   * Sends the messages after a saved position. The saved subscriptions must have been added in the same turn.
   * If this returns false, the connection must be closed.
   */
  replay(from: MessagePosition): boolean {
    const missed = this.#isResumable() ? this.#broker.logged.after(from, this.wantsEvents) : undefined;
    if (missed === undefined) return false;
    this.#matchSteps = 0;
    this.#moveTo(from);
    for (const message of missed) {
      const matches = this.#matches(message, REPLAY_STEPS_MAX);
      if (this.#matchSteps > REPLAY_STEPS_MAX) return false;
      if (matches.length > 0 && message.isOmitted) return false;
      if (matches.length > 0) this.#output.send(message, matches, this.#moveTo(message.position));
    }
    this.advance();
    return true;
  }

  /**
   * Whether these subscriptions would have received a message if they had begun at `from`, or that is
   * unknown. It shares the limit on steps with `replay`.
   */
  mayHaveMissed(from: MessagePosition, names: readonly string[]): boolean {
    const messages = this.#isResumable() ? this.#broker.logged.after(from, this.wantsEvents) : undefined;
    const added = new Set(names);
    const isMissed = (message: ChannelMessage): boolean => {
      const matches = this.#matches(message, REPLAY_STEPS_MAX);
      return (
        this.#matchSteps > REPLAY_STEPS_MAX ||
        matches.some((pattern) => added.has(pattern ?? message.channel))
      );
    };
    return messages?.some(isMissed) ?? true;
  }

  receive(message: ChannelMessage, pattern: string | undefined): void {
    if (!this.#isResumable()) return this.#output.send(message, [pattern], this.bookmark);
    if (this.isDisplaced) return;
    const position = this.#broker.logged.position();
    // The broker calls once for each match, and the first call handles them all.
    if (position !== this.#position)
      this.#output.send(message, this.#matches(message), this.#moveTo(position));
  }

  advance(): void {
    const position = this.#broker.logged.position();
    if (this.#isResumable() && position !== this.#position && !this.isDisplaced)
      this.#output.sendBookmark(this.#moveTo(position));
  }

  invalidate(keys: readonly string[] | null): void {
    this.#output.invalidate(keys);
  }

  missedMessages(): void {
    this.#output.missedMessages();
  }

  #isResumable(): boolean {
    if (this.wantsEvents && !this.#broker.logged.keepsEvents) return false;
    return this.#position !== undefined && this.#savedBytes <= SAVED_NAMES_BYTES_MAX;
  }

  #noteChange(keepsPosition: boolean): void {
    const { logged } = this.#broker;
    if (!keepsPosition) this.#position = logged.readers.has(this) ? logged.position() : undefined;
    this.#topics = this.#bookmark = undefined;
  }

  #moveTo(position: MessagePosition): Bookmark {
    this.#position = position;
    this.#bookmark = undefined;
    return this.bookmark;
  }

  #save(): SavedSubscriptions | undefined {
    if (!this.#isResumable() || this.#savedBytes === 0) return undefined;
    const { slot, count } = this.#position as MessagePosition;
    this.#topics ??= TOPIC_KINDS.flatMap((kind) =>
      Array.from(this.#names[kind].keys(), (name): Topic => [kind, name]),
    );
    return { slot, count, topics: this.#topics };
  }

  /** The result is incomplete if `#matchSteps` exceeds `stepsMax`. */
  #matches({ isSharded, channel }: ChannelMessage, stepsMax = Infinity): Matches {
    const matches: (string | undefined)[] = this.#names[isSharded ? 'shard' : 'channel'].has(channel)
      ? [undefined]
      : [];
    this.#matchSteps += 1;
    if (isSharded) return matches;
    for (const [pattern, glob] of this.#names.pattern as Map<string, Glob>) {
      if (this.#matchSteps > stepsMax) break;
      const stepsBefore = glob.steps;
      if (matchesChannel(glob, channel)) matches.push(pattern);
      this.#matchSteps += 1 + glob.steps - stepsBefore;
    }
    return matches;
  }
}
