/** The client of the replicas' admin ports. It keeps connections open, and gives up a request when a replica does not answer in time. */
import http from 'node:http';
import https from 'node:https';
import { AnswerFields, MalformedAnswer } from '../../../node/src/admin-api/answer-fields.ts';
import { parseArchiveStatus } from '../../../node/src/admin-api/archive-status.ts';
import { parseProblem } from '../../../node/src/admin-api/problem.ts';
import {
  type MemberAddresses,
  parseReplicaStatus,
  type ReplicaStatus,
} from '../../../node/src/admin-api/replica-status.ts';
import type { ArchiverReport, ReplicaReport } from '../plan/observed.ts';

/** A replica answers from memory: one that takes longer does not serve clients, either. */
export const STATUS_TIMEOUT_MS = 2_000;
/** A replica gives up a change after five seconds. */
export const CHANGE_TIMEOUT_MS = 8_000;
/** A status of 64 members and 1,024 removed ids has 40 KiB. */
const ANSWER_BYTES_MAX = 1024 * 1024;
/** A hundred clusters of five, each asked every some seconds. */
const SOCKETS_IDLE_MAX = 1_024;

/** Where a replica is, and what a request to it needs. */
export interface ReplicaEndpoint {
  /** An IP address, since DNS may not know the name of a new pod yet. */
  readonly address: string;
  readonly port: number;
  /** The name on its certificate. */
  readonly host: string;
  /** Undefined when the admin port requires none. */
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

/** The replica refused the request or did not answer. With `no-answer` and `unknown-outcome` the change may have been made. */
export class ReplicaFailure extends Error {
  override readonly name = 'ReplicaFailure';
  readonly code: string;

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

interface Answer {
  readonly status: number;
  readonly body: unknown;
}

export class ReplicaClient {
  readonly #plain = new http.Agent({ keepAlive: true, maxFreeSockets: SOCKETS_IDLE_MAX });
  readonly #secured = new https.Agent({ keepAlive: true, maxFreeSockets: SOCKETS_IDLE_MAX });
  readonly #mayAct: () => boolean;

  /** `mayAct` is called right before each change: a process that was paused must not act on an old decision while another one leads. */
  constructor(mayAct: () => boolean) {
    this.#mayAct = mayAct;
  }

  /** Undefined when the replica does not answer, or with something else than a status. */
  async status(endpoint: ReplicaEndpoint): Promise<ReplicaReport | undefined> {
    return await this.#status(endpoint, (body) => reportOf(parseReplicaStatus(body)));
  }

  /** The same for an archiver. */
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
      const { status, body } = await this.#ask(endpoint, 'GET', '/v1/status', undefined, STATUS_TIMEOUT_MS);
      return status === 200 ? parse(body) : undefined;
    } catch (error) {
      if (error instanceof ReplicaFailure || error instanceof MalformedAnswer) return undefined;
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
   * Replaces all managed users. Returns why some were refused, by their names.
   * @throws {ReplicaFailure | MayNotAct}
   */
  async setUsers(endpoint: ReplicaEndpoint, users: readonly ManagedUser[]): Promise<Map<string, string>> {
    const answer = new AnswerFields(await this.#change(endpoint, 'PUT', '/v1/users', { users }));
    return new Map(answer.objects('refused').map((user) => [user.text('name'), user.text('detail')]));
  }

  close(): void {
    this.#plain.destroy();
    this.#secured.destroy();
  }

  async #change(endpoint: ReplicaEndpoint, method: string, path: string, content: unknown): Promise<unknown> {
    if (!this.#mayAct()) throw new MayNotAct(`${method} ${path} at ${endpoint.host}: another process leads`);
    const { status, body } = await this.#ask(endpoint, method, path, content, CHANGE_TIMEOUT_MS);
    if (status >= 200 && status < 300) return body;
    const { name, detail } = parseProblem(status, body);
    throw new ReplicaFailure(name, `${endpoint.host}: ${detail}`);
  }

  async #ask(
    { address, port, host, secret, authority }: ReplicaEndpoint,
    method: string,
    path: string,
    content: unknown,
    timeoutMs: number,
  ): Promise<Answer> {
    const text = content === undefined ? undefined : JSON.stringify(content);
    const options: https.RequestOptions = {
      host: address,
      port,
      method,
      path,
      signal: AbortSignal.timeout(timeoutMs),
      headers: {
        Host: `${host}:${port}`,
        ...(secret === undefined ? {} : { Authorization: `Bearer ${secret}` }),
        ...(text === undefined
          ? {}
          : { 'Content-Type': 'application/json', 'Content-Length': Buffer.byteLength(text) }),
      },
    };
    return await new Promise<Answer>((resolve, reject) => {
      const fail = (cause: Error): void =>
        reject(new ReplicaFailure('no-answer', `${host} does not answer: ${cause.message}`, { cause }));
      const request =
        authority === undefined
          ? http.request({ ...options, agent: this.#plain })
          : https.request({ ...options, agent: this.#secured, ca: authority, servername: host });
      request.on('error', fail);
      request.on('response', (response) => {
        const chunks: Buffer[] = [];
        let bytes = 0;
        response.on('error', fail);
        response.on('data', (chunk: Buffer) => {
          bytes += chunk.length;
          if (bytes > ANSWER_BYTES_MAX)
            response.destroy(new Error(`its answer has more than ${ANSWER_BYTES_MAX} bytes`));
          else chunks.push(chunk);
        });
        response.on('end', () => resolve({ status: response.statusCode ?? 0, body: jsonOf(chunks) }));
      });
      request.end(text);
    });
  }
}

/** What the plan needs of a status. */
function reportOf(status: ReplicaStatus): ReplicaReport {
  const { members, release, ...rest } = status;
  return {
    ...rest,
    members: members.map(({ addresses, ...member }) => ({ ...member, host: addresses.host })),
    version: release,
  };
}

/** Undefined for what is no JSON: a proxy's page, or nothing. */
function jsonOf(chunks: readonly Buffer[]): unknown {
  try {
    return JSON.parse(Buffer.concat(chunks).toString('utf8'));
  } catch {
    return undefined;
  }
}
