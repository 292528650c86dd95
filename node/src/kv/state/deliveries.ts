/**
 * The elements that pops have taken, until it is known whether their replies were written.
 * The *holder* of a delivery owns the client's socket: it is a connection of a gateway, or the process of a
 * replica. Each delivery ends with one fate (invariant PopsAreAccounted). See docs/internals/deliveries.md.
 */
import type { Taken } from '../keyspace/popped-elements.ts';
import { ListOrder } from './list-order.ts';

/**
 * `returned` elements have reached no client, and `requeued` ones may have. `dropped` elements may be lost.
 * `discarded` ones would no longer exist if they had stayed in their key.
 */
export type Fate = 'written' | 'returned' | 'requeued' | 'dropped' | 'discarded';

export interface PoppedElements extends Taken {
  /** These three follow the key when it is swapped, moved, renamed or given another expiry time. */
  database: number;
  key: string;
  /** 0 means none. */
  expiresAtMs: number;
}

export interface Delivery extends PoppedElements {
  readonly holder: string;
  /** The position of the request in its connection, or the number of the pop in its process. */
  readonly number: number;
  /** The rank of its first element: see `ListOrder`. */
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

/** The deliveries from the keys of one name, in all databases. */
interface Name {
  readonly deliveries: Set<Delivery>;
  /** By database and end of the list. */
  orders: Map<string, ListOrder> | undefined;
}

/** The memory of a delivery with its holder, and of each element, without their texts. */
const DELIVERY_BYTES = 384;
const ELEMENT_BYTES = 32;
/** See `Deliveries.load`. */
export const LOAD_BYTES_MAX = 4 * 1024 * 1024;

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
  /** Set while a command runs whose pop leaves a delivery. It is not part of the state. */
  onPopped: ((popped: PoppedElements) => void) | undefined;
  /** How often `give` has been refused for deliveries since it last succeeded. It is not part of the state. */
  refusedGives = 0;
  /** The last number that was used for a sequence or a renewal. */
  lastNumber = 0;
  /** A holder is in the table as long as it has a delivery. */
  readonly #holders = new Map<string, Holder>();
  /** The same holds for a name. */
  readonly #names = new Map<string, Name>();
  #size = 0;
  #bytes = 0;
  #load = 0;

  get size(): number {
    return this.#size;
  }

