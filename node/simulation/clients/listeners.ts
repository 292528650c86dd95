/**
 * Clients that receive push messages, one for each process. Each subscribes to the channel on which the
 * workload publishes through the log, publishes its own messages outside the log, and caches keys. The
 * received messages are compared at the end of the run, and each cache is continuously compared with its
 * replica.
 */
import type { ChannelMessage } from '../../src/kv/keyspace/channel-message.ts';
import { commandByName } from '../../src/kv/execution/registry.ts';
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import type { Subscriber } from '../../src/pubsub/subscriptions.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import { Failure, type Outcome } from '../../src/replica/replica-api.ts';
import type { Machine } from '../machine/machine.ts';
import type { Random } from '../random.ts';
import type { Time } from '../runtime/time.ts';
import { isSameReply } from '../model/same-reply.ts';
import { Violation } from '../violation.ts';

export const CHANNEL = 'news';
const THINK_MEAN_MS = 60;
/** A subset of the workload's keys. */
const CACHED_KEYS = ['k1', 'k2', 'nk1', 'ak1', 'lk1', 'hk1'];

class Listener implements Subscriber {
  /** The received messages, in order. */
  readonly heard = new Set<string>();
  /** The outcomes of the messages that this client published, in order. */
  readonly outcomes = new Map<string, Outcome | undefined>();
  readonly replica: AssembledReplica;
  /** Replies of `kv.get`. */
  readonly #cache = new Map<string, Outcome>();

  constructor(replica: AssembledReplica) {
    this.replica = replica;
    replica.clients.broker.subscribe('channel', CHANNEL, this);
    replica.clients.broker.tracking.open(this, []);
  }

  publish(payload: string): void {
    this.outcomes.set(payload, undefined);
    const settle = (_token: number, outcome: Outcome): void => {
      if (this.outcomes.get(payload) !== undefined) throw new Violation(`AnsweredOnce: message ${payload}`);
      this.outcomes.set(payload, outcome);
    };
    this.replica.clients.publish({ isSharded: false, channel: CHANNEL, payload }, { settle }, 0);
  }

  read(key: string): void {
    const present = this.replica.clients.readStale(INTERNAL.get, [key]);
    if (present instanceof Failure) return;
    const cached = this.#cache.get(key);
    // A key is absent once it expires, and so is a hash once its last field expires. Both are invalidated
    // when they are deleted.
    const hasEnded =
      present === null &&
      Array.isArray(cached) &&
      (cached[4] !== 0 || (cached[5] === 'hash' && this.#holdsExpiredKey()));
    if (cached !== undefined && !hasEnded && !isSameReply(cached, present)) {
      throw new Violation(`CacheIsTold: ${key} has changed without an invalidation`);
    }
    this.#cache.set(key, present);
    this.replica.clients.broker.tracking.remember(this, key);
  }

  /** `DBSIZE` counts an expired key until it is deleted, and `KEYS` does not list it. */
  #holdsExpiredKey(): boolean {
    const read = (name: string, ...args: string[]): Outcome =>
      this.replica.clients.readStale(commandByName(name)?.code ?? 0, args);
    return (read('DBSIZE') as number) > (read('KEYS', '*') as string[]).length;
  }

  receive({ payload }: ChannelMessage): void {
    if (this.heard.has(payload)) throw new Violation(`MessagesAtMostOnce: ${payload} came twice`);
    this.heard.add(payload);
  }

  maySeeKeysOf(): boolean {
    return true;
  }

  invalidate(keys: readonly string[] | null): void {
    for (const key of keys ?? CACHED_KEYS) this.#cache.delete(key);
  }

  /**
   * The client stays subscribed, as if it had resubscribed immediately, because the order must also hold
   * across a gap.
   */
  missedMessages(): void {}
}

export class Listeners {
  readonly #listeners = new Map<AssembledReplica, Listener>();
  readonly #random: Random;
  readonly #servers: () => readonly Machine[];
  readonly #time: Time;
  #published = 0;
  #last: string[] = [];

  constructor(random: Random, servers: () => readonly Machine[], time: Time) {
    this.#random = random;
    this.#servers = servers;
    this.#time = time;
  }

  get deliveries(): number {
    return this.#listeners.values().reduce((sum, { heard }) => sum + heard.size, 0);
  }

  runUntil(endMs: number): void {
    this.#time.schedule(this.#random.exponential(THINK_MEAN_MS), () => {
      for (const listener of this.#running()) {
        listener.read(this.#random.pick(CACHED_KEYS));
        if (this.#random.chance(0.3)) this.#publish(listener);
      }
      if (this.#time.now < endMs) this.runUntil(endMs);
    });
  }

  /** Once the faults have stopped, a message from each replica must reach all subscribers. */
  publishLast(): void {
    this.#last = this.#running().map((listener) => this.#publish(listener));
  }

  get fault(): string | undefined {
    const running = this.#running();
    for (const { heard, outcomes, replica } of running) {
      if (this.#last.some((payload) => !heard.has(payload)))
        return 'Liveness: a message has not reached every replica';
      if (outcomes.values().some((outcome) => outcome === undefined))
        return 'Liveness: a PUBLISH never got a reply';
      const count = replica.clients.broker.subscriptions.count('channel', CHANNEL);
      if (this.#last.length > 0 && count !== running.length)
        return `Liveness: a replica counts ${count} of ${running.length} subscribers`;
    }
    return undefined;
  }

  check(): void {
    for (const { heard } of this.#listeners.values()) {
      const places = new Map(Array.from(heard, (payload, place) => [payload, place]));
      for (const other of this.#listeners.values()) {
        checkOrder(places, other.heard);
        checkOrder(places, other.outcomes.keys());
        for (const [payload, outcome] of other.outcomes) {
          if (outcome instanceof Failure && outcome.kind === 'notDone' && heard.has(payload)) {
            throw new Violation(`NotDoneMeansNotDone: message ${payload} was delivered`);
          }
        }
      }
    }
  }

  #publish(listener: Listener): string {
    this.#published += 1;
    const payload = `m${this.#published}`;
    listener.publish(payload);
    return payload;
  }

  #running(): Listener[] {
    return this.#servers().flatMap(({ replica }) => {
      if (replica === undefined) return [];
      const listener = this.#listeners.get(replica) ?? new Listener(replica);
      this.#listeners.set(replica, listener);
      return [listener];
    });
  }
}

function checkOrder(places: ReadonlyMap<string, number>, payloads: Iterable<string>): void {
  let last = -1;
  for (const payload of payloads) {
    const place = places.get(payload) ?? last;
    if (place < last)
      throw new Violation(`MessagesInOneOrder: ${payload.slice(0, 20)} has overtaken another message`);
    last = place;
  }
}
