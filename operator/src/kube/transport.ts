/**
 * The interface between API requests and the network. {@link HttpTransport} implements it; tests have their
 * own.
 */
export interface ApiRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  /** Sent as JSON. */
  readonly body?: unknown;
  /** `application/json` by default. A PATCH needs the type of its patch. */
  readonly contentType?: string;
  /** For the whole answer, or until a watch is open. */
  readonly timeoutMs?: number;
  /** Aborts the request or the watch. */
  readonly signal?: AbortSignal;
}

export interface Transport {
  /**
   * The parsed answer.
   *
   * @throws {ApiError} if the server answers with an error
   * @throws {RequestTimedOut | ConnectionFailed} without an answer; a write may have taken effect
   */
  request(request: ApiRequest): Promise<unknown>;
  /**
   * Opens a watch, and resolves when the server has accepted it. A silent watch ends only by the caller's
   * signal. Leaving the loop closes the connection.
   */
  watch(request: ApiRequest): Promise<AsyncIterable<string>>;
}
