/** Counts commands by name and outcome. It uses plain fields, because it runs once for every command. */
import { Counter, type Registry } from 'prom-client';
import type { ReplicaEvent } from '../events/replica-events.ts';
import { type BucketCounts, BucketHistogram, type Buckets, DURATION_BOUNDS_SECONDS } from './histogram.ts';

export type CommandOutcome = Extract<ReplicaEvent, { kind: 'commandDone' }>['outcome'];

/**
 * The maximum number of names with their own series. The command table has fewer, so any further names come
 * from client input. They count as `other`, so that a client cannot exhaust the memory of Prometheus.
 */
const NAMES_MAX = 512;
const OTHER = 'other';

interface Numbers {
  ok: number;
  error: number;
  notDone: number;
  unknown: number;
  readonly durations: Buckets;
}

export class CommandMetrics {
  readonly #byName = new Map<string, Numbers>();
  readonly #total: Counter;
  readonly #unknownTotal: Counter;
  #unknown = 0;
  readonly #duration: BucketHistogram;

  constructor(registry: Registry) {
    this.#total = new Counter({
      name: 'paxoskv_commands_total',
      help: 'Commands from clients, by name and outcome (ok, error, not-done, unknown)',
      labelNames: ['command', 'outcome'],
      registers: [registry],
    });
    // This counter exists from the start, at 0. A per-command series appears only with its first sample,
    // which an alert cannot see as an increase.
    this.#unknownTotal = new Counter({
      name: 'paxoskv_unknown_outcomes_total',
      help: 'Total number of commands with an unknown outcome',
      registers: [registry],
    });
    this.#duration = new BucketHistogram(registry, {
      name: 'paxoskv_command_duration_seconds',
      help: 'Time from receiving a command to sending its reply',
      bounds: DURATION_BOUNDS_SECONDS,
      label: 'command',
    });
  }

  done(name: string, outcome: CommandOutcome, durationMs: number, count = 1): void {
    const numbers = this.#byName.get(name) ?? this.#add(name);
    numbers[outcome] += count;
    if (outcome === 'unknown') this.#unknown += count;
    numbers.durations.observe(durationMs / 1000, count);
  }

  /** The durations of all commands together. */
  get durations(): BucketCounts {
    const counts: number[] = Array.from({ length: DURATION_BOUNDS_SECONDS.length + 1 }, () => 0);
    let sum = 0;
    for (const { durations } of this.#byName.values()) {
      const { total } = durations;
      for (const [bucket, count] of total.counts.entries()) counts[bucket] = (counts[bucket] ?? 0) + count;
      sum += total.sum;
    }
    return { bounds: DURATION_BOUNDS_SECONDS, counts, sum };
  }

  /**
   * Copies the counts to prom-client. Outcomes that have not occurred yet are reported as 0, so that their
   * first occurrence shows as an increase.
   */
  collect(): void {
    this.#total.reset();
    this.#unknownTotal.reset();
    this.#unknownTotal.inc(this.#unknown);
    for (const [command, numbers] of this.#byName) {
      this.#set(command, 'ok', numbers.ok);
      this.#set(command, 'error', numbers.error);
      this.#set(command, 'not-done', numbers.notDone);
      this.#set(command, 'unknown', numbers.unknown);
    }
  }

  #set(command: string, outcome: string, count: number): void {
    this.#total.inc({ command, outcome }, count);
  }

  #add(name: string): Numbers {
    const kept = this.#byName.size < NAMES_MAX ? name : OTHER;
    const numbers: Numbers = this.#byName.get(kept) ?? {
      ok: 0,
      error: 0,
      notDone: 0,
      unknown: 0,
      durations: this.#duration.buckets(kept),
    };
    this.#byName.set(kept, numbers);
    return numbers;
  }
}
