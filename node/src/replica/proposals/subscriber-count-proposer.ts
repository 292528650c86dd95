/**
 * Logs the subscriber counts that scripts see (`kv/state/subscriber-counts.ts`). In front of a batch that may
 * run a script, the leader logs every count that differs from the log's (invariant ScriptsCountSubscribers).
 * Nothing is logged at other times, so subscribing needs no quorum and no disk space, and a subscription that
 * begins and ends between two scripts leaves no trace.
 *
 * The counts are totals for the cluster, as the leader's broker knows them. It drops those of a peer whose
 * link goes down, so a replica that has died or restarted needs no special treatment here.
 */
import { someCommand } from '../../codec/command-batch.ts';
import { TOPIC_KINDS, type TopicKind } from '../../kv/keyspace/channel-message.ts';
import type { SubscriberCounts } from '../../kv/state/subscriber-counts.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { mayRunScript } from './wrapped-scripts.ts';
import { FRAME_LIST_BYTES } from '../../pubsub/limits.ts';
import type { SubscriberMoves } from '../../pubsub/subscriber-moves.ts';
import type { Subscriptions } from '../../pubsub/subscriptions.ts';
import { leaderBundle } from '../bundles/leader-commands.ts';

/** The approximate size of a change in a bundle, without its name. It limits a bundle to 4,096 changes. */
const CHANGE_BYTES = 64;
/** The total size of the changes that are logged while the disk is full. Its reserve is meant for deletes. */
const FULL_DISK_BYTES_MAX = 64 * 1024;

/** The names whose live count differs from the last one proposed, each with that proposed count. */
type Differences = Readonly<Record<TopicKind, Map<string, number>>>;

type Moves = Pick<SubscriberMoves, 'isCounted'>;

type Topic = readonly [kind: TopicKind, name: string];

export class SubscriberCountProposer {
  readonly #live: Subscriptions;
  readonly #moves: Moves;
  /** Undefined until the first script of a leadership, so that a cluster without scripts tracks nothing. */
  #differences: Differences | undefined;
  /** The topics that `nextBundle` has yet to take, in reverse order. */
  #due: Topic[] = [];
  /** How much more may be logged. It is finite only while the disk is full. */
  #bytesLeft = Number.POSITIVE_INFINITY;
  /** Whether a change has been left out for lack of space. No further ones are then prepared. */
  #isOutOfSpace = false;

  constructor(live: Subscriptions, moves: Moves) {
    this.#live = live;
    this.#moves = moves;
    live.onCountChange = (kind, name, change) => this.#noteChange(kind, name, change);
  }

  /** Forgets what has been proposed. Call it when a leadership begins or ends. */
  reset(): void {
    this.#differences = undefined;
    this.#due.length = 0;
  }

  noteDisk(isFull: boolean): void {
    this.#bytesLeft = isFull ? Math.min(this.#bytesLeft, FULL_DISK_BYTES_MAX) : Number.POSITIVE_INFINITY;
    this.#isOutOfSpace &&= isFull;
  }

  /**
   * Determines the counts that must precede `bundles` in the log, which `nextBundle` then returns. `logged`
   * is the state of a leader that has applied its first batch.
   */
  prepareFor(bundles: readonly Uint8Array[], logged: SubscriberCounts): void {
    if (this.#isOutOfSpace || !this.#mayDiffer(logged) || !bundles.some(bundleMayRunScript)) return;
    this.#differences ??= this.#compareWith(logged);
    const removals: Topic[] = [];
    const others: Topic[] = [];
    for (const kind of TOPIC_KINDS) {
      for (const [name, proposed] of this.#differences[kind]) {
        const count = this.#live.count(kind, name);
        // A script cannot wait for a subscriber that is moving, so the higher count stays meanwhile.
        if (count < proposed && !this.#moves.isCounted({ isSharded: kind === 'shard', channel: name }))
          continue;
        (count === 0 ? removals : others).push([kind, name]);
      }
    }
    // Removals come first, so that the state does not hold the old names and the new ones at the same time.
    this.#due = [...removals, ...others].toReversed();
  }

  get hasMoreBundles(): boolean {
    return this.#due.length > 0;
  }

  /**
   * Returns the next bundle of prepared counts, which the caller must propose, or lose its leadership. The
   * disk may fill up between two bundles. A change that does not fit stays pending until there is space.
   */
  nextBundle(): Uint8Array | undefined {
    if (!this.hasMoreBundles) return undefined;
    const args: string[] = [];
    for (let bundleBytes = 0; bundleBytes < FRAME_LIST_BYTES && this.hasMoreBundles;) {
      const [kind, name] = this.#due.pop() as Topic;
      const bytes = CHANGE_BYTES + name.length;
      if (bytes > this.#bytesLeft) this.#isOutOfSpace = true;
      else if (this.#differences?.[kind].delete(name) === true) {
        args.push(kind, name, String(this.#live.count(kind, name)));
        bundleBytes += bytes;
        this.#bytesLeft -= bytes;
      }
    }
    return args.length === 0 ? undefined : leaderBundle([{ code: INTERNAL.subscribers, args }]);
  }

  #mayDiffer(logged: SubscriberCounts): boolean {
    for (const kind of TOPIC_KINDS) {
      if ((this.#differences?.[kind].size ?? this.#live.nameCount(kind) + logged.nameCount(kind)) > 0)
        return true;
    }
    return false;
  }

  #compareWith(logged: SubscriberCounts): Differences {
    const differences: Differences = { channel: new Map(), pattern: new Map(), shard: new Map() };
    for (const kind of TOPIC_KINDS) {
      for (const name of [...logged.names(kind), ...this.#live.names(kind)]) {
        const count = logged.count(kind, name);
        if (count !== this.#live.count(kind, name)) differences[kind].set(name, count);
      }
    }
    return differences;
  }

  #noteChange(kind: TopicKind, name: string, change: number): void {
    const differences = this.#differences?.[kind];
    if (differences === undefined) return;
    const count = this.#live.count(kind, name);
    const proposed = differences.get(name) ?? count - change;
    if (proposed === count) differences.delete(name);
    else differences.set(name, proposed);
  }
}

function bundleMayRunScript(bundle: Uint8Array): boolean {
  return someCommand(bundle, mayRunScript);
}
