/**
 * How close the real memory of this process is to its limit. This differs between replicas and over time, so
 * it may only delay a request or refuse it before it is proposed. It must never decide the result of an
 * entry.
 */
export interface MemoryPressure {
  /** Writers should be slowed down. Reading this is cheap enough for every request. */
  readonly isHigh: boolean;
  /** Requests that may enlarge the data are refused with `OOM`. This implies `isHigh`. */
  readonly isCritical: boolean;
}

/** What lives in memory that others have a right to. Giving it up changes no reply. */
export interface Caches {
  /** Moves this many bytes of values to disk, and keeps them there. Returns the memory that it has freed. */
  moveValues(bytes: number): number;
  /** Lets the values in memory grow by this much. */
  allowValues(bytes: number): void;
  /** The last resort. It drops compiled scripts, and what the current command holds for watches and notifications. */
  dropOthers(): void;
}

/** What the requests of a replica need from the guard. No timer runs during a request. */
export interface RequestGuard {
  caches: Caches | undefined;
  readonly review: () => void;
  readonly expect: (bytes: number) => void;
}

export const NO_PRESSURE: MemoryPressure = { isHigh: false, isCritical: false };
