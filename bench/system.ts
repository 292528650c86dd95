/** A system under measurement, as the harness sees it. */
import type { Load } from './load.ts';

/** What a load generator says of one run. The latencies are absent if it cannot measure them. */
export interface LoadResult {
  readonly operationsPerSecond: number;
  readonly p50Ms?: number;
  readonly p99Ms?: number;
  readonly maxMs?: number;
}

/** What the servers of a system say of the time since they were asked last. */
export interface Disturbances {
  /** The longest time that an event loop stood still. */
  readonly longestStopMs: number;
  readonly leadersLost: number;
}

export type SystemName =
  | 'paxoskv'
  | 'against'
  | 'etcd'
  | 'valkey'
  | 'valkey_alone'
  | 'redis'
  | 'paxoskv_1000_keys';

export interface System {
  readonly name: SystemName;
  /** Programs that must be installed. */
  readonly needs: readonly string[];
  /** One line on how it is set up, for the report. */
  readonly setting: string;
  readonly hasFollowers: boolean;
  /** Starts the servers on empty data below the directory, waits until they serve, stores the keys. */
  start(directory: string, keys: number): Promise<void>;
  /** The servers' processes. */
  pids(): number[];
  /** Sends that many operations to the leader or to a follower, about keys that are drawn from so many. */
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
  /**
   * Stops all servers and starts them again: milliseconds from the start to the first write that is
   * acknowledged.
   */
  readonly restart?: () => Promise<number>;
  /**
   * Kills the leader's process and starts it again: milliseconds from its death to the next write that a
   * follower acknowledges. Resolves when all servers serve.
   */
  readonly killLeader?: () => Promise<number>;
  stop(): Promise<void>;
}
