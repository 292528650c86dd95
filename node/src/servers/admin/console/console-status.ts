/**
 * The response of `/console/self`: a replica's status plus the data that only the console shows. The replica
 * that serves the page polls this route on the other members.
 */
import { ResponseFields } from '../../../../lib/admin-api/response-fields.ts';
import { parseReplicaStatus, type ReplicaStatus } from '../../../../lib/admin-api/replica-status.ts';
import type { DataStatus, ReplicaStatus as OwnStatus } from '../../../replica/replica-api.ts';
import { type ProcessFacts, statusRecord } from '../status.ts';
import type { Latencies, Latency } from './latency-meter.ts';
import type { RecentEvent } from './recent-events.ts';

export interface ConsoleStatus extends ReplicaStatus {
  readonly data: Pick<DataStatus, 'bytes' | 'quotaBytes' | 'diskFull'> & {
    /** Older releases do not report it. */
    readonly evictableBytes?: number;
  };
  /** Undefined until the replica has measured for a second or two. */
  readonly latencies: Latencies | undefined;
  /** The elapsed time of the log write in progress, or 0 if there is none. */
  readonly writeUnderWayMs: number;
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
  const fields = new ResponseFields(answer);
  const data = fields.object('data');
  return {
    ...parseReplicaStatus(answer),
    data: {
      bytes: data.number('bytes'),
      quotaBytes: data.number('quotaBytes'),
      diskFull: data.boolean('diskFull'),
      ...(data.has('evictableBytes') ? { evictableBytes: data.number('evictableBytes') } : {}),
    },
    latencies: fields.has('latencies') ? parseLatencies(fields.object('latencies')) : undefined,
    writeUnderWayMs: fields.number('writeUnderWayMs'),
    recentEvents: fields
      .objects('happenings')
      .map((event) => ({ atMs: event.number('atMs'), text: event.text('text') })),
  };
}

function parseLatencies(fields: ResponseFields): Latencies {
  return {
    round: parseLatency(fields.object('round')),
    fsync: parseLatency(fields.object('fsync')),
    command: parseLatency(fields.object('command')),
  };
}

function parseLatency(fields: ResponseFields): Latency {
  return {
    rate: fields.number('rate'),
    meanMs: fields.has('meanMs') ? fields.number('meanMs') : undefined,
    p99Ms: fields.has('p99Ms') ? fields.number('p99Ms') : undefined,
  };
}
