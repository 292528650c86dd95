/** The operator's requests to the admin ports of replicas and archivers. */
import { ResponseFields, MalformedResponse } from '../../../node/src/admin-api/response-fields.ts';
import { parseArchiveStatus } from '../../../node/src/admin-api/archive-status.ts';
import { BUSY_HEADER } from '../../../node/src/admin-api/busy-header.ts';
import { HttpClient, type HttpTarget } from '../../../node/src/admin-api/http-client.ts';
import { parseProblem } from '../../../node/src/admin-api/problem.ts';
import {
  type MemberAddresses,
  parseReplicaStatus,
  type ReplicaStatus,
} from '../../../node/src/admin-api/replica-status.ts';
import { parseJsonBody } from '../../../node/src/admin-api/response-body.ts';
import type { ArchiverReport, ReplicaReport } from '../plan/observed.ts';

/** A replica responds from memory. If it takes longer than this, it is either busy or down. */
export const STATUS_TIMEOUT_MS = 2_000;
/** After this time without a status, the replica is asked whether it is busy. Both requests end together. */
const ASK_IF_BUSY_MS = STATUS_TIMEOUT_MS / 2;
/** This exceeds the five seconds after which a replica gives up a change. */
export const CHANGE_TIMEOUT_MS = 8_000;
/** A status of 64 members and 1,024 removed ids has 40 KiB. */
const BODY_BYTES_MAX = 1024 * 1024;
/** This is enough for a hundred clusters of five replicas, each polled every few seconds. */
const IDLE_SOCKETS_MAX = 1_024;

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

/** The replica is making progress with a long command, and cannot report its status until that has ended. */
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

  /**
   * `mayAct` is called right before each change, because a process that was paused must not act on an old
   * decision while another one leads.
   */
  constructor(mayAct: () => boolean) {
    this.#mayAct = mayAct;
  }

  /**
   * Returns undefined if the replica does not respond with a valid status.
   * @throws {ReplicaBusy}
   */
  async status(endpoint: ReplicaEndpoint): Promise<ReplicaReport | undefined> {
    let isBusy = Promise.resolve(false);
    const timer = setTimeout(() => {
      isBusy = this.#isBusy(endpoint);
    }, ASK_IF_BUSY_MS);
    const asked = this.#status(endpoint, (body) => reportOf(parseReplicaStatus(body)));
    const report = await asked.finally(() => clearTimeout(timer));
    if (report === undefined && (await isBusy)) throw new ReplicaBusy(`${endpoint.host} is busy`);
    return report;
  }

  /** Releases before 0.3.0 never report that they are busy. */
  async #isBusy(endpoint: ReplicaEndpoint): Promise<boolean> {
    const request = { path: '/livez', timeoutMs: STATUS_TIMEOUT_MS - ASK_IF_BUSY_MS };
    try {
      const { headers } = await this.#probes.send(targetOf({ ...endpoint, secret: undefined }), request);
      return headers[BUSY_HEADER] !== undefined;
    } catch {
      // A replica that does not answer a probe either is down, whatever the error.
      return false;
    }
  }

  /** Returns undefined if the archiver does not respond with a valid status. */
  async archiveStatus(endpoint: ReplicaEndpoint): Promise<ArchiverReport | undefined> {
    const status = await this.#status(endpoint, parseArchiveStatus);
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

  async #status<Status>(
    endpoint: ReplicaEndpoint,
    parse: (body: unknown) => Status,
  ): Promise<Status | undefined> {
    try {
      const { status, body } = await this.#send(endpoint, 'GET', '/v1/status', undefined, STATUS_TIMEOUT_MS);
      return status === 200 ? parse(body) : undefined;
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
  ): Promise<void> {
    await this.#change(endpoint, 'POST', '/v1/bootstrap', { cluster, replica, members });
  }

  /** @throws {ReplicaFailure | MayNotAct} */
  async addLearner(endpoint: ReplicaEndpoint, member: NewMember): Promise<void> {
    await this.#change(endpoint, 'POST', '/v1/members', member);
  }

  /** @throws {ReplicaFailure | MayNotAct} */
  async promote(endpoint: ReplicaEndpoint, id: string): Promise<void> {
    await this.#change(endpoint, 'POST', `/v1/members/${id}/promote`, undefined);
  }

  /** @throws {ReplicaFailure | MayNotAct} */
  async remove(endpoint: ReplicaEndpoint, id: string): Promise<void> {
    await this.#change(endpoint, 'DELETE', `/v1/members/${id}`, undefined);
  }

  /** @throws {ReplicaFailure | MayNotAct} */
  async transfer(endpoint: ReplicaEndpoint, to: string): Promise<void> {
    await this.#change(endpoint, 'POST', '/v1/transfer', { to });
  }

  /**
   * Replaces all managed users. Returns the names of the refused users, with the reason for each.
   * @throws {ReplicaFailure | MayNotAct}
   */
  async setUsers(endpoint: ReplicaEndpoint, users: readonly ManagedUser[]): Promise<Map<string, string>> {
    const answer = new ResponseFields(await this.#change(endpoint, 'PUT', '/v1/users', { users }));
    return new Map(answer.objects('refused').map((user) => [user.text('name'), user.text('detail')]));
  }

  close(): void {
    this.#http.close();
  }

  async #change(endpoint: ReplicaEndpoint, method: string, path: string, content: unknown): Promise<unknown> {
    if (!this.#mayAct()) throw new MayNotAct(`${method} ${path} at ${endpoint.host}: another process leads`);
    const { status, body } = await this.#send(endpoint, method, path, content, CHANGE_TIMEOUT_MS);
    if (status >= 200 && status < 300) return body;
    const { name, detail } = parseProblem(status, body);
    throw new ReplicaFailure(name, `${endpoint.host}: ${detail}`);
  }

  async #send(
    endpoint: ReplicaEndpoint,
    method: string,
    path: string,
    content: unknown,
    timeoutMs: number,
  ): Promise<JsonResponse> {
    const json =
      content === undefined
        ? {}
        : { headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(content) };
    try {
      const { status, body } = await this.#http.send(targetOf(endpoint), {
        method,
        path,
        timeoutMs,
        ...json,
      });
      return { status, body: parseJsonBody(body) };
    } catch (cause) {
      // The request is invalid and was not sent, for example because the secret does not fit into a header.
      if (cause instanceof TypeError) throw cause;
      throw new ReplicaFailure('no-answer', `${endpoint.host} does not answer: ${(cause as Error).message}`, {
        cause,
      });
    }
  }
}

/** The connection goes to the pod's IP address, and the certificate must have the pod's DNS name. */
export function targetOf({ address, port, host, secret, authority }: ReplicaEndpoint): HttpTarget {
  const tls = authority === undefined ? undefined : { ca: authority };
  return { host: address, port, serverName: host, tls, secret };
}

/** Converts a status to the form that the plan reads. */
function reportOf(status: ReplicaStatus): ReplicaReport {
  const { members, release, ...rest } = status;
  return {
    ...rest,
    members: members.map(({ addresses, ...member }) => ({ ...member, host: addresses.host })),
    version: release,
  };
}
