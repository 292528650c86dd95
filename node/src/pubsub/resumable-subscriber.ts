/**
 * A subscriber behind a gateway. Each of its messages comes with a bookmark, from which another replica can
 * continue without a gap or a repetition (invariant SubscriberMissesNothing).
 */
import { matchesChannel } from '../kv/commands/pubsub/channel-patterns.ts';
import type { ChannelMessage, TopicKind } from '../kv/keyspace/channel-message.ts';
import type { OwnedSlots } from '../kv/sharding/owned-slots.ts';
import type { TopicChange } from '../../lib/gateway-protocol/topics.ts';
import type { Glob } from '../../lib/redis/glob.ts';
import type { Broker } from './broker.ts';
import { ENTRY_BYTES, REPLAY_STEPS_MAX } from './limits.ts';
import type { HistoryReader } from './logged-messages.ts';
import { isBefore, type MessagePosition, type RecordedMessage } from './message-history.ts';
import { isResumableTopic, type SavedSubscriptions } from './saved-subscriptions.ts';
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
  /** The number of changes of the subscriptions so far. See `takeChanges`. */
  readonly changes: number;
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
  /** The approximate memory of the changes that have not been taken. */
  changeBytes = 0;
  readonly #broker: Broker;
  readonly #output: BookmarkedOutput;
  /** Only patterns have a glob. */
  readonly #names: Readonly<Record<TopicKind, Map<string, Glob | undefined>>> = {
    channel: new Map(),
    pattern: new Map(),
    shard: new Map(),
  };
  /** The number of subscriptions that cannot be resumed. */
  #unresumableCount = 0;
  readonly #changes: TopicChange[] = [];
  #takenChanges = 0;
  /** True from `holdAt` until `replay` is first called. */
  #isRestoring = false;
  /** True from `holdAt` until `replay` has reached the end of the history. */
  #isHeld = false;
  /** It is built when it is needed. */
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
      isResumable: saved !== undefined || this.#topicCount() === 0,
      saved,
      shardChannels: this.#names.shard.size,
      changes: this.#takenChanges + this.#changes.length,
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
    if (this.#isRestoring) broker.moves.note();
    if (this.#topicCount() === 0 && broker.logged.isOn) {
      broker.logged.readers.add(this);
      broker.subscribe('gateway', '', this);
    }
    if (mayMatchPrefix(kind, name, UNLOGGED_PREFIXES)) this.#eventTopics += 1;
    broker.subscribe(kind, name, this);
    this.#names[kind].set(name, broker.subscriptions.globOf(kind, name));
    this.#noteChange([kind, name, true], this.isDisplaced);
  }

  /** The subscriber must have this subscription. */
  unsubscribe(kind: TopicKind, name: string): void {
    const broker = this.#broker;
    const { isDisplaced } = this;
    if (mayMatchPrefix(kind, name, UNLOGGED_PREFIXES)) this.#eventTopics -= 1;
    broker.unsubscribe(kind, name, this);
    this.#names[kind].delete(name);
    if (this.#topicCount() === 0 && broker.logged.readers.delete(this))
      broker.unsubscribe('gateway', '', this);
    this.#noteChange([kind, name, false], isDisplaced);
  }

  /** Returns the changes up to the bookmark that have not been taken yet. They omit unresumable topics. */
  takeChanges({ changes }: Bookmark): TopicChange[] {
    const taken = this.#changes.splice(0, changes - this.#takenChanges);
    this.#takenChanges += taken.length;
    for (const [, name] of taken) this.changeBytes -= ENTRY_BYTES + name.length;
    return taken;
  }

  /**
   * Begins a resumption from a saved position. The saved subscriptions are added next, and do not count as
   * changes. No message is sent until `replay` is called.
   */
  holdAt({ slot, count }: MessagePosition): void {
    this.#broker.moves.note('arriving');
    this.#isHeld = this.#isRestoring = true;
    this.#position = { slot, count };
    this.#bookmark = undefined;
  }

  /** Whether a new subscription would begin at this position. */
  isHeldAt({ slot, count }: MessagePosition): boolean {
    return this.#isHeld && this.#position?.slot === slot && this.#position.count === count;
  }

  /**
   * Sends the messages after the held position. After `unfinished`, call it again in a later turn. After `gap`,
   * the connection must be closed. With `until`, the subscriber is then held at that position.
   */
  replay(until?: MessagePosition): 'done' | 'unfinished' | 'gap' {
    if (this.#isRestoring) this.#broker.moves.note('arrived');
    this.#isRestoring = false;
    if (until !== undefined && !isBefore(this.#position as MessagePosition, until)) return 'done';
    const missed = this.#topicCount() === 0 ? [] : this.#messagesAfter(this.#position as MessagePosition);
    if (missed === undefined) return 'gap';
    this.#matchSteps = 0;
    for (const message of missed) {
      if (until !== undefined && isBefore(until, message.position)) break;
      const matches = this.#matches(message);
      if (matches.length > 0 && message.isOmitted) return 'gap';
      if (matches.length > 0) this.#output.send(message, matches, this.#moveTo(message.position));
      if (this.#matchSteps <= REPLAY_STEPS_MAX) continue;
      this.#moveTo(message.position);
      return 'unfinished';
    }
    this.#matchSteps = 0;
    this.#isHeld = until !== undefined;
    if (until !== undefined) this.#moveTo(until);
    else if (this.#topicCount() === 0) this.#position = undefined;
    else this.advance();
    return 'done';
  }

  /**
   * Whether these subscriptions would have received a message if they had begun at `from`, or that is
   * unknown. All calls share one limit on steps.
   */
  mayHaveMissed(from: MessagePosition, names: readonly string[]): boolean {
    const added = new Set(names);
    const patterns = names.filter((name) => this.#names.pattern.has(name));
    const isMissed = (message: ChannelMessage): boolean => {
      const matches = this.#matches(message, patterns, REPLAY_STEPS_MAX);
      return (
        this.#matchSteps > REPLAY_STEPS_MAX ||
        matches.some((pattern) => added.has(pattern ?? message.channel))
      );
    };
    return this.#messagesAfter(from)?.some(isMissed) ?? true;
  }

  receive(message: ChannelMessage, pattern: string | undefined): void {
    if (this.#isHeld) return;
    if (!this.#isResumable()) return this.#output.send(message, [pattern], this.bookmark);
    if (this.isDisplaced) return;
    const position = this.#broker.logged.position();
    // The broker calls once for each match, and the first call handles them all.
    if (position !== this.#position)
      this.#output.send(message, this.#matches(message), this.#moveTo(position));
  }

  advance(): void {
    const position = this.#broker.logged.position();
    if (this.#isResumable() && !this.#isHeld && position !== this.#position && !this.isDisplaced)
      this.#output.sendBookmark(this.#moveTo(position));
  }

  invalidate(keys: readonly string[] | null): void {
    this.#output.invalidate(keys);
  }

  missedMessages(): void {
    this.#output.missedMessages();
  }

  #topicCount(): number {
    const { channel, pattern, shard } = this.#names;
    return channel.size + pattern.size + shard.size;
  }

  #isResumable(): boolean {
    if (this.wantsEvents && !this.#broker.logged.keepsEvents) return false;
    return this.#position !== undefined && this.#unresumableCount === 0;
  }

  #messagesAfter(from: MessagePosition): RecordedMessage[] | undefined {
    const { logged } = this.#broker;
    return this.#isResumable() && logged.readers.has(this) ? logged.after(from, this.wantsEvents) : undefined;
  }

  #noteChange(change: TopicChange, keepsPosition: boolean): void {
    const [kind, name, isSubscribed] = change;
    const isResumable = isResumableTopic(kind, name);
    if (!isResumable) this.#unresumableCount += isSubscribed ? 1 : -1;
    this.#bookmark = undefined;
    if (this.#isRestoring) return;
    const { logged } = this.#broker;
    if (!keepsPosition && !this.#isHeld)
      this.#position = logged.readers.has(this) ? logged.position() : undefined;
    if (!isResumable) return;
    this.#changes.push(change);
    this.changeBytes += ENTRY_BYTES + name.length;
  }

  #moveTo(position: MessagePosition): Bookmark {
    this.#position = position;
    this.#bookmark = undefined;
    return this.bookmark;
  }

  #save(): SavedSubscriptions | undefined {
    if (!this.#isResumable() || this.#topicCount() === 0) return undefined;
    const { slot, count } = this.#position as MessagePosition;
    return { slot, count, topicCount: this.#topicCount(), shardChannels: this.#names.shard.size };
  }

  /** The result is incomplete if `#matchSteps` exceeds `stepsMax`. */
  #matches(
    { isSharded, channel }: ChannelMessage,
    patterns: Iterable<string> = this.#names.pattern.keys(),
    stepsMax = Infinity,
  ): Matches {
    const matches: (string | undefined)[] = this.#names[isSharded ? 'shard' : 'channel'].has(channel)
      ? [undefined]
      : [];
    this.#matchSteps += 1;
    if (isSharded) return matches;
    for (const pattern of patterns) {
      if (this.#matchSteps > stepsMax) break;
      const glob = this.#names.pattern.get(pattern) as Glob;
      const stepsBefore = glob.steps;
      if (matchesChannel(glob, channel)) matches.push(pattern);
      this.#matchSteps += 1 + glob.steps - stepsBefore;
    }
    return matches;
  }
}
