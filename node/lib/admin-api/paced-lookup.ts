/**
 * Limits the DNS queries of a client that retries quickly. With the search domains of Kubernetes, one lookup
 * takes eight queries or more.
 */
import type { LookupFunction } from 'node:net';

/** An answer is reused for half as long as its name has been in constant demand, but no longer than this. */
const REUSE_MS_MAX = 5_000;

interface Demand {
  readonly sinceMs: number;
  readonly untilMs: number;
  readonly answer: Promise<Parameters<Parameters<LookupFunction>[2]>>;
}

/** Failures are reused too. All calls must have the same options. */
export function pacedLookup(lookup: LookupFunction, clock: () => number): LookupFunction {
  const demands = new Map<string, Demand>();
  return (host, options, done) => {
    const nowMs = clock();
    for (const [name, { untilMs }] of demands) if (nowMs > untilMs + REUSE_MS_MAX) demands.delete(name);
    let demand = demands.get(host);
    if (demand === undefined || nowMs >= demand.untilMs) {
      const sinceMs = demand?.sinceMs ?? nowMs;
      demand = {
        sinceMs,
        untilMs: nowMs + Math.min((nowMs - sinceMs) / 2, REUSE_MS_MAX),
        answer: new Promise((resolve) => lookup(host, options, (...answer) => resolve(answer))),
      };
      demands.set(host, demand);
    }
    void demand.answer.then((answer) => done(...answer));
  };
}
