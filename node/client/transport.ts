/**
 * The requests and responses of the HTTP API, whether `fetch` or the HTTP client of paxosctl carries them.
 */

export interface ApiRequest {
  /** The default is `GET`. */
  readonly method?: string;
  /** Includes the query. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array<ArrayBuffer> | string;
  /** The hash slot whose shard serves the request, if the cluster is sharded. It saves a redirection. */
  readonly slot?: number | undefined;
  /** Shortens the timeout of each attempt, so that the next endpoint is tried sooner. */
  readonly attemptTimeoutMs?: number | undefined;
}

export interface ApiResponse {
  readonly status: number;
  /** `name` is in lower case. */
  header(name: string): string | undefined;
  readonly body: Uint8Array;
}

/**
 * Delivers a request to any replica of a cluster. A transport selects the replica, authenticates and retries.
 * It returns only successful responses, and throws its own kind of error for all others.
 */
export interface Transport {
  /** Sends a request that changes nothing. */
  read(request: ApiRequest): Promise<ApiResponse>;
  write(request: ApiRequest): Promise<ApiResponse>;
}

const DECODER = new TextDecoder();

export function parseJson({ body }: ApiResponse): unknown {
  return JSON.parse(DECODER.decode(body));
}
