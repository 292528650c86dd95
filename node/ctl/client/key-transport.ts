/** Carries requests of the client library over the connections of paxosctl, with its TLS and password. */
import { withFailover } from '../../client/failover.ts';
import type { ApiRequest, ApiResponse, Transport } from '../../client/transport.ts';
import type { HttpRequest, HttpResponse } from '../../lib/admin-api/http-client.ts';
import { clientEndpoints, type ClientEndpoint } from './client-endpoint.ts';
import { type Connections, wasNeverSent } from './connections.ts';
import type { Endpoint } from './endpoint.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { problemOf, Refusal } from './problem.ts';

/** An outdated shard may name the former owner of a key, which then names the present one. */
export const REDIRECTIONS_MAX = 5;
/** DNS may still return the previous address of a restarted replica. This allows for one lost SYN packet. */
const CONNECT_TIMEOUT_MS = 2_000;

/**
 * Sends a request to one HTTP port, and follows its redirection to another shard. Throws `Refusal`, or
 * `CommandFailure` if there is no response.
 */
export async function sendToReplica(
  connections: Connections,
  endpoint: Endpoint,
  request: ApiRequest,
  signal: AbortSignal,
): Promise<ApiResponse> {
  let candidates: readonly Endpoint[] = [endpoint];
  for (let redirections = 0; ; redirections += 1) {
    const { sender, status, headers, body } = await sendToAny(connections, candidates, {
      ...request,
      signal,
    });
    if (status < 300) return { status, body, header: (name) => headers[name]?.toString() };
    const refusal = new Refusal(sender, problemOf(status, body));
    candidates = refusal.movedTo;
    if (candidates.length === 0 || redirections === REDIRECTIONS_MAX) throw refusal;
  }
}

/** Goes on to the next replica only if the request cannot have been executed. */
async function sendToAny(
  connections: Connections,
  endpoints: readonly Endpoint[],
  request: HttpRequest,
): Promise<HttpResponse & { readonly sender: Endpoint }> {
  return await tryEach(
    endpoints,
    async (sender) => {
      const patience = sender === endpoints.at(-1) ? {} : { connectTimeoutMs: CONNECT_TIMEOUT_MS };
      return { ...(await connections.send('client', sender, { ...request, ...patience })), sender };
    },
    (error) => error instanceof CommandFailure && wasNeverSent(error),
  );
}

/** Makes at most one attempt for each target. */
async function tryEach<Target, Result>(
  targets: readonly Target[],
  attempt: (target: Target) => Promise<Result>,
  mayGoOn: (error: unknown) => boolean,
): Promise<Result> {
  let index = 0;
  const onFailure = (error: unknown): number => {
    index += 1;
    if (index === targets.length || !mayGoOn(error)) throw error;
    return 0;
  };
  return await withFailover({ select: () => targets[index] as Target, onFailure }, attempt);
}

/** The transport of commands that make a single request. It reports an outage at once instead of waiting. */
export class FailFastTransport implements Transport {
  readonly #connections: Connections;
  readonly #signal: AbortSignal;

  constructor(connections: Connections, signal: AbortSignal) {
    this.#connections = connections;
    this.#signal = signal;
  }

  /** Tries each replica once, until one of them responds. Throws `CommandFailure`. */
  async read(request: ApiRequest): Promise<ApiResponse> {
    return await tryEach(
      await clientEndpoints(this.#connections),
      (endpoint) => this.#send(endpoint, request),
      (error) => !(error instanceof Refusal),
    );
  }

  /** Makes one attempt, because a write without a session could be applied twice. Throws `CommandFailure`. */
  async write(request: ApiRequest): Promise<ApiResponse> {
    const [endpoint] = await clientEndpoints(this.#connections);
    try {
      return await this.#send(endpoint as ClientEndpoint, request);
    } catch (error) {
      if (!(error instanceof CommandFailure) || error instanceof Refusal || wasNeverSent(error)) throw error;
      throw new CommandFailure(
        EXIT.unknown,
        `${error.message}; the change may have been made`,
        'read the key before you repeat the command',
        { cause: error },
      );
    }
  }

  async #send({ http }: ClientEndpoint, request: ApiRequest): Promise<ApiResponse> {
    return await sendToReplica(this.#connections, http, request, this.#signal);
  }
}
