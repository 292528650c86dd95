/**
 * The subscriptions of one upstream as of its last checkpoint. Replicas report only their changes. If they do
 * not fit in the budget, they are dropped. The set then lacks topics, but never has one too many, so its size
 * shows whether it is complete.
 */
import { type Topic, type TopicChange, TopicSet } from '../../lib/gateway-protocol/topics.ts';
import { keySlot } from '../../lib/redis/key-slot.ts';
import type { SlotRange } from '../../lib/sharding/ownership.ts';
import type { BufferBudget } from './buffer-budget.ts';
import { KEPT_TOPIC_BYTES } from './limits.ts';

export class KeptTopics {
  readonly #budget: BufferBudget;
  #set = new TopicSet();
  /** The changes that take effect with the next checkpoint. */
  #pending: TopicChange[] = [];
  #pendingBytes = 0;
  #chargedBytes = 0;
  /** The hash slots of all shard channels lie between these two. Unsubscribing does not narrow them. */
  #lowestSlot = Number.POSITIVE_INFINITY;
  #highestSlot = -1;

  constructor(budget: BufferBudget) {
    this.#budget = budget;
  }

  get set(): Pick<TopicSet, 'size' | 'isListable'> & Iterable<Topic> {
    return this.#set;
  }

  get memoryBytes(): number {
    return this.#chargedBytes;
  }

  /** If this is false, no shard channel is in the range. It visits the topics only if one has been. */
  mayHaveChannelsIn({ first, last }: SlotRange): boolean {
    const overlaps = (): boolean => this.#lowestSlot <= last && this.#highestSlot >= first;
    if (!overlaps()) return false;
    this.#measureSlots();
    return overlaps();
  }

  addPending(changes: readonly TopicChange[]): void {
    for (const change of changes) {
      this.#pending.push(change);
      this.#pendingBytes += KEPT_TOPIC_BYTES + change[1].length;
    }
    this.#charge();
    if (!this.#budget.mayKeep(this.#pendingBytes)) this.clear();
  }

  /** Called at each checkpoint. A set that a state could list is always kept, whatever others have taken. */
  applyPending(): void {
    if (this.#pending.length === 0) return;
    const set = this.#set;
    const sizeBefore = set.size;
    for (const change of this.#pending) {
      set.apply(change);
      this.#noteSlot(change);
    }
    this.discardPending();
    if (set.size > sizeBefore && !set.isListable && this.#budget.hasTooManyTopics) this.clear();
  }

  discardPending(): void {
    this.#pending = [];
    this.#pendingBytes = 0;
    this.#charge();
  }

  replace(topics: Iterable<Topic>): void {
    this.#set = new TopicSet(topics);
    this.#measureSlots();
    this.#charge();
  }

  clear(): void {
    this.discardPending();
    this.replace([]);
  }

  #measureSlots(): void {
    this.#lowestSlot = Number.POSITIVE_INFINITY;
    this.#highestSlot = -1;
    for (const topic of this.#set) this.#noteSlot(topic);
  }

  #noteSlot([kind, name]: Topic | TopicChange): void {
    if (kind !== 'shard') return;
    const slot = keySlot(name);
    this.#lowestSlot = Math.min(this.#lowestSlot, slot);
    this.#highestSlot = Math.max(this.#highestSlot, slot);
  }

  #charge(): void {
    const bytes = KEPT_TOPIC_BYTES * this.#set.size + this.#set.nameBytes + this.#pendingBytes;
    this.#budget.chargeTopics(bytes - this.#chargedBytes);
    this.#chargedBytes = bytes;
  }
}
