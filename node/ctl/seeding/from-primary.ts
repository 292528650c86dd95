/** Seeds a standby from a backup of a running primary, which retains the log from that backup on. */
import { setTimeout as pause } from 'node:timers/promises';
import { BackupInterrupted } from '../../lib/admin-api/backup-download.ts';
import { RETAIN_HEADER, STANDBY_HEADER } from '../../lib/admin-api/log-headers.ts';
import type { ReplicaStatus } from '../../lib/admin-api/replica-status.ts';
import {
  PACE_PERCENT_MIN,
  PACE_RENEWAL_MS,
  paceRequest,
  UNPACED_PERCENT,
} from '../../lib/admin-api/split-pace.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, throwIfInterrupted, unreachable } from '../../lib/cli/failure.ts';
import { bytesText } from '../../lib/cli/output.ts';
import { Corruption } from '../../lib/errors.ts';
import { memoryBudget } from '../../lib/memory/budget.ts';
import { backoffMs, type BackoffPolicy } from '../../lib/retry/backoff.ts';
import { requestBackup } from '../client/backup-request.ts';
import type { Connections } from '../client/connections.ts';
import type { Endpoint } from '../client/endpoint.ts';
import { isRefusal, problemOf, Refusal } from '../client/problem.ts';
import { type Reached, surveyDistant, followersFirst } from '../client/cluster-status.ts';
import { peerFailure } from '../replication/peer-options.ts';
import { requirePrimary } from './require-primary.ts';
import { requireMemory } from './room.ts';
import { type Seeded, type SeedTarget, writeStandby } from './write-standby.ts';

/** The pauses add up to more than a minute, which outlasts an election, a restart or a burst of writes. */
const ATTEMPTS_MAX = 12;
const BACKOFF: BackoffPolicy = { initialMs: 250, maxMs: 15_000, jitter: 'none' };
/** A replica forgets a request to retain its log after an hour, or when it restarts. */
const RETAIN_INTERVAL_MS = 10_000;
/** The source of a split reaches its lowest pace in the fourth attempt. */
const PACE_DIVISOR = 4;

interface Primary {
  readonly connections: Connections;
  readonly endpoints: readonly Endpoint[];
  /** Ready followers come first, because they have less load. */
  readonly replicas: readonly Reached[];
}

/**
 * With `needsLog`, no archive can bridge a gap, so the copy is repeated if the primary has trimmed the log
 * that follows it. Throws `CommandFailure`.
 */
export async function copyFromPrimary(
  connections: Connections,
  target: SeedTarget,
  { needsLog }: { readonly needsLog: boolean },
): Promise<Seeded> {
  const { progress, signal } = target;
  // This is not retried, so that a wrong address or secret is reported at once.
  const primary = await findPrimary(connections, signal);
  const { endpoint, status } = primary.replicas[0] as Reached;
  requirePrimary(endpoint, status.replication);
  checkMemory(status, target);
  for (let attempt = 0; ; attempt += 1) {
    const source = primary.replicas[attempt % primary.replicas.length] as Reached;
    const pacing = target.shard !== undefined && attempt > 0 ? pace(primary, attempt, signal) : undefined;
    try {
      const seeded = await copy(primary, source.endpoint, target);
      const statuses = await retainLog(primary, seeded.slot, target, `?from=${seeded.slot + 1}`);
      if (needsLog && statuses.includes(410) && !statuses.includes(200)) throw trimmed(seeded.slot);
      return seeded;
    } catch (error) {
      throwIfInterrupted(signal);
      if (!(error instanceof CommandFailure)) throw error;
      const isTransient = error.exitCode === EXIT.unreachable || isRefusal(error, 429, 502, 503, 504);
      if (!isTransient || attempt + 1 === ATTEMPTS_MAX) throw peerFailure(error);
      progress.warn(`${error.message}; starting again (attempt ${attempt + 2} of ${ATTEMPTS_MAX})`);
      await pause(backoffMs(attempt, BACKOFF), undefined, { signal });
    } finally {
      clearInterval(pacing);
    }
  }
}

/** A replica aborts a backup if too much data changes meanwhile, so each attempt slows the writes further. */
function pace({ connections, replicas }: Primary, attempt: number, signal: AbortSignal): NodeJS.Timeout {
  const percent = Math.max(PACE_PERCENT_MIN, Math.round(UNPACED_PERCENT / PACE_DIVISOR ** attempt));
  const request = { ...paceRequest(percent), signal };
  // The next request makes up for one that fails.
  const renew = (): void =>
    void Promise.allSettled(replicas.map(({ endpoint }) => connections.send('admin', endpoint, request)));
  renew();
  return setInterval(renew, PACE_RENEWAL_MS);
}

