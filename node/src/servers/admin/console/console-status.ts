/**
 * The response of `/console/self`: a replica's status plus the data that only the console shows. The replica
 * that serves the page polls this route on the other members.
 */
import {
  boolean,
  listOf,
  number,
  object,
  type Parsed,
  parseResponse,
  text,
  withDefault,
} from '../../../../lib/admin-api/response-fields.ts';
import { parseReplicaStatus, type ReplicaStatus } from '../../../../lib/admin-api/replica-status.ts';
import type { ReplicaStatus as OwnStatus } from '../../../replica/replica-api.ts';
import { type ProcessFacts, statusRecord } from '../status.ts';
import type { RecentEvent } from './recent-events.ts';

const LATENCY = object({
  /** Per second. */
  rate: number,
  /** Undefined when nothing was measured in the window. */
  meanMs: withDefault(number, undefined),
  /** Interpolated linearly within its bucket. */
  p99Ms: withDefault(number, undefined),
});
export type Latency = Parsed<typeof LATENCY>;

const LATENCIES = object({
  /** The time from proposing a slot until it is chosen. Only the leader measures it. */
  round: LATENCY,
  /** The time to write and sync a batch. */
  fsync: LATENCY,
  /** The time from receiving a command to sending its reply. */
  command: LATENCY,
});
export type Latencies = Parsed<typeof LATENCIES>;

/** The fields that the console adds to the status. */
const ADDITIONS = object({
  data: object({
    bytes: number,
    quotaBytes: number,
    diskFull: boolean,
    evictableBytes: number,
  }),
  /** Undefined until the replica has measured for a second or two. */
  latencies: withDefault(LATENCIES, undefined),
  /** The elapsed time of the log write in progress, or 0 if there is none. */
  writeUnderWayMs: number,
  happenings: listOf(object({ atMs: number, text })),
});

export interface ConsoleStatus extends ReplicaStatus, Omit<Parsed<typeof ADDITIONS>, 'happenings'> {
  /** Named `happenings` in JSON. */
  readonly recentEvents: readonly RecentEvent[];
}

export type ConsoleFigures = ProcessFacts &
  Pick<ConsoleStatus, 'latencies' | 'writeUnderWayMs' | 'recentEvents'>;

/** The JSON object that `parseConsoleStatus` reads. */
export function consoleStatusRecord(status: OwnStatus, figures: ConsoleFigures): Record<string, unknown> {
  return {
    ...statusRecord(status, figures),
    data: status.data,
    latencies: figures.latencies ?? null,
    writeUnderWayMs: figures.writeUnderWayMs,
    happenings: figures.recentEvents,
  };
}

/** @throws {MalformedResponse} */
export function parseConsoleStatus(answer: unknown): ConsoleStatus {
  const { happenings, ...additions } = parseResponse(ADDITIONS, answer);
  return { ...parseReplicaStatus(answer), ...additions, recentEvents: happenings };
}