  /** The approximate memory of all deliveries. It is the same on every replica. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Like `bytes`, but each delivery counts only up to a bound, so that one huge job holds up no other. */
  get load(): number {
    return this.#load;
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

  /** The deliveries from the keys with this name, in all databases. */
  named(key: string): ReadonlySet<Delivery> | undefined {
    return this.#size === 0 ? undefined : this.#names.get(key)?.deliveries;
  }

  /** Records a pop with the rules of version 7, which drop it if all deliveries would exceed `bytesMax`. */
  addWithin(holder: string, number: number, popped: PoppedElements, bytesMax: number): void {
    const delivery = deliveryOf(holder, number, (this.lastNumber += 1), popped);
    if (this.#bytes + bytesOf(delivery) > bytesMax)
      return this.listener?.settled(delivery, 'dropped', 'too much memory is in use for unconfirmed pops');
    this.insert(delivery, this.lastNumber);
    this.listener?.added(delivery);
  }

  add(holder: string, number: number, popped: PoppedElements): void {
    const { key, elements, skipped = 0 } = popped;
    const isOrdered = isFromList(popped) && (skipped > 0 || this.#names.get(key)?.orders !== undefined);
    const known = isOrdered
      ? this.orderOf(popped).take(skipped, elements.length, (count) => this.#nextRanks(count))
      : undefined;
    const next = this.#nextRanks(elements.length);
    const delivery = deliveryOf(holder, number, known ?? next, popped);
    this.insert(delivery, this.lastNumber);
    this.listener?.added(delivery);
  }

  /** Returns the first of `count` consecutive ranks. */
  #nextRanks(count: number): number {
    this.lastNumber += count;
    return this.lastNumber - count + 1;
  }

  /** The name must have a delivery, or get one at once. */
  orderOf({ database, key, source }: Pick<PoppedElements, 'database' | 'key' | 'source'>): ListOrder {
    const orders = (this.#nameOf(key).orders ??= new Map<string, ListOrder>());
    const id = `${database} ${source}`;
    const order = orders.get(id) ?? new ListOrder(database, source);
    orders.set(id, order);
    return order;
  }

  /** The orders that know a rank, in a sequence that follows from the state alone. */
  orders(): (readonly [key: string, order: ListOrder])[] {
    return [...new Set(this.all().map(({ key }) => key))].flatMap((key) =>
      [...(this.#names.get(key)?.orders ?? [])]
        .filter(([, { ranks }]) => ranks.length > 0)
        .toSorted(([one], [other]) => (one < other ? -1 : 1))
        .map(([, order]) => [key, order] as const),
    );
  }

  #nameOf(key: string): Name {
    let name = this.#names.get(key);
    if (name === undefined) {
      name = { deliveries: new Set(), orders: undefined };
      this.#names.set(key, name);
    }
    return name;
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
    this.#link(delivery);
  }

  #link(delivery: Delivery): void {
    this.#nameOf(delivery.key).deliveries.add(delivery);
    this.#count(delivery, 1);
  }

  #unlink(delivery: Delivery): void {
    const { deliveries } = this.#names.get(delivery.key) as Name;
    if (deliveries.size === 1) this.#names.delete(delivery.key);
    else deliveries.delete(delivery);
    this.#count(delivery, -1);
  }

  #count(delivery: Delivery, change: 1 | -1): void {
    const bytes = bytesOf(delivery);
    this.#size += change;
    this.#bytes += change * bytes;
    this.#load += change * Math.min(bytes, LOAD_BYTES_MAX);
  }

  has(delivery: Delivery): boolean {
    return this.named(delivery.key)?.has(delivery) === true;
  }

  renew(holder: Holder): void {
    holder.renewal = this.lastNumber += 1;
  }

  /** Removes a delivery. The caller puts its elements back if the fate says so. */
  settle(delivery: Delivery, fate: Fate, reason?: string): void {
    const { deliveries } = this.#holders.get(delivery.holder) as Holder;
    deliveries.delete(delivery.number);
    if (deliveries.size === 0) this.#holders.delete(delivery.holder);
    this.#unlink(delivery);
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
    this.#forgetOrders((index) => index === database);
  }

  discardKey(database: number, key: string): void {
    for (const delivery of this.#leaveKey(database, key)) this.settle(delivery, 'discarded');
  }

  move(database: number, key: string, targetDatabase: number, target: string): void {
    for (const delivery of this.#leaveKey(database, key)) {
      this.#unlink(delivery);
      delivery.database = targetDatabase;
      delivery.key = target;
      this.#link(delivery);
    }
  }

  /** Returns the deliveries of a key, and forgets the order of its list. */
  #leaveKey(database: number, key: string): Delivery[] {
    const name = this.#names.get(key);
    if (name === undefined) return [];
    forgetOrders(name, (index) => index === database);
    return [...name.deliveries].filter((delivery) => delivery.database === database);
  }

  swap(first: number, second: number): void {
    for (const delivery of this.all()) {
      if (delivery.database === first) delivery.database = second;
      else if (delivery.database === second) delivery.database = first;
    }
    this.#forgetOrders((index) => index === first || index === second);
  }

  #forgetOrders(matches: (database: number) => boolean): void {
    for (const name of this.#names.values()) forgetOrders(name, matches);
  }
}

export function isFromList({ source }: Taken): boolean {
  return source === 'LEFT' || source === 'RIGHT';
}

function forgetOrders({ orders }: Name, matches: (database: number) => boolean): void {
  for (const [id, { database }] of orders ?? []) if (matches(database)) orders?.delete(id);
}

export function deliveryOf(
  holder: string,
  number: number,
  sequence: number,
  popped: PoppedElements,
): Delivery {
  const { database, key, source, elements, scores, expiresAtMs } = popped;
  return { holder, number, sequence, database, key, source, elements, scores, expiresAtMs };
}

function bytesOf({ key, elements }: PoppedElements): number {
  let bytes = DELIVERY_BYTES + key.length;
  for (const { length } of elements) bytes += ELEMENT_BYTES + length;
  return bytes;
}
