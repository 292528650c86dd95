/** The operator's requests to the admin ports of replicas and archivers. */
import { parseReplicationStatus } from '../../../node/lib/admin-api/replication-responses.ts';
import type { ReplicationStatus, ReplicationStep } from '../../../node/lib/admin-api/replication.ts';
import {
  boolean,
  listOf,
  MalformedResponse,
  nullable,
  nullAsUndefined,
  number,
  object,
  optional,
  parseResponse,
  text,
  texts,
} from '../../../node/lib/admin-api/response-fields.ts';
import { parseArchiveStatus } from '../../../node/lib/admin-api/archive-status.ts';
import { BUSY_HEADER } from '../../../node/lib/admin-api/busy-header.ts';
import { type Loading, parseLoading } from '../../../node/lib/admin-api/loading.ts';
import {
  HttpClient,
  type HttpRequest,
  type HttpResponse,
  type HttpTarget,
} from '../../../node/lib/admin-api/http-client.ts';
import { parseProblem } from '../../../node/lib/admin-api/problem.ts';
import {
  EarlierRelease,
  type MemberAddresses,
  parseReplicaStatus,
  type ReplicaStatus,
} from '../../../node/lib/admin-api/replica-status.ts';
import { ONE_SHARD } from '../../../node/lib/admin-api/shard-changes.ts';
import { parseJsonBody } from '../../../node/lib/admin-api/response-body.ts';
import { trustAnchors } from '../../../node/lib/trust-anchors.ts';
import type { ArchiverReport, ObservedShard, ReplicaReport } from '../plan/observed.ts';
import { BusyReplicaPoller } from './busy-replica-poller.ts';

/** A replica responds from memory. If it takes longer than this, it is either busy or down. */
export const STATUS_TIMEOUT_MS = 2_000;
/** This exceeds the five seconds after which a replica gives up a change. */
export const CHANGE_TIMEOUT_MS = 8_000;
/** The longest wait for a busy replica. It exceeds the duration of a script with the default work budget. */
const BUSY_MS_MAX = 60_000;
/** A status of 64 members and 1,024 removed ids has 40 KiB. */
const BODY_BYTES_MAX = 1024 * 1024;
/** This is enough for a hundred clusters of five replicas, each polled every few seconds. */
const IDLE_SOCKETS_MAX = 1_024;

const SEED_PROGRESS = object({ percent: nullAsUndefined(number) });
/** Release 0.6.0 names the gateways of earlier releases that use it. */
const OLDER_GATEWAYS = object({ olderGateways: optional(texts) });
const STEP_REFUSAL = object({ refusal: nullable(text) });
const PASSWORD_CHECK = object({ accepted: boolean });
const REFUSED_USERS = object({ refused: listOf(object({ name: text, detail: text })) });

export interface ReplicaTimeouts {
  readonly statusMs: number;
  readonly changeMs: number;
  readonly busyMs: number;
}

const TIMEOUTS: ReplicaTimeouts = {
  statusMs: STATUS_TIMEOUT_MS,
  changeMs: CHANGE_TIMEOUT_MS,
  busyMs: BUSY_MS_MAX,
};

type Limit = Pick<HttpRequest, 'timeoutMs' | 'signal'>;

/** The address of a replica and the credentials for it. */
export interface ReplicaEndpoint {
  /** An IP address, since DNS may not know the name of a new pod yet. */
  readonly address: string;
  readonly port: number;
  /** The name on its certificate. */
  readonly host: string;
  /** The cluster secret, or undefined if the admin port requires none. */
  readonly secret: string | undefined;
  /** The certificate authority in PEM; undefined without TLS. */
  readonly authority: string | undefined;
}

export type NewMember = MemberAddresses & { readonly id: string };

export interface ManagedUser {
  readonly name: string;
  /** As in `ACL SETUSER`. */
  readonly rules: string;
}

