/**
 * The elements that blocking pops have taken from lists, until it is known whether their replies were written.
 * The *holder* of a delivery owns the client's socket: it is a connection of a gateway, or the process of a
 * replica. Each delivery ends with one fate (invariant PopsAreAccounted). See docs/internals/deliveries.md.
 */
import type { ListEnd } from '../keyspace/wait-plan.ts';

/**
 * `returned` elements have reached no client, and `requeued` ones may have. `dropped` elements may be lost.
 * `discarded` ones would no longer exist if they had stayed in their list.
 */
export type Fate = 'written' | 'returned' | 'requeued' | 'dropped' | 'discarded';

export interface PoppedElements {
  /** `SWAPDB` changes it. */
  database: number;
  readonly key: string;
  readonly end: ListEnd;
  /** The outermost element comes first. */
  readonly elements: readonly string[];
  /** The expiry time that the key had, or 0. */
  readonly expiresAtMs: number;
}

export interface Delivery extends PoppedElements {
  readonly holder: string;
  /** The position of the request in its connection, or the number of the wait in its process. */
  readonly number: number;
  /** A later delivery has a higher one. */
  readonly sequence: number;
}

export interface Holder {
  readonly name: string;
  /** It changes with every sign of life. */
  renewal: number;
  /** By number, oldest first. */
  readonly deliveries: Map<number, Delivery>;
}

/** It is called while the log is applied, so it must be fast and must not change the store. */
export interface DeliveryListener {
  added(delivery: Delivery): void;
  /** `reason` explains a fate that people must know of. */
  settled(delivery: Delivery, fate: Fate, reason: string | undefined): void;
}

/** The memory of a delivery with its holder, and of each element, without their texts. */
const DELIVERY_BYTES = 384;
const ELEMENT_BYTES = 32;

/** The name of a process has no space. */
export function connectionHolder(gateway: string, connection: number): string {
  return `${gateway} ${connection}`;
}

/** Returns undefined for a process. */
export function connectionOf(holder: string): readonly [gateway: string, connection: number] | undefined {
  const [gateway = '', connection] = holder.split(' ');
  return connection === undefined ? undefined : [gateway, Number(connection)];
}

export class Deliveries {
  listener: DeliveryListener | undefined;
  /** The last number that was used for a sequence or a renewal. */
  lastNumber = 0;
  /** A holder is in the table as long as it has a delivery. */
  readonly #holders = new Map<string, Holder>();
  #size = 0;
  #bytes = 0;

  get size(): number {
    return this.#size;
  }

  /** The approximate memory of all deliveries. It is the same on every replica. */
  get bytes(): number {
    return this.#bytes;
  }

  holders(): Iterable<Holder> {
    return this.#holders.values();
  }

  holder(name: string): Holder | undefined {
    return this.#size === 0 ? undefined : this.#holders.get(name);
  }

  of(holder: string): Delivery[] {
    return [...(this.holder(holder)?.deliveries.values() ?? [])];
  }

  some(holder: string, matches: (delivery: Delivery) => boolean): boolean {
    return this.holder(holder)?.deliveries.values().some(matches) === true;
  }

  all(): Delivery[] {
    return this.#holders
      .values()
      .flatMap(({ deliveries }) => deliveries.values())
      .toArray();
  }

  /** A pop is never refused for its delivery. If all deliveries would exceed `bytesMax`, it is dropped. */
  add(holder: string, number: number, popped: PoppedElements, bytesMax: number): void {
    const { database, key, end, elements, expiresAtMs } = popped;
    const sequence = (this.lastNumber += 1);
    const delivery = { holder, number, sequence, database, key, end, elements, expiresAtMs };
    if (this.#bytes + bytesOf(delivery) > bytesMax)
      return this.listener?.settled(delivery, 'dropped', 'too much memory is in use for unconfirmed pops');
    this.insert(delivery, sequence);
    this.listener?.added(delivery);
  }

  /** Stores a delivery, and sets the renewal of its holder. */
  insert(delivery: Delivery, renewal: number): void {
    let holder = this.#holders.get(delivery.holder);
    if (holder === undefined) {
      holder = { name: delivery.holder, renewal, deliveries: new Map() };
      this.#holders.set(holder.name, holder);
    }
    holder.renewal = renewal;
    holder.deliveries.set(delivery.number, delivery);
    this.#size += 1;
    this.#bytes += bytesOf(delivery);
  }

  renew(holder: Holder): void {
    holder.renewal = this.lastNumber += 1;
  }

  /** Removes a delivery. The caller has put its elements back if the fate says so. */
  settle(delivery: Delivery, fate: Fate, reason?: string): void {
    const { deliveries } = this.#holders.get(delivery.holder) as Holder;
    deliveries.delete(delivery.number);
    if (deliveries.size === 0) this.#holders.delete(delivery.holder);
    this.#size -= 1;
    this.#bytes -= bytesOf(delivery);
    this.listener?.settled(delivery, fate, reason);
  }

  /** Records that a connection has had its replies up to `position`. */
  confirm(holder: string, position: number): void {
    const deliveries = this.holder(holder)?.deliveries;
    if (deliveries === undefined) return;
    for (const delivery of deliveries.values()) {
      if (delivery.number > position) return;
      this.settle(delivery, 'written');
    }
  }

  /** Follows a flush of one database, or of all. */
  discard(database?: number): void {
    for (const delivery of this.all())
      if (delivery.database === (database ?? delivery.database)) this.settle(delivery, 'discarded');
  }

  swap(first: number, second: number): void {
    for (const delivery of this.all()) {
      if (delivery.database === first) delivery.database = second;
      else if (delivery.database === second) delivery.database = first;
    }
  }
}

function bytesOf({ key, elements }: PoppedElements): number {
  let bytes = DELIVERY_BYTES + key.length;
  for (const { length } of elements) bytes += ELEMENT_BYTES + length;
  return bytes;
}