async function findPrimary(connections: Connections, signal: AbortSignal): Promise<Primary> {
  try {
    const { reached, unreached, leader } = await surveyDistant(connections, signal);
    // A member that is down now may be the only one that runs when the standby is promoted.
    const members = [...reached, ...unreached].map(({ endpoint }) => endpoint);
    const endpoints = [...new Set([...connections.endpoints, ...members])];
    return { connections, endpoints, replicas: followersFirst(reached, leader) };
  } catch (error) {
    throw error instanceof CommandFailure ? peerFailure(error) : error;
  }
}

function checkMemory({ usage }: ReplicaStatus, { memoryBytes, progress }: SeedTarget): void {
  // A primary can exceed its quota slightly. A replica of the same size can hold that too.
  if (memoryBytes >= usage.memoryLimitBytes) return;
  requireMemory(usage.neededBytes ?? usage.dataBytes, memoryBytes);
  if (memoryBudget({ memoryBytes }).dataBytes >= usage.safeQuotaBytes) return;
  progress.warn(
    `the replicas of the standby have ${bytesText(memoryBytes)} of memory, but those of the primary have ` +
      `${bytesText(usage.memoryLimitBytes)}. A standby stops following if it cannot afford the data or the scripts of its primary`,
  );
}

async function copy(primary: Primary, endpoint: Endpoint, target: SeedTarget): Promise<Seeded> {
  const { connections } = primary;
  const ended = new AbortController();
  const signal = AbortSignal.any([target.signal, ended.signal]);
  const clockMs = Date.now();
  const end = await connections.send('admin', endpoint, { path: '/v1/log/entries', signal });
  if (end.status !== 200) throw new Refusal(endpoint, problemOf(end.status, end.body));
  // Without a quorum, this replica may not know of the split yet.
  if (target.shard !== undefined && end.headers['paxoskv-slot'] === undefined)
    throw unreachable(endpoint, 'it has no quorum', 'check the source with paxosctl status');
  const backup = await requestBackup(connections, endpoint, signal, { retainFor: target.cluster });
  const { slot } = backup;
  const retain = (): void => void retainLog(primary, slot, { ...target, signal });
  const timer = setInterval(retain, RETAIN_INTERVAL_MS);
  retain();
  // The end of the log is unconfirmed without a quorum. Behind a load balancer, it may be another replica's.
  const isCurrent = slot >= Number(end.headers['paxoskv-slot']);
  const source = {
    name: endpoint,
    chunks: backup.chunks,
    estimatedBytes: backup.estimatedBytes,
    completeThroughMs: Math.floor(isCurrent ? Number(end.headers['paxoskv-time']) : backup.timeMs),
    clockMs: isCurrent ? clockMs : undefined,
    peerEndpoints: primary.endpoints,
  };
  try {
    return await writeStandby(source, target);
  } catch (error) {
    throw error instanceof BackupInterrupted || error instanceof Corruption
      ? aborted(endpoint, error)
      : error;
  } finally {
    clearInterval(timer);
    backup.close();
    ended.abort();
  }
}

/** Returns the HTTP statuses of the replicas that respond. */
async function retainLog(
  { connections, replicas }: Primary,
  slot: number,
  { cluster, signal }: SeedTarget,
  query = '',
): Promise<number[]> {
  const headers = { [RETAIN_HEADER]: String(slot), [STANDBY_HEADER]: cluster };
  const request = { path: `/v1/log/entries${query}`, headers, signal };
  const answers = await Promise.allSettled(
    replicas.map(async ({ endpoint }) => {
      const response = await connections.open('admin', endpoint, request);
      response.destroy();
      return response.statusCode ?? 0;
    }),
  );
  return answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []));
}

function aborted(endpoint: Endpoint, cause: Error): CommandFailure {
  return new CommandFailure(
    EXIT.unreachable,
    `the backup from ${endpoint} did not arrive completely: ${cause.message}`,
    'check the network and the log of that replica. If it lacks the memory for a backup under load, seed at a quieter time or from an archive',
    { cause },
  );
}

function trimmed(slot: number): CommandFailure {
  return new CommandFailure(
    EXIT.unreachable,
    `the primary trimmed its log beyond slot ${slot} during the copy, so the standby could not follow`,
    'raise --standby-retention on the primary, seed at a quieter time, or add --archive',
  );
}
