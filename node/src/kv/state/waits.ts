/**
 * The clients that are blocked until an element arrives, as in `BLPOP`. They are replicated state, so that
 * all replicas agree on which client has waited longest.
 *
 *     begin ──► waits ──► an element is there: offered ──► take: the reply, and the wait is over
 *                 ▲                                          │
 *                 └────────── another client took it ────────┘
 *
 * An offer does not remove the element. The blocked client's process takes it with a separate command, and
 * only while the client is connected. No element is therefore removed for a disconnected client, and none has
 * to be put back.
 */
import { Status } from '../../redis/reply.ts';
import type { Reply } from '../../redis/reply.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import type { WaitPlan } from '../keyspace/wait-plan.ts';

export interface Wait {
  /** The process of the blocked client, and the client's number within that process. */
  readonly process: string;
  readonly number: string;
  /** A client that has waited longer has a lower ticket. */
  readonly ticket: number;
  readonly code: number;
  readonly args: readonly string[];
  readonly plan: WaitPlan;
  /** The key whose elements have been offered to the client. */
  offeredAt: string | undefined;
}

/** It is called while the log is applied, so it must be fast and must not change the store. */
export interface WaitListener {
  began(wait: Wait): void;
  offered(wait: Wait): void;
  /** `reply` is undefined if the client was not served. */
  ended(wait: Wait, reply: Reply | undefined): void;
}

/**
 * A wait as a snapshot stores it: process, number, ticket, code, the offered key prefixed with `+` or else an
 * empty string, and the arguments.
 */
export type WaitImage = readonly string[];

/** The outcome of a request that has begun to wait. No client sees it. */
export const WAITING = new Status('WAITING');

/** The clients that are blocked on one key, oldest first. */
interface KeyQueue {
  readonly waits: Wait[];
  /** How many of them have been offered elements of this key. */
  offered: number;
  /** How many of them are consumers of groups. */
  consumers: number;
}

export class Waits {
  listener: WaitListener | undefined;
  /**
   * The keys on which this replica's own reads are blocked. This and `onChange` are not part of the state.
   */
  watched: ReadonlyMap<string, unknown> | undefined;
  onChange: ((key: string) => void) | undefined;
  readonly #byId = new Map<string, Wait>();
  readonly #byKey = new Map<string, KeyQueue>();
  /** The keys that may have more elements than have been offered. It is empty between commands. */
  readonly #ready = new Set<string>();

  get size(): number {
    return this.#byId.size;
  }

  all(): Iterable<Wait> {
    return this.#byId.values();
  }

  get(process: string, number: string): Wait | undefined {
    return this.#byId.get(`${process} ${number}`);
  }

  add(wait: Wait): void {
    this.#byId.set(`${wait.process} ${wait.number}`, wait);
    for (const key of new Set(wait.plan.keys)) {
      const queue = this.#byKey.get(key) ?? { waits: [], offered: 0, consumers: 0 };
      this.#byKey.set(key, queue);
      // A new client goes to the end, but one that registers again keeps its position.
      let at = queue.waits.length;
      while (at > 0 && (queue.waits[at - 1] as Wait).ticket > wait.ticket) at -= 1;
      queue.waits.splice(at, 0, wait);
      if (wait.offeredAt === key) queue.offered += 1;
      if (wait.plan.type === 'stream') queue.consumers += 1;
    }
    this.listener?.began(wait);
  }

  /** Ends a wait and releases its offer. There is no reply if the client has disconnected. */
  end(wait: Wait, reply?: Reply): void {
    this.withdraw(wait);
    this.#byId.delete(`${wait.process} ${wait.number}`);
    for (const key of new Set(wait.plan.keys)) {
      const queue = this.#byKey.get(key) as KeyQueue;
      queue.waits.splice(queue.waits.indexOf(wait), 1);
      if (wait.plan.type === 'stream') queue.consumers -= 1;
      if (queue.waits.length === 0) this.#byKey.delete(key);
    }
    this.listener?.ended(wait, reply);
  }

  /** Withdraws the offer. The client may get another one immediately. */
  withdraw(wait: Wait): void {
    if (wait.offeredAt !== undefined) (this.#byKey.get(wait.offeredAt) as KeyQueue).offered -= 1;
    wait.offeredAt = undefined;
    for (const key of wait.plan.keys) this.#ready.add(key);
  }

  /** Notes that a key may have gained elements, or that a stream was deleted. */
  noteChange(key: string): void {
    if (this.#byKey.size > 0 && this.#byKey.has(key)) this.#ready.add(key);
    if (this.watched !== undefined && this.watched.size > 0 && this.watched.has(key)) this.onChange?.(key);
  }

  /** Notes that all keys were deleted. */
  noteClear(): void {
    // The keys are added in the order of the waits, which a snapshot preserves.
    for (const { plan } of this.#byId.values()) for (const key of plan.keys) this.#ready.add(key);
  }

  /**
   * Counts the elements of a key that were offered to clients with lower tickets, optionally at one end only.
   */
  offeredBefore(ticket: number, key: string, end?: string): number {
    const queue = this.#byKey.get(key);
    let elements = 0;
    let seen = 0;
    for (const wait of queue?.waits ?? []) {
      if (seen === queue?.offered || wait.ticket >= ticket) break;
      if (wait.offeredAt !== key) continue;
      seen += 1;
      if (end === undefined || wait.plan.end === end) elements += wait.plan.count;
    }
    return elements;
  }

  /** Offers available elements to the clients that have waited longest. It runs after each logged command. */
  offer(keyspace: Keyspace): void {
    if (this.#ready.size === 0) return;
    for (const key of this.#ready) this.#offerAt(keyspace, key);
    this.#ready.clear();
  }

  #offerAt(keyspace: Keyspace, key: string): void {
    const queue = this.#byKey.get(key);
    if (queue === undefined) return;
    const type = keyspace.find(key)?.type;
    // The elements that are not offered yet, by consumer group. Lists and sorted sets use `undefined`.
    const unoffered = new Map<string | undefined, number>();
    for (const wait of queue.waits) {
      const { plan } = wait;
      const group = plan.type === 'stream' ? plan.end : undefined;
      if (wait.offeredAt !== undefined || (group === undefined && plan.type !== type)) continue;
      const left =
        unoffered.get(group) ??
        plan.length(keyspace, key) - this.offeredBefore(Number.POSITIVE_INFINITY, key, group);
      unoffered.set(group, left - plan.count);
      if (left > 0) {
        wait.offeredAt = key;
        queue.offered += 1;
        this.listener?.offered(wait);
      } else if (queue.consumers === 0) return;
    }
  }

  image(): WaitImage[] {
    const images: WaitImage[] = [];
    for (const { process, number, ticket, code, offeredAt, args } of this.#byId.values()) {
      const offer = offeredAt === undefined ? '' : `+${offeredAt}`;
      images.push([process, number, String(ticket), String(code), offer, ...args]);
    }
    return images;
  }

  restore(images: Iterable<WaitImage>, planOf: (code: number, args: readonly string[]) => WaitPlan): void {
    for (const image of images) {
      const [process, number, ticket, code, offer, ...args] = image as [
        string,
        string,
        string,
        string,
        string,
      ];
      const plan = planOf(Number(code), args);
      const offeredAt = offer === '' ? undefined : offer.slice(1);
      this.add({ process, number, ticket: Number(ticket), code: Number(code), args, plan, offeredAt });
    }
  }
}
