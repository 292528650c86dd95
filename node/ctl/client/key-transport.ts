/** Carries requests of the client library over the connections of paxosctl, with its TLS and password. */
import { withFailover } from '../../client/failover.ts';
import type { ApiRequest, ApiResponse, Transport } from '../../client/transport.ts';
import { clientEndpoints, type ClientEndpoint } from './client-endpoint.ts';
import { type Connections, isConnectionRefused } from './connections.ts';
import type { Endpoint } from './endpoint.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { problemOf, Refusal } from './problem.ts';

/** An outdated shard may name the former owner of a key, which then names the present one. */
export const REDIRECTIONS_MAX = 5;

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
  let current = endpoint;
  for (let redirections = 0; ; redirections += 1) {
    const { status, headers, body } = await connections.send('client', current, { ...request, signal });
    if (status < 300) return { status, body, header: (name) => headers[name]?.toString() };
    const refusal = new Refusal(current, problemOf(status, body));
    const [next] = refusal.movedTo;
    if (next === undefined || redirections === REDIRECTIONS_MAX) throw refusal;
    current = next;
  }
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
    const endpoints = await clientEndpoints(this.#connections);
    let index = 0;
    const onFailure = (error: unknown): number => {
      index += 1;
      if (error instanceof Refusal || index === endpoints.length) throw error;
      return 0;
    };
    const select = (): ClientEndpoint => endpoints[index] as ClientEndpoint;
    return await withFailover({ select, onFailure }, (endpoint) => this.#send(endpoint, request));
  }

  /** Makes one attempt, because a write without a session could be applied twice. Throws `CommandFailure`. */
  async write(request: ApiRequest): Promise<ApiResponse> {
    const [endpoint] = await clientEndpoints(this.#connections);
    try {
      return await this.#send(endpoint as ClientEndpoint, request);
    } catch (error) {
      if (!(error instanceof CommandFailure) || error instanceof Refusal || isConnectionRefused(error))
        throw error;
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
