/**
 * The owner of flow control in a replica. It admits only as much work as the cluster is finishing, shares
 * that capacity fairly, and decides when waiting requests time out. See `docs/internals/flow-control.md`.
 *
 *     sockets ──► FairQueue ──► window of requests in flight ──► Pacer ──► log ──► replies
 *                     ▲                                                      │
 *                     └───────────── CostModel ◄───── work done ◄────────────┘
 */
import type { MemoryPressure } from './guard/pressure.ts';
import { type CostModel, costOfBytes, sizeOf } from './cost-model.ts';
import { type Admission, FairQueue } from './fair-queue.ts';
import { COST_BYTES, PRESSURE_FACTOR, WINDOW_COST, WINDOW_FACTOR_MAX, WINDOW_MS } from './limits.ts';
import { LagReporter, Pacer } from './pacing.ts';
import { StallDetector } from './stall-detector.ts';

export interface FlowControlOptions {
  /** The expected cost of the requests that have been submitted and not answered. */
  readonly writesInFlight: () => number;
  readonly readsInFlight: () => number;
  readonly costs: CostModel;
  /** The memory that the requests in one window may take. */
  readonly windowBytesMax: number;
  readonly pressure: MemoryPressure;
  readonly defer: (task: () => void) => void;
}

export class FlowControl implements Admission {
  readonly writes: FairQueue;
  readonly reads: FairQueue;
  readonly stalls = new StallDetector();
  readonly pacer = new Pacer();
  readonly lagReporter = new LagReporter();
  readonly #options: FlowControlOptions;
  #window = WINDOW_COST;
  /** The shortest round trip ever measured to each peer. Longer ones include time spent in queues. */
  readonly #roundTripsMs = new Map<number, number>();

  constructor(options: FlowControlOptions) {
    const { writesInFlight, readsInFlight, pressure, defer } = options;
    this.#options = options;
    this.writes = new FairQueue(
      () => writesInFlight() * (pressure.isHigh ? PRESSURE_FACTOR : 1) < this.#window,
      defer,
    );
    this.reads = new FairQueue(() => readsInFlight() < this.#window, defer);
    this.fitWindow([]);
  }

  expectedCost(code: number, args: readonly string[]): number {
    return this.#options.costs.expectedCost(code, args);
  }

  /** Charges the client that `queue` has just admitted for a request. */
  noteSubmitted(queue: FairQueue, args: readonly string[]): void {
    queue.noteSubmitted(sizeOf(args) + costOfBytes(args));
  }

  /** Learns from a request of this replica's clients. Call it just before the reply is delivered. */
  noteExecuted(queue: FairQueue, code: number, args: readonly string[], work: number): void {
    this.#options.costs.learn(code, args, work);
    queue.noteExecuted(Math.max(0, work - sizeOf(args)));
  }

  /** Widens the window by the work that could be done during the two round trips of a forwarded write. */
  fitWindow(peers: Iterable<readonly [peer: number, roundTripMs: number | undefined]>): void {
    let longestMs = 0;
    for (const [peer, measuredMs] of peers) {
      if (measuredMs === undefined) continue;
      const shortestMs = Math.min(this.#roundTripsMs.get(peer) ?? measuredMs, measuredMs);
      this.#roundTripsMs.set(peer, shortestMs);
      longestMs = Math.max(longestMs, shortestMs);
    }
    const factor = Math.min(1 + (2 * longestMs) / WINDOW_MS, WINDOW_FACTOR_MAX);
    this.#window = Math.min(factor * WINDOW_COST, this.#options.windowBytesMax / COST_BYTES);
  }

  /** Resumes waiting clients if requests have been answered. Called at the end of every turn. */
  review(): void {
    this.writes.review();
    this.reads.review();
  }
}
