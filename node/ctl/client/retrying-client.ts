/**
 * The transport of commands that make many requests. It retries through an election or a restart, without a
 * session, so it suits only requests that may be executed twice.
 */
import { type FailoverPolicy, withFailover } from '../../client/failover.ts';
import type { ApiRequest, ApiResponse, Transport } from '../../client/transport.ts';
import { type ClientEndpoint, clientEndpoints } from './client-endpoint.ts';
import type { Connections } from './connections.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, throwIfInterrupted } from '../../lib/cli/failure.ts';
import { sendToReplica } from './key-transport.ts';
import { Refusal } from './problem.ts';

/** This is longer than an election or the restart of a cluster. */
const RETRY_TIMEOUT_MS = 30_000;
const RETRY_DELAY_MS = 200;

/**
 * An attempt requests a retry by returning its failure. A thrown failure is retried only if its exit code is
 * `unreachable`.
 */
type Attempt<Result> = (endpoint: ClientEndpoint) => Promise<Result | CommandFailure>;

export class RetryingClient implements Transport {
  readonly #connections: Connections;
  readonly #signal: AbortSignal;
  /** The replicas are discovered again after each failure. */
  #endpoints: Promise<readonly ClientEndpoint[]> | undefined;
  #failovers = 0;

  constructor(connections: Connections, signal: AbortSignal) {
    this.#connections = connections;
    this.#signal = signal;
  }

  /** Throws `Refusal`, or `CommandFailure` if the cluster stays unavailable or the user interrupts. */
  async read(request: ApiRequest): Promise<ApiResponse> {
    return await withFailover(
      this.#policy((failure) => failure instanceof Refusal && failure.isTransient),
      ({ http }) => sendToReplica(this.#connections, http, request, this.#signal),
    );
  }

  async write(request: ApiRequest): Promise<ApiResponse> {
    return await this.read(request);
  }

  /** Retries an operation on any port of the replicas, such as the Redis port. */
  async repeat<Result>(attempt: Attempt<Result>): Promise<Result> {
    let returned: CommandFailure | undefined;
    return await withFailover(
      this.#policy((failure) => failure === returned),
      async (endpoint) => {
        const result = await attempt(endpoint);
        if (!(result instanceof CommandFailure)) return result;
        returned = result;
        throw result;
      },
    );
  }

  #policy(isTransient: (failure: CommandFailure) => boolean): FailoverPolicy<ClientEndpoint> {
    const deadlineMs = performance.now() + RETRY_TIMEOUT_MS;
    let discovery: Promise<readonly ClientEndpoint[]> | undefined;
    return {
      signal: this.#signal,
      select: async () => {
        discovery = this.#endpoints ??= clientEndpoints(this.#connections);
        const endpoints = await discovery;
        return endpoints[this.#failovers % endpoints.length] as ClientEndpoint;
      },
      onFailure: (error) => {
        if (!(error instanceof CommandFailure)) throw error;
        if (error.exitCode !== EXIT.unreachable && !isTransient(error)) throw error;
        throwIfInterrupted(this.#signal);
        if (performance.now() > deadlineMs) throw error;
        // Concurrent requests fail together, and only the first of them moves on to the next replica.
        if (this.#endpoints === discovery) {
          this.#endpoints = undefined;
          this.#failovers += 1;
        }
        return RETRY_DELAY_MS;
      },
    };
  }
}
