/** The interface between the fault test in `workloads.test.ts` and the applications that it runs. */
import type { ExactlyOnce } from '../../examples/exactly-once.ts';

export interface Workload {
  /** Each function performs one action of a client, and is called again until the faults are over. */
  readonly clients: readonly ((turn: number) => Promise<unknown>)[];
  /** Runs when all clients have finished. */
  check(): Promise<void>;
}

/** How a workload reaches the cluster. */
export interface Site {
  /** The Redis port of each replica. */
  readonly ports: readonly number[];
  /** Opens a client that tries this replica first. It is closed when the test ends. */
  connect(first: number): ExactlyOnce;
}
