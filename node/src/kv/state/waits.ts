/**
 * Clients that wait for an element, such as those of `BLPOP`: a part of the state, so that all replicas know who has waited longest.
 *
 *     begin ──► waits ──► an element is there: offered ──► take: the reply, and the wait is over
 *                 ▲                                          │
 *                 └────────── another client took it ────────┘
 *
 * An offer leaves the element where it is. The process whose client waits takes it by a command of its own, and only while the client is
 * there. So no element leaves its collection for a client that is gone, and none has to be put back.
 */
import { Status } from '../../redis/reply.ts';
import type { Reply } from '../../redis/reply.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import type { WaitPlan } from '../keyspace/wait-plan.ts';

export interface Wait {
  /** Whose client waits, and which one it is there. */
  readonly process: string;
  readonly number: string;
  /** Who has waited longer has a lower one. */
  readonly ticket: number;
  readonly code: number;
  readonly args: readonly string[];
  readonly plan: WaitPlan;
  /** The key of which it has been offered elements. */
  offeredAt: string | undefined;
}

/** Called while commands of the log are applied: it must be quick, and change nothing. */
export interface WaitListener {
  began(wait: Wait): void;
  offered(wait: Wait): void;
  /** `reply` is undefined when it got none. */
  ended(wait: Wait, reply: Reply | undefined): void;
}

/** As a snapshot holds it: process, number, ticket, code, the key where it has an offer with a sign before it, and the arguments. */
export type WaitImage = readonly string[];

/** The outcome of a request that has begun to wait. No client sees it. */
export const WAITING = new Status('WAITING');

/** Those who wait at a key, longest first. */
interface KeyQueue {
  readonly waits: Wait[];
  /** How many of them have been offered elements of this key. */
  offered: number;
  /** How many of them are consumers of groups. */
  consumers: number;
}

export class Waits {
  listener: WaitListener | undefined;
  /** Keys that this replica's own clients look at, and who is told when they change: no part of the state. */
  watched: ReadonlyMap<string, unknown> | undefined;
  onChange: ((key: string) => void) | undefined;
  readonly #byId = new Map<string, Wait>();
  readonly #byKey = new Map<string, KeyQueue>();
  /** Keys at which there may be more than has been offered. Empty between commands. */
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
      // Most are the newest. One that comes again has its old place.
      let at = queue.waits.length;
      while (at > 0 && (queue.waits[at - 1] as Wait).ticket > wait.ticket) at -= 1;
      queue.waits.splice(at, 0, wait);
      if (wait.offeredAt === key) queue.offered += 1;
      if (wait.plan.type === 'stream') queue.consumers += 1;
    }
    this.listener?.began(wait);
  }

  /** The wait is over; without a reply when its client is gone. What it was offered is free for others. */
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

  /** It has no offer any more, and may get another one at once. */
  withdraw(wait: Wait): void {
    if (wait.offeredAt !== undefined) (this.#byKey.get(wait.offeredAt) as KeyQueue).offered -= 1;
    wait.offeredAt = undefined;
    for (const key of wait.plan.keys) this.#ready.add(key);
  }

  /** The key may have more elements than before, or was a stream and is gone. */
  noteChange(key: string): void {
    if (this.#byKey.size > 0 && this.#byKey.has(key)) this.#ready.add(key);
    if (this.watched !== undefined && this.watched.size > 0 && this.watched.has(key)) this.onChange?.(key);
  }

  /** All keys are gone. */
  noteClear(): void {
    // In the order of the waits, which a snapshot keeps.
    for (const { plan } of this.#byId.values()) for (const key of plan.keys) this.#ready.add(key);
  }

  /** How many elements of a key have been offered to those who have waited longer than the ticket says; at one end alone, if it is given. */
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

  /** After each command of the log: offers what is there to those who have waited longest. */
  offer(keyspace: Keyspace): void {
    if (this.#ready.size === 0) return;
    for (const key of this.#ready) this.#offerAt(keyspace, key);
    this.#ready.clear();
  }

  #offerAt(keyspace: Keyspace, key: string): void {
    const queue = this.#byKey.get(key);
    if (queue === undefined) return;
    const type = keyspace.find(key)?.type;
    // What is not offered yet: by group, and without one of a list or a sorted set.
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
