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
 *
 * No command marks the moment at which a pending entry of a stream becomes idle. The process of a consumer that
 * claims such entries is told that moment in advance, and then sends its `take` without an offer.
 */
import { Status } from '../../../lib/redis/reply.ts';
import type { Reply } from '../../../lib/redis/reply.ts';
import type { DatabaseDirectory } from '../keyspace/keyspace.ts';
import { qualifiedKey } from '../keyspace/qualified-key.ts';
import type { WaitPlan } from '../keyspace/wait-plan.ts';
import { KeyQueue, type QueuedWait } from './key-queue.ts';

export interface Wait extends QueuedWait {
  /** The client's number within its process. */
  readonly number: string;
  readonly code: number;
  readonly args: readonly string[];
}

/** It is called while the log is applied, so it must be fast and must not change the store. */
export interface WaitListener {
  began(wait: Wait): void;
  offered(wait: Wait): void;
  /** The client may find an entry to claim from this time of the log on. */
  due?(wait: Wait, atMs: number): void;
  /** `reply` is undefined if the client was not served. */
  ended(wait: Wait, reply: Reply | undefined): void;
}

/**
 * A wait as a snapshot stores it: process, number, ticket, code, the offered key prefixed with `+` or else an
 * empty string, and the arguments.
 */
export type WaitImage = readonly string[];

/** The internal result of a request that has blocked. Clients never see it. */
export const WAITING = new Status('WAITING');

/** The memory of a wait with its plan, of each argument, and of the queue of a key, without their texts. */
const WAIT_BYTES = 512;
const ARGUMENT_BYTES = 80;
const QUEUE_BYTES = 256;

export class Waits {
  listener: WaitListener | undefined;
  /**
   * The qualified keys on which this replica's own reads are blocked. This and `onChange` are not part of the
   * state.
   */
  watched: ReadonlyMap<string, unknown> | undefined;
  onChange: ((key: string) => void) | undefined;
  readonly #byId = new Map<string, Wait>();
  /** By qualified key. */
  readonly #byKey = new Map<string, KeyQueue<Wait>>();
  /** The qualified keys that may have more elements than were offered. It is empty between commands. */
  readonly #ready = new Set<string>();
  #bytes = 0;
  #arrivals = 0;

