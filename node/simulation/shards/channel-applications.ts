/** A publisher and a subscriber of shard channels in all shards, each with one connection to a gateway. */
import type { ApplicationConnection, Request, Value } from '../gateway/application-connection.ts';
import type { Applications } from '../gateway/applications.ts';
import { LAST_MESSAGE, Ledger } from '../gateway/ledger.ts';
import { announcing, fixed } from '../gateway/program.ts';
import type { Random } from '../random.ts';
import { HASH_TAGS } from './hash-tags.ts';
import type { ShardWorld } from './world.ts';

const PUBLISH_MEAN_MS = 3;
const CHANGE_MEAN_MS = 25;
const CHANNELS = HASH_TAGS.map((tag) => `${tag}room`);
/** Nothing is published to these. The subscriber joins and leaves them, and checks its counts. */
const QUIET_CHANNELS = HASH_TAGS.map((tag) => `${tag}quiet`);

export class ChannelApplications {
  readonly #random: Random;
  readonly #world: ShardWorld;
  readonly #applications: Applications;
  /** Messages have an order only within their shard, so each channel has its own ledger. */
  readonly #ledgers = new Map(CHANNELS.map((channel) => [channel, new Ledger()]));
  /** The channels of the present subscriber. */
  #subscribed = new Set<string>();

  constructor(random: Random, world: ShardWorld, applications: Applications) {
    this.#random = random;
    this.#world = world;
    this.#applications = applications;
  }

  /** Describes a channel whose last message has not arrived. */
  get fault(): string | undefined {
    return this.#ledgers.values().find(({ fault }) => fault !== undefined)?.fault;
  }

  /** The first subscriber begins before the cluster is sharded. */
  subscribe(): ApplicationConnection {
    const connection = this.#applications.connect();
    const heard = new Map(
      [...this.#ledgers].map(([channel, ledger]) => [channel, ledger.addSubscriber(connection)]),
    );
    connection.onMessage = (text, channel) => {
      if (text === LAST_MESSAGE) this.#world.count('last shard message delivered');
      heard.get(channel)?.push(text);
    };
    this.#subscribed = new Set();
    connection.send(this.#change('ssubscribe', CHANNELS));
    return connection;
  }

  runUntil(endMs: number, subscriber: ApplicationConnection): void {
    const random = this.#random;
    const publisher = this.#applications.connect();
    let messages = 0;
    this.#repeat(endMs, publisher, PUBLISH_MEAN_MS, () => [
      this.#publish(publisher, random.pick(CHANNELS), String((messages += 1))),
    ]);
    this.#keepSubscribed(endMs, subscriber);
  }

  /** No other request may be open. */
  publishLast(): ApplicationConnection {
    const connection = this.#applications.connect();
    connection.send(CHANNELS.map((channel) => this.#publish(connection, channel, LAST_MESSAGE)));
    return connection;
  }

  check(): void {
    for (const ledger of this.#ledgers.values()) ledger.check();
  }

  /** A subscriber is closed if a new shard was seeded too late to have the messages since its position. */
  #keepSubscribed(endMs: number, subscriber: ApplicationConnection): void {
    const { time } = this.#world;
    subscriber.onIdle = () => {
      if (subscriber.isClosed && time.now + CHANGE_MEAN_MS < endMs)
        time.schedule(CHANGE_MEAN_MS, () => this.#keepSubscribed(endMs, this.subscribe()));
    };
    if (this.#random.chance(0.6)) this.#repeat(endMs, subscriber, CHANGE_MEAN_MS, () => this.#drawChange());
  }

  #publish({ name }: ApplicationConnection, channel: string, text: string): Request {
    return announcing(
      ['SPUBLISH', channel, text],
      (this.#ledgers.get(channel) as Ledger).addMessage(name, text),
    );
  }

  #drawChange(): Request[] {
    const random = this.#random;
    if (random.chance(0.2)) return [fixed(['PING'], ['pong', ''])];
    // A cluster confirms the channels of a command shard by shard, which is the order of this list.
    const channels = random.chance(0.5)
      ? [random.pick(QUIET_CHANNELS)]
      : QUIET_CHANNELS.slice(random.integer(0, 2));
    return this.#change(random.pick(['ssubscribe', 'sunsubscribe'] as const), channels);
  }

  #change(command: 'ssubscribe' | 'sunsubscribe', channels: readonly string[]): Request[] {
    return channels.map((channel, at) => ({
      words: at === 0 ? [command, ...channels] : [],
      invariant: 'SubscriptionsAreCounted',
      expect: (): Value => {
        this.#subscribed[command === 'ssubscribe' ? 'add' : 'delete'](channel);
        return [command, channel, String(this.#subscribed.size)];
      },
    }));
  }

  #repeat(endMs: number, connection: ApplicationConnection, meanMs: number, draw: () => Request[]): void {
    const { time } = this.#world;
    time.schedule(this.#random.exponential(meanMs), () => {
      if (time.now >= endMs || connection.record.wire.isClosed) return;
      if (connection.unanswered.length < CHANNELS.length) connection.send(draw());
      this.#repeat(endMs, connection, meanMs, draw);
    });
  }
}
