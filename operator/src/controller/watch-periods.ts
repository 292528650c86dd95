/** Remembers since when this process has observed each cluster without interruption. */
import { keyOf, type ObjectName } from '../kube/kube-object.ts';

/** Observations are normally a few seconds apart. During a longer gap, a member could return unnoticed. */
const GAP_MS_MAX = 60_000;

export class WatchPeriods {
  readonly #periods = new Map<string, { readonly sinceMs: number; readonly lastMs: number }>();

  /** Records an observation, and returns the start of its period. */
  extend(cluster: ObjectName, nowMs: number): number {
    const period = this.#periods.get(keyOf(cluster));
    const sinceMs = period !== undefined && nowMs - period.lastMs <= GAP_MS_MAX ? period.sinceMs : nowMs;
    this.#periods.set(keyOf(cluster), { sinceMs, lastMs: nowMs });
    return sinceMs;
  }

  forget(cluster: ObjectName): void {
    this.#periods.delete(keyOf(cluster));
  }
}
