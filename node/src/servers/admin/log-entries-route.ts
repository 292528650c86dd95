/**
 * `GET /v1/log/entries?from=` returns chosen entries as log records, for archivers and standbys. The
 * latter use the headers in `lib/admin-api/log-headers.ts`.
 *
 * If a quorum confirms it, two headers state that every write acknowledged before `PaxosKV-Time` is in a slot
 * up to `PaxosKV-Slot`. This lets an archiver distinguish an idle cluster from a replica that is cut off.
 * Without `from`, the response has only these headers.
 */
import type { Express, Request, Response } from 'express';
import {
  DIGEST_HEADER,
  RETAIN_HEADER,
  STANDBY_HEADER,
  SUPPORTS_HEADER,
  WAIT_HEADER,
  WAIT_MS_MAX,
  WAITED_HEADER,
  WORK_HEADER,
} from '../../../lib/admin-api/log-headers.ts';
import { catchUp } from '../replica-as-user.ts';
import { entryRecord } from '../../codec/wal-record.ts';
import { type Problem, sendProblem } from '../http/transport/problem.ts';
import { integerParameter, parseQuery, splitTarget } from '../http/transport/query.ts';
import { onlyMethods } from '../http/transport/routes.ts';
import type { Command } from '../../kv/declaration/command.ts';
import { commandByName } from '../../kv/execution/registry.ts';
import type { DigestHistory } from '../../kv/state/digest-history.ts';
import type { Slot } from '../../paxos/ballot.ts';
import {
  Failure,
  type ReplicaApi,
  type ReplicaStatus,
  type ReplicationApi,
} from '../../replica/replica-api.ts';
import type { LogRetention } from '../../storage/snapshot/log-retention.ts';
import type { LogFeed } from './log-feed.ts';
import type { LogReaders } from './log-readers.ts';
import { type ReadableLog, readEntries, SLOT_MAX } from './log-route.ts';
import { integerHeader, standbyOf } from './standby-headers.ts';

const TIME = commandByName('TIME') as Command;
/** Several times what a busy cluster writes while one request is answered. */
const READ_BYTES_MAX = 4 * 1024 * 1024;

const OUTDATED_REPLICATOR: Problem = {
  status: 409,
  name: 'older-release',
  title: 'The replicator runs an older release',
  detail: `the replicator runs release 0.5.0 or earlier, or does not send the header ${SUPPORTS_HEADER}: upgrade the standby and its replicator to 0.6.0 or later`,
};

export interface LogEntriesParts {
  readonly log: ReadableLog;
  readonly feed: Pick<LogFeed, 'wait' | 'read'>;
  readonly digests: DigestHistory;
  readonly appliedWork: () => number;
  readonly retention: Pick<LogRetention, 'hold'>;
  readonly replication: Pick<ReplicationApi, 'noteReader'>;
}

/** Only a replicator both names a standby and waits. An archiver cannot be told from any other HTTP client. */
function isOutdatedReplicator({ headers }: Request): boolean {
  return STANDBY_HEADER in headers && WAIT_HEADER in headers && !(SUPPORTS_HEADER in headers);
}

export function addLogEntriesRoute(
  routes: Express,
  parts: LogEntriesParts,
  replica: ReplicaApi,
  readers: LogReaders,
): void {
  routes
    .route('/v1/log/entries')
    .get((request, response) => {
      const parameters = parseQuery(splitTarget(request.url).query, ['from']);
      const from = integerParameter(parameters, 'from', 1, SLOT_MAX, SLOT_MAX);
      const waitMs = integerHeader(request, WAIT_HEADER, WAIT_MS_MAX) ?? 0;
      const retainedFrom = integerHeader(request, RETAIN_HEADER, SLOT_MAX);
      if (retainedFrom !== undefined) {
        const standby = standbyOf(request);
        parts.retention.hold(standby, retainedFrom);
        // A seed never waits for entries, and its standby may never come to exist.
        if (standby !== undefined && WAIT_HEADER in request.headers)
          parts.replication.noteReader(standby, retainedFrom);
      }
      if (parameters.has('from')) readers.note(request);
      // The log is retained nevertheless, so that the standby can go on with a newer replicator.
      if (isOutdatedReplicator(request)) return sendProblem(response, OUTDATED_REPLICATOR);
      const arrivedAtMs = performance.now();
      const answer = (): void => {
        response.setHeader(WAITED_HEADER, Math.floor(performance.now() - arrivedAtMs));
        confirmTime(replica, (timeMs) => {
          const status = replica.status();
          response.set({ 'Cache-Control': 'no-store', 'PaxosKV-Cluster': status.cluster ?? '' });
          response.setHeader(WORK_HEADER, Math.floor(parts.appliedWork()));
          if (timeMs !== undefined) response.set({ 'PaxosKV-Slot': status.applied, 'PaxosKV-Time': timeMs });
          sendEntries(parts, from, status, response);
        });
      };
      if (waitMs > 0 && parameters.has('from')) parts.feed.wait(from, waitMs, answer);
      else answer();
    })
    .all(onlyMethods('GET', 'HEAD'));
}

/** Reports a time before which every acknowledged write is applied here, or undefined without a quorum. */
function confirmTime(replica: ReplicaApi, done: (timeMs: number | undefined) => void): void {
  const timeMs = logTimeMs(replica);
  if (timeMs === undefined) done(undefined);
  else catchUp(replica, 'read', (failure) => done(failure === undefined ? timeMs : undefined));
}

function sendEntries(
  { log, feed, digests }: LogEntriesParts,
  from: Slot,
  { applied }: ReplicaStatus,
  response: Response,
): void {
  const send = (records: Buffer, last: Slot): void => {
    const value = digests.at(last);
    if (value !== undefined) response.setHeader(DIGEST_HEADER, value);
    response.setHeader('Content-Type', 'application/octet-stream').end(records);
  };
  const recent = feed.read(from);
  if (recent !== undefined) return send(recent, Math.max(from - 1, applied));
  const readDisk = (): void => {
    // The replica may have shut down meanwhile, and closed its log.
    if (response.req.socket.destroyed) return;
    readEntries(log, { from, through: applied, bytesMax: READ_BYTES_MAX }, response, (entries) =>
      send(Buffer.concat(entries.map(entryRecord)), from - 1 + entries.length),
    );
  };
  // Until the log is durable, the disk may hold a value of an older ballot for an applied slot.
  log.whenDurable(() => void setImmediate(readDisk));
}

function logTimeMs(replica: ReplicaApi): number | undefined {
  const outcome = replica.readStale(TIME.code, []);
  if (outcome instanceof Failure) return undefined;
  const [seconds, microseconds] = outcome as readonly string[];
  return Number(seconds) * 1_000 + Number(microseconds) / 1_000;
}
