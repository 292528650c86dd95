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

export const NO_PRESSURE: MemoryPressure = { isHigh: false, isCritical: false };
