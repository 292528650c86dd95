/**
 * The subscriptions of a connection across its upstreams. Channels and patterns are at shard 0, and each
 * shard channel is at the owner of its hash slot, which it follows after a split.
 */
import type { Topic } from '../../../lib/gateway-protocol/topics.ts';
import { keySlot } from '../../../lib/redis/key-slot.ts';
import type { Shard } from '../shards.ts';
import type { ResumableStream } from '../resumable-stream.ts';
import { hasSeveralSlotsAmong } from './request-keys.ts';
import type { RequestHead } from './request-scanner.ts';
import type { RoutingParts } from './routed-connection.ts';
import type { Upstreams } from './upstreams.ts';

export const SHARD_CHANNEL_COMMANDS: ReadonlySet<string> = new Set(['ssubscribe', 'sunsubscribe']);
export const SUBSCRIPTION_COMMANDS: ReadonlySet<string> = new Set([
  ...SHARD_CHANNEL_COMMANDS,
  'psubscribe',
  'punsubscribe',
  'reset',
  'subscribe',
  'unsubscribe',
]);

export class Subscriptions {
  /** The shard channels at other shards than the current one, which its confirmations must count too. */
  channelsElsewhere = 0;
  readonly #parts: RoutingParts;
  readonly #upstreams: Upstreams;

  constructor(parts: RoutingParts, upstreams: Upstreams) {
    this.#parts = parts;
    this.#upstreams = upstreams;
  }

  get existElsewhere(): boolean {
    const { all, current } = this.#upstreams;
    return all.some(({ shard, state }) => shard !== current && state.isSubscribed);
  }

  /** In RESP2, a subscriber may send only a few commands, and only a shard that knows it can enforce that. */
  get restrictingShard(): Shard | undefined {
    if (this.#parts.connection.upstream.state.fields.protocol !== 2) return undefined;
    return this.#upstreams.all.find(({ state }) => state.isSubscribed)?.shard;
  }

  get haveShardChannels(): boolean {
    return this.#upstreams.all.some(({ state }) => state.shardChannels > 0);
  }

  get haveMovedChannels(): boolean {
    return this.#upstreams.all.some((upstream) => this.#topicsByShard(upstream) !== undefined);
  }

  /** Returns the shard that must get the command because of the present subscriptions, if there is one. */
  shardOf(name: string): Shard | undefined {
    if (name !== 'unsubscribe' && name !== 'punsubscribe' && name !== 'reset') return undefined;
    return this.#upstreams.all.find(({ shard, state }) => state.isSubscribed && shard.number === 0)?.shard;
  }

  /** Whether `SSUBSCRIBE` or `SUNSUBSCRIBE` may concern several shards, at least after a split. */
  needFanOut({ words, wordCount }: RequestHead): boolean {
    if (this.#parts.shards.count === 0 || wordCount === 2) return false;
    if (wordCount === 1) return this.haveShardChannels;
    return wordCount > words.length || hasSeveralSlotsAmong(words.slice(1));
  }

  /** Call this before the current shard gets a command for shard channels. */
  countChannels(): void {
    const { all, current } = this.#upstreams;
    this.channelsElsewhere = all.reduce(
      (sum, { shard, state }) => sum + (shard === current ? 0 : state.shardChannels),
      0,
    );
  }

  /** Called for `RESET`, which only one shard gets. All upstreams must be parked. */
  endShardChannels(): void {
    for (const upstream of this.#upstreams.all) {
      if (upstream.state.shardChannels === 0) continue;
      upstream.state = upstream.state.with({
        subscriptions: null,
        isAnchored: undefined,
        anchoredChannels: undefined,
      });
      upstream.stream?.owner.move('detached', 'the client has reset its connection');
    }
    this.channelsElsewhere = 0;
  }

  /** The source of a split ends the streams whose channels it has given away, and refuses to resume them. */
  tick(): void {
    if (this.#upstreams.all.some((upstream) => !upstream.isServed && upstream.state.shardChannels > 0))
      this.moveChannels();
  }

  /**
   * Moves shard channels to the shards that have taken their hash slots. The position of such a channel
   * precedes the handover, so it is also valid at the new shard, which has replayed the log up to there.
   */
  moveChannels(): void {
    const changed = new Set<ResumableStream>();
    for (const source of this.#upstreams.all) {
      const saved = source.state.fields.subscriptions;
      const topicsByShard = this.#topicsByShard(source);
      if (!saved || topicsByShard === undefined) continue;
      source.replaceTopics(saved, []);
      changed.add(source);
      for (const [shard, topics] of topicsByShard) {
        const target = this.#upstreams.at(shard);
        if (target.state.isSubscribed)
          return this.#parts.connection.end(
            'not_resumable',
            `its shard channels cannot continue at shard ${shard.number}, where it has subscriptions with another position`,
          );
        // In its first fan-out, a connection has a state only at the shards that it has visited.
        if (target.state.text === '') target.state = source.state.withoutSession();
        target.replaceTopics(saved, topics);
        changed.add(target);
      }
    }
    if (changed.size === 0) return;
    this.countChannels();
    for (const upstream of changed)
      upstream.stream?.owner.move('redirected', 'a split has moved its shard channels');
  }

  /** Returns undefined if all topics stay. A shard with a lower number claims a hash slot only by mistake. */
  #topicsByShard(upstream: ResumableStream): Map<Shard, Topic[]> | undefined {
    const { shards } = this.#parts;
    const { shard, state } = upstream;
    if (state.shardChannels === 0) return undefined;
    const topics = upstream.completeTopics();
    const mayHaveTaken = ({ number, status }: Shard): boolean =>
      number > shard.number && status !== undefined && topics?.mayHaveChannelsIn(status.slots) === true;
    if (topics === undefined || !shards.all.some(mayHaveTaken)) return undefined;
    const byShard = Map.groupBy(topics.set, ([kind, name]) => {
      const owner = kind === 'shard' ? shards.ownerOf(keySlot(name)) : undefined;
      return owner !== undefined && owner.number > shard.number ? owner : shard;
    });
    return byShard.size > Number(byShard.has(shard)) ? byShard : undefined;
  }
}
