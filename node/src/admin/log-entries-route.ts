/**
 * `GET /v1/log/entries?from=` returns chosen entries as log records, for `paxosctl archive`. The replica
 * keeps no state for the caller.
 *
 * If a quorum confirms it, two headers state that every write acknowledged before `PaxosKV-Time` is in a slot
 * up to `PaxosKV-Slot`. This lets an archiver distinguish an idle cluster from a replica that is cut off.
 * Without `from`, the response has only these headers.
 */
import type { Express, Response } from 'express';
import { catchUp } from '../auth/replica-as-user.ts';
import { entryRecord } from '../codec/wal-record.ts';
import { integerParameter, parseQuery, splitTarget } from '../http/transport/query.ts';
import { onlyMethods } from '../http/transport/routes.ts';
import type { Command } from '../kv/declaration/command.ts';
import { commandByName } from '../kv/execution/registry.ts';
import type { Slot } from '../paxos/ballot.ts';
import { Failure, type ReplicaApi } from '../replica/replica-api.ts';
import { type ReadableLog, readEntries, SLOT_MAX } from './log-route.ts';

const TIME = commandByName('TIME') as Command;
/** Several times what a busy cluster writes while one request is answered. */
const READ_BYTES_MAX = 4 * 1024 * 1024;

export function addLogEntriesRoute(routes: Express, log: ReadableLog, replica: ReplicaApi): void {
  routes
    .route('/v1/log/entries')
    .get((request, response) => {
      const from = integerParameter(
        parseQuery(splitTarget(request.url).query, ['from']),
        'from',
        1,
        SLOT_MAX,
        SLOT_MAX,
      );
      const timeMs = logTimeMs(replica);
      const answer = (isConfirmed: boolean): void => {
        const { cluster = '', applied } = replica.status();
        response.set({ 'Cache-Control': 'no-store', 'PaxosKV-Cluster': cluster });
        if (isConfirmed) response.set({ 'PaxosKV-Slot': applied, 'PaxosKV-Time': timeMs });
        // Until the log is durable, the disk may hold a value of an older ballot for an applied slot.
        log.whenDurable(() => void setImmediate(sendEntries, log, from, applied, response));
      };
      if (timeMs === undefined) answer(false);
      else catchUp(replica, 'read', (failure) => answer(failure === undefined));
    })
    .all(onlyMethods('GET', 'HEAD'));
}

function sendEntries(log: ReadableLog, from: Slot, through: Slot, response: Response): void {
  // The replica may have shut down meanwhile, and closed its log.
  if (response.req.socket.destroyed) return;
  readEntries(log, { from, through, bytesMax: READ_BYTES_MAX }, response, (entries) => {
    response.type('application/octet-stream').end(Buffer.concat(entries.map(entryRecord)));
  });
}

function logTimeMs(replica: ReplicaApi): number | undefined {
  const outcome = replica.readStale(TIME.code, []);
  if (outcome instanceof Failure) return undefined;
  const [seconds, microseconds] = outcome as readonly string[];
  return Number(seconds) * 1_000 + Number(microseconds) / 1_000;
}
