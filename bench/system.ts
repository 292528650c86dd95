/** A system under measurement, as the harness sees it. */
import type { Load } from './load.ts';

/** A load generator's result for one run. The latencies are absent if it cannot measure them. */
export interface LoadResult {
  readonly operationsPerSecond: number;
  readonly p50Ms?: number;
  readonly p99Ms?: number;
  readonly maxMs?: number;
}

/** What the servers of a system report for the time since the previous query. */
export interface Disturbances {
  /** The longest pause of an event loop. */
  readonly longestStopMs: number;
  readonly leadersLost: number;
}

export type SystemName =
  | 'paxoskv'
  | 'against'
  | 'gateway'
  | 'etcd'
  | 'valkey'
  | 'valkey_alone'
  | 'redis'
  | 'paxoskv_1000_keys';

export interface System {
  readonly name: SystemName;
  /** Programs that must be installed. */
  readonly needs: readonly string[];
  /** A one-line description of the configuration, for the report. */
  readonly setting: string;
  readonly hasFollowers: boolean;
  /** Whether the load applies to this system. Absent if all loads do. */
  readonly accepts?: (load: Load) => boolean;
  version?(): Promise<string | undefined>;
  /** Starts empty servers in the directory, waits until they are ready, and stores the keys. */
  start(directory: string, keys: number): Promise<void>;
  /** The servers' processes. */
  pids(): number[];
  /** The one of those processes through which the clients connect, if there is one. */
  gatewayPid?(): number | undefined;
  /**
   * Sends the given number of operations to the leader or a follower, on keys chosen at random among `keys`.
   */
  run(load: Load, operations: number, keys: number): Promise<LoadResult>;
  /**
   * Replaces `run` for writes where the last ones of a run wait for a timer: Valkey's replicas report a sync
   * only with later traffic, or once a second. That wait would distort a run of a fixed number of operations.
   */
  readonly writeFor?: (load: Load, seconds: number, keys: number) => Promise<LoadResult>;
  /** The Redis ports of all servers, once they are ready. Absent if they speak another protocol. */
  redisPorts?(): Promise<number[]>;
  /** The index of the leader among those ports and among the processes. Absent if it is always 0. */
  leader?(): Promise<number>;
  disturbances?(): Promise<Disturbances>;
  /** Stops the servers while another system has its turn, and lets them continue. */
  readonly suspension?: { suspend(): void; resume(): Promise<void> } | undefined;
  /**
   * Stops all servers and starts them again. Returns the milliseconds from the start to the first
   * acknowledged write.
   */
  readonly restart?: () => Promise<number>;
  /**
   * Kills the leader's process and starts it again. Resolves when all servers are ready, with the
   * milliseconds from the kill to the next write that a follower acknowledged.
   */
  readonly killLeader?: () => Promise<number>;
  stop(): Promise<void>;
}
