/**
 * `GET /v1/backup` streams the state as one snapshot, as fast as the client reads it. The replica keeps
 * serving requests in the meantime, and copies data before modifying it. Because these copies take memory, a
 * client that stops reading is disconnected.
 *
 * With the header `PaxosKV-Content-Check: true`, the backup is taken at the slot of a new content check, so
 * that it can be compared with the data of all replicas. The response has the same header if that was
 * possible. With `PaxosKV-Retain`, the replica keeps its log from that slot on, for a standby that is seeded.
 */
import type { Express, Response } from 'express';
import { CONTENT_CHECK_HEADER } from '../../../lib/admin-api/backup-download.ts';
import { BACKUP_BYTES_PER_SECOND_MIN, BACKUP_WINDOW_MS } from '../../../lib/admin-api/backup-pace.ts';
import { RETAIN_HEADER } from '../../../lib/admin-api/log-headers.ts';
import { CLIENT_SLICE_MS } from '../../flow/limits.ts';
import { busy, sendProblem } from '../http/transport/problem.ts';
import { onlyMethods } from '../http/transport/routes.ts';
import { Failure } from '../../replica/replica-api.ts';
import type { BackupSource, OpenBackup } from '../../storage/snapshot/backup.ts';
import type { LogRetention } from '../../storage/snapshot/log-retention.ts';
import type { ContentChecking } from './content-check-routes.ts';
import { type Halting, refuseIfHalted } from './halt-guard.ts';
import { standbyOf } from './standby-headers.ts';

/** Each backup keeps copies of changed data, so only one runs at a time. */
const BACKUPS_MAX = 1;

/** Tests override `windowMs`. */
export function addBackupRoute(
  routes: Express,
  replica: Halting,
  source: BackupSource,
  checks: Pick<ContentChecking, 'request'>,
  retention: Pick<LogRetention, 'hold'>,
  windowMs: number = BACKUP_WINDOW_MS,
): void {
  let underWay = 0;
  const begin = (response: Response, standby: string | undefined, isChecked: boolean): void => {
    // The replica may have halted while this request waited, and then it never finishes its slot.
    if (response.closed || refuseIfHalted(replica, response)) return;
    if (source.mustWait === true) {
      setImmediate(begin, response, standby, false);
      return;
    }
    if (underWay === BACKUPS_MAX) {
      sendProblem(
        response,
        busy('another backup of this replica is in progress: wait, or use another replica'),
      );
      return;
    }
    const backup = source.openBackup(() => response.destroy());
    if (backup === undefined) {
      sendProblem(
        response,
        busy('this replica has not joined a cluster, or has not applied any entries yet'),
      );
      return;
    }
    underWay += 1;
    if (RETAIN_HEADER in response.req.headers) retention.hold(standby, backup.slot);
    if (isChecked) response.setHeader('PaxosKV-Content-Check', 'true');
    send(backup, response, windowMs);
    response.once('close', () => {
      underWay -= 1;
      backup.close();
    });
  };
  routes
    .route('/v1/backup')
    .head(onlyMethods('GET'))
    .get((request, response) => {
      const standby = standbyOf(request);
      if (request.headers[CONTENT_CHECK_HEADER] !== 'true' || underWay === BACKUPS_MAX)
        begin(response, standby, false);
      // A cluster that cannot write the check to its log still needs its backup.
      else checks.request((outcome) => begin(response, standby, !(outcome instanceof Failure)));
    })
    .all(onlyMethods('GET'));
}

function send(backup: OpenBackup, response: Response, windowMs: number): void {
  response.writeHead(200, {
    'Content-Type': 'application/octet-stream',
    'Cache-Control': 'no-store',
    'PaxosKV-Slot': String(backup.slot),
    'PaxosKV-Time': String(backup.stampMs),
    'PaxosKV-Cluster': backup.cluster,
    'PaxosKV-Estimated-Bytes': String(backup.estimatedBytes),
  });
  let bytes = 0;
  const look = setInterval(() => {
    if (bytes < (BACKUP_BYTES_PER_SECOND_MIN * windowMs) / 1000) response.destroy();
    bytes = 0;
  }, windowMs);
  response.once('close', () => clearInterval(look));
  // A write to a fast client completes without a pass of the event loop, so the backup must yield by itself.
  // It then takes as long as the others have, or a busy replica would never finish it.
  let sliceEndMs = 0;
  const sendSoon = (): void => {
    const yieldedMs = performance.now();
    if (yieldedMs < sliceEndMs) return sendNext();
    setImmediate(() => {
      const nowMs = performance.now();
      sliceEndMs = nowMs + Math.min(CLIENT_SLICE_MS, nowMs - yieldedMs);
      sendNext();
    });
  };
  const sendNext = (): void => {
    if (response.destroyed) return;
    const chunk = backup.next();
    if (chunk === undefined) response.end();
    // The next chunk reuses this buffer, so this chunk must be sent first.
    else {
      const { length } = chunk;
      response.write(chunk, (error) => {
        if (error) return;
        bytes += length;
        backup.whenReady(sendSoon);
      });
    }
  };
  sendNext();
}