/** Another operator process leads, so this one must not change anything. The request was not sent. */
export class MayNotAct extends Error {
  override readonly name = 'MayNotAct';
}

/**
 * The replica refused the request or did not respond. If the code is `no-answer` or `unknown-outcome`, the
 * change may have been made.
 */
export class ReplicaFailure extends Error {
  override readonly name = 'ReplicaFailure';
  readonly code: string;

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** The replica is making progress with a long command, and the operator has no current report of it yet. */
export class ReplicaBusy extends Error {
  override readonly name = 'ReplicaBusy';
}

interface JsonResponse {
  readonly status: number;
  readonly body: unknown;
}

export class ReplicaClient {
  readonly #http = new HttpClient({
    keepAlive: true,
    idleSocketsMax: IDLE_SOCKETS_MAX,
    bodyBytesMax: BODY_BYTES_MAX,
  });
  /** A busy replica answers probes only on new connections. */
  readonly #probes = new HttpClient({ keepAlive: false, bodyBytesMax: BODY_BYTES_MAX });
  readonly #mayAct: () => boolean;
  readonly #timeouts: ReplicaTimeouts;
  /** The pollers of replicas that have recently been busy, by `pollerKey`. */
  readonly #pollers = new Map<string, BusyReplicaPoller>();

  /**
   * `mayAct` is called right before each change, because a process that was paused must not act on an old
   * decision while another one leads.
   */
  constructor(mayAct: () => boolean, timeouts = TIMEOUTS) {
    this.#mayAct = mayAct;
    this.#timeouts = timeouts;
  }

  /**
   * Returns undefined if the replica does not respond with a valid status. A busy replica is described by the
   * report that it gave before its current command.
   * @throws {ReplicaBusy} until there is such a report, or the wait for it has timed out.
   * @throws {EarlierRelease}
   */
  async status(endpoint: ReplicaEndpoint): Promise<ReplicaReport | undefined> {
    const { statusMs } = this.#timeouts;
    let isBusy = Promise.resolve(false);
    // The probe ends together with the request.
    const timer = setTimeout(() => {
      isBusy = this.#isBusy(endpoint);
    }, statusMs / 2);
    const report = await this.#report(endpoint, { timeoutMs: statusMs }).finally(() => clearTimeout(timer));
    if (report instanceof EarlierRelease) throw report;
    if (report !== undefined || !(await isBusy)) return report;
    const last = this.#pollerOf(endpoint).lastReport();
    if (last === 'awaited') throw new ReplicaBusy(`${endpoint.host} is busy`);
    return last;
  }

  async #report(
    endpoint: ReplicaEndpoint,
    limit: Limit,
  ): Promise<ReplicaReport | EarlierRelease | undefined> {
    return await this.#status(endpoint, parseReport, limit);
  }

  #pollerOf(endpoint: ReplicaEndpoint): BusyReplicaPoller {
    const key = pollerKey(endpoint);
    const running = this.#pollers.get(key);
    if (running !== undefined) return running;
    const poller = new BusyReplicaPoller(async (timeoutMs, signal) => {
      const report = await this.#report(endpoint, { timeoutMs, signal });
      return report instanceof EarlierRelease ? undefined : report;
    }, this.#timeouts.busyMs);
    this.#pollers.set(key, poller);
    // Only an invalid request makes it throw, and `status` has just sent the same request.
    void poller.run().finally(() => this.#pollers.delete(key));
    return poller;
  }

  async #isBusy(endpoint: ReplicaEndpoint): Promise<boolean> {
    const request = { path: '/livez', timeoutMs: this.#timeouts.statusMs / 2 };
    try {
      const { headers } = await this.#probes.send(targetOf({ ...endpoint, secret: undefined }), request);
      return headers[BUSY_HEADER] !== undefined;
    } catch {
      // If the probe also fails, the replica is considered down, regardless of the error.
      return false;
    }
  }

  /** Returns undefined unless the replica reports the progress of its start. */
  async loading(endpoint: ReplicaEndpoint): Promise<Loading | undefined> {
    return await this.#status(endpoint, parseLoading, { timeoutMs: this.#timeouts.statusMs }, '/livez', 503);
  }

  /** Returns undefined if the archiver does not respond with a valid status. */
  async archiveStatus(endpoint: ReplicaEndpoint): Promise<ArchiverReport | undefined> {
    const status = await this.#status(endpoint, parseArchiveStatus, { timeoutMs: this.#timeouts.statusMs });
    const window = status?.windows.at(-1);
    return status && { ...status, untilMs: window && Date.parse(window.to) };
  }

  /**
   * The archiver makes one backup for each id.
   * @throws {ReplicaFailure | MayNotAct}
   */
  async requestBackup(endpoint: ReplicaEndpoint, id: string): Promise<void> {
    await this.#change(endpoint, 'POST', `/v1/backups?request=${encodeURIComponent(id)}`, undefined);
  }

  /** Returns undefined unless `paxosctl seed` is copying data. */
  async seedPercent(endpoint: ReplicaEndpoint): Promise<number | undefined> {
    const limit = { timeoutMs: this.#timeouts.statusMs };
    return await this.#status(endpoint, (body) => parseResponse(SEED_PROGRESS, body).percent, limit);
  }

  /** @throws {ReplicaFailure | MayNotAct} */
  async logStep(endpoint: ReplicaEndpoint, cluster: string, step: ReplicationStep): Promise<void> {
    const answer = await this.#change(endpoint, 'POST', '/v1/replication/steps', { cluster, ...step });
    const { refusal } = parseResponse(STEP_REFUSAL, answer);
    if (refusal !== null) throw new ReplicaFailure('step-refused', `${endpoint.host}: ${refusal}`);
  }

  /** A linearizable read. Returns undefined if the replica or its quorum does not respond. */
  async replication(endpoint: ReplicaEndpoint): Promise<ReplicationStatus | undefined> {
    const limit = { timeoutMs: this.#timeouts.statusMs };
    return await this.#status(endpoint, parseReplicationStatus, limit, '/v1/replication');
  }

  /** Unlike `status`, this does not wait for a busy replica. */
  async figures(endpoint: ReplicaEndpoint): Promise<ObservedShard['figures']> {
    const status = await this.#status(endpoint, parseReplicaStatus, { timeoutMs: this.#timeouts.statusMs });
    return status && { keys: status.keys, dataBytes: status.usage.dataBytes, revision: status.revision };
  }

  async #status<Status>(
    endpoint: ReplicaEndpoint,
    parse: (body: unknown) => Status,
    limit: Limit,
    path = '/v1/status',
    expected = 200,
  ): Promise<Status | undefined> {
    try {
      const { status, body } = await this.#send(endpoint, 'GET', path, undefined, limit);
      return status === expected ? parse(body) : undefined;
    } catch (error) {
      if (error instanceof ReplicaFailure || error instanceof MalformedResponse) return undefined;
      throw error;
    }
  }

  /** @throws {ReplicaFailure | MayNotAct} */
  async bootstrap(
    endpoint: ReplicaEndpoint,
    cluster: string,
    replica: string,
    members: readonly NewMember[],
    version: number,
  ): Promise<void> {
    await this.#changeRoles(endpoint, 'POST', '/v1/bootstrap', { cluster, replica, members, version });
  }

  /** @throws {ReplicaFailure | MayNotAct} */
  async raiseVersion(endpoint: ReplicaEndpoint, version: number): Promise<void> {
    await this.#changeRoles(endpoint, 'POST', '/v1/version', { version });
  }

  /** @throws {ReplicaFailure | MayNotAct} */
  async addLearner(endpoint: ReplicaEndpoint, member: NewMember): Promise<void> {
    await this.#changeRoles(endpoint, 'POST', '/v1/members', member);
  }

  /** @throws {ReplicaFailure | MayNotAct} */
  async promote(endpoint: ReplicaEndpoint, id: string): Promise<void> {
    await this.#changeRoles(endpoint, 'POST', `/v1/members/${id}/promote`, undefined);
  }

  /** @throws {ReplicaFailure | MayNotAct} */
  async remove(endpoint: ReplicaEndpoint, id: string): Promise<void> {
    await this.#changeRoles(endpoint, 'DELETE', `/v1/members/${id}`, undefined);
  }

  /** @throws {ReplicaFailure | MayNotAct} */
  async transfer(endpoint: ReplicaEndpoint, to: string): Promise<void> {
    await this.#changeRoles(endpoint, 'POST', '/v1/transfer', { to });
  }

  /**
   * The snapshot goes on if the request times out.
   * @throws {ReplicaFailure | MayNotAct}
   */
  async takeSnapshot(endpoint: ReplicaEndpoint): Promise<void> {
    await this.#change(endpoint, 'POST', '/v1/snapshot', {});
  }

  /**
   * Resolves when the replica has waited for its drain time and closed its Redis connections.
   * @throws {ReplicaFailure | MayNotAct}
   */
  async disconnectClients(endpoint: ReplicaEndpoint): Promise<void> {
    await this.#change(endpoint, 'POST', '/v1/clients/disconnect', undefined);
  }

  /**
   * Replaces all managed users. Returns the names of the refused users, with the reason for each.
   * @throws {ReplicaFailure | MayNotAct}
   */
  async setUsers(endpoint: ReplicaEndpoint, users: readonly ManagedUser[]): Promise<Map<string, string>> {
    const answer = await this.#change(endpoint, 'PUT', '/v1/users', { users });
    return new Map(parseResponse(REFUSED_USERS, answer).refused.map(({ name, detail }) => [name, detail]));
  }

  /**
   * Sets the permissions of the user `default`, and returns the reason if the rules are rejected.
   * @throws {ReplicaFailure | MayNotAct}
   */
  async setDefaultRules(endpoint: ReplicaEndpoint, rules: string): Promise<string | undefined> {
    const answer = await this.#change(endpoint, 'PUT', '/v1/users/default', { rules });
    return parseResponse(REFUSED_USERS, answer).refused[0]?.detail;
  }

  /** Returns undefined if the replica does not respond. */
  async acceptsPassword(endpoint: ReplicaEndpoint, user: string, hash: string): Promise<boolean | undefined> {
    try {
      const limit = { timeoutMs: this.#timeouts.statusMs };
      const { status, body } = await this.#send(
        endpoint,
        'POST',
        '/v1/password-check',
        { user, hash },
        limit,
      );
      return status === 200 ? parseResponse(PASSWORD_CHECK, body).accepted : undefined;
    } catch (error) {
      if (error instanceof ReplicaFailure || error instanceof MalformedResponse) return undefined;
      throw error;
    }
  }

  /**
   * Replaces all managed settings.
   * @throws {ReplicaFailure | MayNotAct}
   */
  async setSettings(endpoint: ReplicaEndpoint, settings: Readonly<Record<string, string>>): Promise<void> {
    await this.#change(endpoint, 'PUT', '/v1/settings/managed', { settings });
  }

  close(): void {
    for (const poller of this.#pollers.values()) poller.stop();
    this.#http.close();
  }

  /** Changes the members or the leader. Even a request that fails may outdate the replica's last report. */
  async #changeRoles(
    endpoint: ReplicaEndpoint,
    method: string,
    path: string,
    content: unknown,
  ): Promise<void> {
    try {
      await this.#change(endpoint, method, path, content);
    } finally {
      this.#pollers.get(pollerKey(endpoint))?.noteChange();
    }
  }

  async #change(endpoint: ReplicaEndpoint, method: string, path: string, content: unknown): Promise<unknown> {
    if (!this.#mayAct())
      throw new MayNotAct(`${method} ${path} at ${endpoint.host}: another operator process is active`);
    const { signal, cancel } = this.#changeDeadline(endpoint);
    const { status, body } = await this.#send(endpoint, method, path, content, { signal }).finally(cancel);
    if (status >= 200 && status < 300) return body;
    const { name, detail } = parseProblem(status, body);
    throw new ReplicaFailure(name, `${endpoint.host}: ${detail}`);
  }

  /** The timeout of a change starts again whenever a probe finds the replica busy, up to `busyMs`. */
  #changeDeadline(endpoint: ReplicaEndpoint): { readonly signal: AbortSignal; readonly cancel: () => void } {
    const { statusMs, changeMs, busyMs } = this.#timeouts;
    const expired = new AbortController();
    const sinceMs = performance.now();
    const timeout = setTimeout(() => expired.abort(), changeMs);
    const extendIfBusy = async (): Promise<void> => {
      // Refreshing a timer that has been cleared has no effect.
      if (performance.now() - sinceMs < busyMs && (await this.#isBusy(endpoint))) timeout.refresh();
    };
    const probes = setInterval(() => void extendIfBusy(), statusMs / 2);
    const cancel = (): void => {
      clearTimeout(timeout);
      clearInterval(probes);
    };
    return { signal: expired.signal, cancel };
  }

  async #send(
    endpoint: ReplicaEndpoint,
    method: string,
    path: string,
    content: unknown,
    limit: Limit,
  ): Promise<JsonResponse> {
    // Each shard is reconciled by itself, so one that is down does not hold up the others.
    const json =
      content === undefined
        ? {}
        : { headers: { 'Content-Type': 'application/json', ...ONE_SHARD }, body: JSON.stringify(content) };
    const { status, body } = await this.#request(endpoint, { method, path, ...limit, ...json });
    return { status, body: parseJsonBody(body) };
  }

  async #request(endpoint: ReplicaEndpoint, request: HttpRequest): Promise<HttpResponse> {
    try {
      return await this.#http.send(targetOf(endpoint), request);
    } catch (cause) {
      // The request is invalid and was not sent, for example because the secret does not fit into a header.
      if (cause instanceof TypeError) throw cause;
      const reason = request.signal?.aborted === true ? 'the request timed out' : (cause as Error).message;
      throw new ReplicaFailure('no-answer', `${endpoint.host} is not responding: ${reason}`, { cause });
    }
  }
}

