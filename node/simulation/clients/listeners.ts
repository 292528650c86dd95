/**
 * Clients that receive push messages, one for each process. Each subscribes to the channel on which the
 * workload publishes, publishes its own messages, and caches keys. Each message is checked for a gap before
 * it, the orders are compared at the end of the run, and each cache is continuously compared with its replica.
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
import type { History } from './history.ts';

export const CHANNEL = 'news';
const THINK_MEAN_MS = 60;
/** A subset of the workload's keys. */
const CACHED_KEYS = ['k1', 'k2', 'nk1', 'ak1', 'lk1', 'hk1'];

const PUBLISH = commandByName('PUBLISH')?.code ?? 0;

interface RequestLog {
  readonly history: History;
  /** The number of requests that each process has sent through the log. */
  readonly requestCounts: Map<number, number>;
  readonly time: Time;
}

/** The messages of all listeners. */
class Publications {
  /** For each message: its number, and how many had been acknowledged when it was published. */
  readonly all = new Map<string, { readonly number: number; readonly acknowledged: number }>();
  readonly acknowledged: string[] = [];
  readonly #log: RequestLog;

  constructor(log: RequestLog) {
    this.#log = log;
  }

  /** Like every write, a message enters the history, against which the log is checked. */
  send({ replica, incarnation: process }: Machine, payload: string, done: (outcome: Outcome) => void): void {
    const { history, requestCounts, time } = this.#log;
    const request = (requestCounts.get(process) ?? 0) + 1;
    requestCounts.set(process, request);
    const call = {
      client: 0,
      path: 'log',
      code: PUBLISH,
      args: [CHANNEL, payload],
      process,
      request,
    } as const;
    const operation = history.call({ ...call, calledAtMs: time.now });
    const settle = (_token: number, outcome: Outcome): void => {
      operation.outcome = outcome;
      operation.slotAtReturn = replica?.applier.applied ?? 0;
      if (outcome === 0) this.acknowledged.push(payload);
      else if (outcome instanceof Failure && outcome.kind === 'notDone')
        requestCounts.set(process, Math.min(requestCounts.get(process) ?? 0, request - 1));
      done(outcome);
    };
    replica?.clients.write(call.code, call.args, { settle }, 0);
  }
}

class Listener implements Subscriber {
  /** The received messages, in order. */
  readonly heard = new Set<string>();
  /** The outcomes of the messages that this client published, in order. */
  readonly outcomes = new Map<string, Outcome | undefined>();
  readonly replica: AssembledReplica;
  /** Replies of `kv.get`. */
  readonly #cache = new Map<string, Outcome>();
  readonly #machine: Machine;
  readonly #publications: Publications;
  /** The client is owed the messages from this number on. A starting replica takes no subscription. */
  #owedFrom = Number.POSITIVE_INFINITY;
  /** This many acknowledged messages have been checked. */
  #checked = 0;

  constructor(machine: Machine, replica: AssembledReplica, publications: Publications) {
    this.#machine = machine;
    this.replica = replica;
    this.#publications = publications;
    replica.clients.broker.subscribe('channel', CHANNEL, this);
    replica.clients.broker.tracking.open(this, []);
  }

  publish(): string {
    const { all, acknowledged } = this.#publications;
    const payload = `m${all.size}`;
    if (!this.replica.clients.availability.isStarting) this.#owedFrom = Math.min(this.#owedFrom, all.size);
    all.set(payload, { number: all.size, acknowledged: acknowledged.length });
    this.outcomes.set(payload, undefined);
    this.#publications.send(this.#machine, payload, (outcome) => {
      if (this.outcomes.get(payload) !== undefined) throw new Violation(`AnsweredOnce: message ${payload}`);
      this.outcomes.set(payload, outcome);
    });
    return payload;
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
    const { all, acknowledged } = this.#publications;
    for (const end = all.get(payload)?.acknowledged ?? 0; this.#checked < end; this.#checked += 1) {
      const earlier = acknowledged[this.#checked] as string;
      if (!this.heard.has(earlier) && (all.get(earlier)?.number ?? 0) >= this.#owedFrom)
        throw new Violation(`SubscriberMissesNothing: ${payload} came, but ${earlier} did not`);
    }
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
  missedMessages(): void {
    this.#owedFrom = Number.POSITIVE_INFINITY;
  }
}

export class Listeners {
  readonly #listeners = new Map<AssembledReplica, Listener>();
  readonly #random: Random;
  readonly #servers: () => readonly Machine[];
  readonly #time: Time;
  readonly #publications: Publications;
  #last: string[] = [];

  constructor(random: Random, servers: () => readonly Machine[], log: RequestLog) {
    this.#random = random;
    this.#servers = servers;
    this.#time = log.time;
    this.#publications = new Publications(log);
  }

  get deliveries(): number {
    return this.#listeners.values().reduce((sum, { heard }) => sum + heard.size, 0);
  }

  runUntil(endMs: number): void {
    this.#time.schedule(this.#random.exponential(THINK_MEAN_MS), () => {
      for (const listener of this.#running()) {
        listener.read(this.#random.pick(CACHED_KEYS));
        if (this.#random.chance(0.3)) listener.publish();
      }
      if (this.#time.now < endMs) this.runUntil(endMs);
    });
  }

  /** Once the faults have stopped, a message from each replica must reach all subscribers. */
  publishLast(): void {
    this.#last = this.#running().map((listener) => listener.publish());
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

  #running(): Listener[] {
    return this.#servers().flatMap((machine) => {
      const { replica } = machine;
      if (replica === undefined) return [];
      const listener = this.#listeners.get(replica) ?? new Listener(machine, replica, this.#publications);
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
