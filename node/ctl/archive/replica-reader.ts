/** The archiver's requests to replicas. Failures are `CommandFailure`s. */
import type { BackupStream } from '../../lib/admin-api/backup-download.ts';
import type { HttpResponse } from '../../lib/admin-api/http-client.ts';
import { DIGEST_HEADER, SUPPORTS_HEADER, WORK_HEADER } from '../../lib/admin-api/log-headers.ts';
import type { ReplicaStatus } from '../../lib/admin-api/replica-status.ts';
import { decodeEntries } from '../../src/codec/entry-records.ts';
import type { Slot } from '../../src/paxos/ballot.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import type { Entry } from '../../src/paxos/entry.ts';
import { statusOf, survey, followersFirst } from '../client/cluster-status.ts';
import type { Connections } from '../client/connections.ts';
import { type ContentAnswer, contentDigestAt } from '../cluster/content-check.ts';
import type { Endpoint } from '../client/endpoint.ts';
import { type CommandFailure, refused } from '../../lib/cli/failure.ts';
import { problemOf, Refusal } from '../client/problem.ts';
import { requestBackup } from '../client/backup-request.ts';
import type { LogPosition } from './catalog.ts';

/** A replica streams a backup continuously, and its own timeout for a stalled reader is shorter than this. */
const SILENCE_MS = 60_000;
/**
 * How long to wait, after a backup is written, for a replica to apply the backup's slot. A replica that takes
 * longer is not compared with the backup.
 */
const CONTENT_WAIT_MS = 5_000;

export interface LogPiece {
  readonly records: Buffer;
  readonly entries: readonly Entry[];
  /** The end of the whole log. Undefined unless a quorum has confirmed it. */
  readonly end: LogPosition | undefined;
  /** The rolling digest after these entries, if the replica knows it. */
  readonly digest: string | undefined;
  /** See `WORK_HEADER`. It is 0 for releases up to 0.6.0. */
  readonly appliedWork: number;
}

/**
 * Finds the replicas of one cluster. Ready followers come first, because they have less load. Stays with the
 * cluster `known` as long as any of its replicas responds.
 */
export async function findReplicas(
  connections: Connections,
  known: string | undefined,
  signal: AbortSignal,
): Promise<[ReplicaReader, ...ReplicaReader[]]> {
  const { reached, leader } = await survey(connections, signal);
  const remains = known !== undefined && reached.some(({ status }) => status.cluster === known);
  const cluster = remains ? known : (leader ?? reached.find(({ status }) => status.ready))?.status.cluster;
  if (cluster === undefined) throw refused('no reachable replica is ready', 'paxosctl status shows why');
  return followersFirst(reached, leader)
    .filter(({ status }) => status.cluster === cluster)
    .map(({ endpoint }) => new ReplicaReader(connections, endpoint, cluster, signal)) as [ReplicaReader];
}

export class ReplicaReader {
  readonly endpoint: Endpoint;
  readonly cluster: string;
  readonly #connections: Connections;
  readonly #signal: AbortSignal;

  constructor(connections: Connections, endpoint: Endpoint, cluster: string, signal: AbortSignal) {
    this.#connections = connections;
    this.endpoint = endpoint;
    this.cluster = cluster;
    this.#signal = signal;
  }

  /**
   * Reads chosen entries starting at `from`, or no entries if it is omitted. Returns undefined if the replica
   * has trimmed them.
   */
  async read(from?: Slot): Promise<LogPiece | undefined> {
    const path = `/v1/log/entries${from === undefined ? '' : `?from=${from}`}`;
    const response = await this.#connections.send('admin', this.endpoint, {
      path,
      headers: { [SUPPORTS_HEADER]: String(VERSION) },
      signal: this.#signal,
    });
    return logPieceOf(this.endpoint, this.cluster, from ?? 0, response);
  }

  /** The current end of the log, which the replica has applied. */
  async end(): Promise<LogPosition> {
    const end = (await this.read())?.end;
    if (end === undefined) throw withoutQuorum(this.endpoint);
    return end;
  }

  async status(): Promise<ReplicaStatus> {
    const status = await statusOf(this.#connections, this.endpoint, this.#signal);
    if (status.cluster !== this.cluster) throw leftCluster(this.endpoint, this.cluster);
    return status;
  }

  async contentDigestAt(slot: Slot): Promise<ContentAnswer> {
    const wait = { waitMs: CONTENT_WAIT_MS, signal: this.#signal };
    const answer = await contentDigestAt(this.#connections, this.endpoint, slot, wait);
    if (this.#signal.aborted) throw refused('the archiver stopped before the backup was verified');
    return answer;
  }

  /** Asks for a backup at the slot of a content check. The caller closes it. */
  async openBackup(): Promise<BackupStream> {
    const options = { withContentCheck: true, silenceMs: SILENCE_MS };
    const backup = await requestBackup(this.#connections, this.endpoint, this.#signal, options);
    if (backup.cluster === this.cluster) return backup;
    backup.close();
    throw leftCluster(this.endpoint, this.cluster);
  }
}

/** Parses a response of `/v1/log/entries`. Returns undefined if the replica has trimmed the entries. */
export function logPieceOf(
  endpoint: Endpoint,
  cluster: string,
  from: Slot,
  { status, headers, body }: HttpResponse,
): LogPiece | undefined {
  if (status !== 200 && status !== 410) throw new Refusal(endpoint, problemOf(status, body));
  if (headers['paxoskv-cluster'] !== cluster) throw leftCluster(endpoint, cluster);
  if (status === 410) return undefined;
  const time = headers['paxoskv-time'];
  if (time === undefined && body.length === 0) throw withoutQuorum(endpoint);
  const end =
    time === undefined ? undefined : { last: Number(headers['paxoskv-slot']), timeMs: Number(time) };
  return {
    records: body,
    entries: decodeEntries(body, from),
    end,
    digest: headers[DIGEST_HEADER]?.toString(),
    appliedWork: Number(headers[WORK_HEADER] ?? 0),
  };
}

function leftCluster(endpoint: Endpoint, cluster: string): CommandFailure {
  return refused(`${endpoint} has left cluster ${cluster}`);
}

function withoutQuorum(endpoint: Endpoint): CommandFailure {
  return refused(`${endpoint} has no contact with a quorum`, 'paxosctl status shows the replicas');
}