/** A poller keeps the credentials that it was started with, so new ones need another poller. */
function pollerKey({ address, port, host, secret, authority }: ReplicaEndpoint): string {
  return JSON.stringify([address, port, host, secret, authority]);
}

/** The connection goes to the pod's IP address, and the certificate must have the pod's DNS name. */
export function targetOf({ address, port, host, secret, authority }: ReplicaEndpoint): HttpTarget {
  const tls = authority === undefined ? undefined : { ca: trustAnchors(authority) };
  return { host: address, port, serverName: host, tls, secret };
}

/** Returns the error for an earlier release, which would otherwise pass for a missing answer. */
function parseReport(body: unknown): ReplicaReport | EarlierRelease {
  try {
    const { olderGateways = [] } = parseResponse(OLDER_GATEWAYS, body);
    const report = reportOf(parseReplicaStatus(body));
    return olderGateways.length === 0 ? report : { ...report, earlierGateways: olderGateways };
  } catch (error) {
    if (error instanceof EarlierRelease) return error;
    throw error;
  }
}

/** Converts a status to the form that the plan reads. */
function reportOf(status: ReplicaStatus): ReplicaReport {
  const { members, release, ...rest } = status;
  const promotion = status.replication?.promotion;
  return {
    ...rest,
    members: members.map(({ addresses, ...member }) => ({ ...member, host: addresses.host })),
    version: release,
    clusterVersion: status.version,
    ...(promotion && { completeThrough: new Date(promotion.completeThroughMs).toISOString() }),
  };
}
