/** How data commands affect the deliveries of popped elements, which `state/deliveries.ts` keeps. */

export type ListEnd = 'LEFT' | 'RIGHT';

/** What one pop has taken from one key. */
export interface Taken {
  /** An end of a list, a set or a sorted set. */
  readonly source: ListEnd | 'SET' | 'ZSET';
  /** The outermost element comes first. */
  readonly elements: readonly string[];
  /** The scores of the members of a sorted set. */
  readonly scores?: readonly number[] | undefined;
  /** The number of elements that the pop has left at its end of a list, for clients that have waited longer. */
  readonly skipped?: number;
}

/** The deliveries of one database, by the name of their key. The key may be absent. */
export interface KeyDeliveries {
  /** Reports a pop that can no longer be refused. `expiresAtMs` is the expiry time that the key had. */
  notePop(key: string, expiresAtMs: number, taken: Taken): void;
  /** Changes the expiry time of each delivery that has not expired. 0 means none. */
  changeExpiry(key: string, change: (expiresAtMs: number) => number): void;
  /** Lets the deliveries follow their key to another name or database. */
  move(key: string, database: number, target: string): void;
}