  /** The approximate memory of all waits. It is the same on every replica. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Returns by how much `bytes` would grow at most. Clients that wait for the same key share its queue. */
  bytesToAdd(wait: Pick<Wait, 'args' | 'plan'>): number {
    let bytes = waitBytes(wait.args);
    for (const key of wait.plan.keys) if (!this.#byKey.has(nameOf(wait, key))) bytes += queueBytes(key);
    return bytes;
  }

  get size(): number {
    return this.#byId.size;
  }

  all(): Iterable<Wait> {
    return this.#byId.values();
  }

  get(process: string, number: string): Wait | undefined {
    return this.#byId.get(`${process} ${number}`);
  }

  add({ process, number, ticket, code, args, plan, offeredAt }: Omit<Wait, 'arrival'>): void {
    this.#arrivals += 1;
    const wait: Wait = { process, number, ticket, arrival: this.#arrivals, code, args, plan, offeredAt };
    this.#byId.set(`${process} ${number}`, wait);
    this.#bytes += waitBytes(args);
    for (const key of new Set(plan.keys)) {
      const name = nameOf(wait, key);
      const queue = this.#byKey.get(name) ?? new KeyQueue<Wait>(plan.database ?? 0, key);
      this.#byKey.set(name, queue);
      if (queue.size === 0) this.#bytes += queueBytes(key);
      queue.size += 1;
      queue.list(wait);
    }
    this.listener?.began(wait);
  }

  /** Ends a wait and releases its offer. There is no reply if the client has disconnected. */
  end(wait: Wait, reply?: Reply): void {
    this.#bytes -= waitBytes(wait.args);
    this.#byId.delete(`${wait.process} ${wait.number}`);
    this.#noteKeysOf(wait);
    for (const queue of this.#queuesOf(wait)) {
      queue.unlist(wait);
      queue.size -= 1;
      if (queue.size > 0) continue;
      this.#byKey.delete(nameOf(wait, queue.key));
      this.#bytes -= queueBytes(queue.key);
    }
    wait.offeredAt = undefined;
    this.listener?.ended(wait, reply);
  }

  /** Withdraws the offer. The client may get another one immediately. */
  withdraw(wait: Wait): void {
    this.#setOffer(wait, undefined);
    this.#noteKeysOf(wait);
  }

  /**
   * Notes that a key may have gained elements, or that a stream was deleted. A change of only the consumer
   * groups of a stream does not concern the reads.
   */
  noteChange(database: number, key: string, concernsReads = true): void {
    if (this.#byKey.size === 0 && (this.watched?.size ?? 0) === 0) return;
    const name = qualifiedKey(database, key);
    if (this.#byKey.has(name)) this.#ready.add(name);
    if (concernsReads && this.watched?.has(name) === true) this.onChange?.(name);
  }

  /** Notes that all keys of a database were deleted or exchanged. */
  noteReplacement(database: number): void {
    // The keys are added in the order of the waits, which a snapshot preserves.
    for (const wait of this.#byId.values())
      if ((wait.plan.database ?? 0) === database) this.#noteKeysOf(wait);
  }

  /** Notes that two databases were swapped, so that any key of either may have gained elements. */
  noteSwap(first: number, second: number): void {
    this.noteReplacement(first);
    this.noteReplacement(second);
    this.retryReads();
  }

  /** Has this replica execute all its blocked reads again. */
  retryReads(): void {
    for (const name of this.watched?.keys() ?? []) this.onChange?.(name);
  }

  /**
   * Counts the elements of a key that were offered to clients with lower tickets, optionally at one end only.
   */
  offeredBefore(ticket: number, database: number, key: string, end?: string): number {
    return this.#byKey.get(qualifiedKey(database, key))?.offeredBefore(ticket, end) ?? 0;
  }

  /** Offers available elements to the clients that have waited longest. It runs after each logged command. */
  offer(databases: DatabaseDirectory): void {
    if (this.#ready.size === 0) return;
    for (const name of this.#ready) this.#offerAt(databases, name);
    this.#ready.clear();
  }

  #offerAt(databases: DatabaseDirectory, name: string): void {
    const queue = this.#byKey.get(name);
    if (queue === undefined) return;
    const keyspace = databases.keyspaceOf(queue.database);
    for (const wait of queue.nextInLine(keyspace)) {
      this.#setOffer(wait, queue.key);
      this.listener?.offered(wait);
    }
    // Only the first of each process is told, so that few wake in vain and a dead process holds up nobody
    // else. The next one is told when that wait ends.
    for (const [wait, claim] of queue.firstClaimers()) {
      const atMs = claim.dueAtMs(keyspace, queue.key);
      if (Number.isFinite(atMs)) this.listener?.due?.(wait, atMs);
    }
  }

  #setOffer(wait: Wait, key: string | undefined): void {
    const queues = this.#queuesOf(wait);
    for (const queue of queues) queue.unlist(wait);
    wait.offeredAt = key;
    for (const queue of queues) queue.list(wait);
  }

  #queuesOf(wait: Wait): KeyQueue<Wait>[] {
    return Array.from(new Set(wait.plan.keys), (key) => this.#byKey.get(nameOf(wait, key)) as KeyQueue<Wait>);
  }

  #noteKeysOf(wait: Wait): void {
    for (const key of wait.plan.keys) this.#ready.add(nameOf(wait, key));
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

/** The memory of a blocked client that shares none of its keys with another. */
export function unsharedWaitBytes(args: readonly string[], keys: readonly string[]): number {
  return keys.reduce((sum, key) => sum + queueBytes(key), waitBytes(args));
}

/** The replica of the client holds a second copy of the arguments. */
function waitBytes(args: readonly string[]): number {
  return args.reduce((sum, { length }) => sum + ARGUMENT_BYTES + 2 * length, WAIT_BYTES);
}

/** A qualified key takes two bytes for each character. */
function queueBytes(key: string): number {
  return QUEUE_BYTES + 2 * key.length;
}

function nameOf({ plan }: Pick<Wait, 'plan'>, key: string): string {
  return qualifiedKey(plan.database ?? 0, key);
}
