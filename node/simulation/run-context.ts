/** What the runs of all simulations have: virtual time, a trace, and counts of events. */
import { clearCompiledLibraries } from '../src/kv/scripts/libraries.ts';
import { clearCompiledScripts } from '../src/kv/scripts/stored-scripts.ts';
import { Violation } from './violation.ts';
import { Time } from './runtime/time.ts';
import { Trace } from './trace.ts';

export interface RunContext {
  readonly time: Time;
  readonly trace: Trace;
  /** Counts an event for the totals. */
  readonly count: (kind: string) => void;
}

/** The result of a run with gateways, standbys, shards or links. */
export interface CountedResult {
  readonly seed: number;
  readonly hash: string;
  /** How often each kind of fault and event has occurred. */
  readonly counts: Readonly<Record<string, number>>;
}

/** `readable` receives the trace, line by line. */
export function beginRun(readable?: (line: string) => void): RunContext & Pick<CountedResult, 'counts'> {
  // Compiling shortens a replica's turn, so the caches of an earlier run would change the timing of this one.
  clearCompiledScripts();
  clearCompiledLibraries();
  const time = new Time();
  const counts: Record<string, number> = {};
  const count = (kind: string): void => void (counts[kind] = (counts[kind] ?? 0) + 1);
  return { time, trace: new Trace(time, readable), count, counts };
}

/** Advances time until `fault` reports nothing, and fails if that takes longer than `limitMs`. */
export function within(time: Time, limitMs: number, stepMs: number, fault: () => string | undefined): void {
  const untilMs = time.now + limitMs;
  // A check may draw random numbers, so one that has passed could fail if it were repeated.
  let remaining = fault();
  while (time.now < untilMs && remaining !== undefined) {
    time.runUntil(time.now + stepMs);
    remaining = fault();
  }
  if (remaining !== undefined) throw new Violation(remaining);
}
