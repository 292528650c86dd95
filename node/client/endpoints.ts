/**
 * The HTTP ports of a cluster, reached with `fetch`. Requests stay with one endpoint until it fails, and then
 * move on to the next.
 */
import { toBase64, toLatin1 } from './entry.ts';
import { checkDuration, type Outcome, PaxosKVError } from './error.ts';
import { type FailoverPolicy, withFailover } from './failover.ts';
import { Moved, type MovedJson, RangeRequired, Routes } from './routes.ts';
import { transferMs } from './transfer-time.ts';
import { type ApiRequest, type ApiResponse, parseJson } from './transport.ts';

export interface ClientOptions {
  /** URLs such as `http://10.0.0.1:8379`. They may have a path, for replicas behind a proxy. */
  readonly endpoints: readonly string[];
  /** The database of all keys, watches and locks of this client. The default is 0. */
  readonly db?: number;
  readonly user?: string;
  readonly password?: string;
  /** How long a request is retried while the cluster is unavailable. The default is 30 s. */
  readonly timeoutMs?: number;
}

/** The response to `GET /v1/replica`. */
export interface ReplicaStatus {
  readonly id: string;
  readonly release: string;
  readonly role: string;
  /** The ID of the leader, if this replica knows one. */
  readonly leader: string | null;
  readonly ready: boolean;
  readonly revision: number;
  /** Only a `primary` cluster accepts writes. */
  readonly clusterRole?: 'primary' | 'giving' | 'standby' | 'fenced';
}

interface ProblemJson extends MovedJson {
  readonly type: string;
  readonly detail: string;
  readonly outcome?: Outcome;
  readonly ranges?: readonly string[];
}

const PROBLEM_TYPE = 'application/problem+json';
const TIMEOUT_MS = 30_000;
/** A replica responds within 1.8 s, even without a quorum. Large values get more: see `transferMs`. */
const ATTEMPT_TIMEOUT_MS = 5_000;
/** This is a fraction of the time that an election takes. */
const RETRY_DELAY_MS = 100;
/** Timers can fire this much too early. An attempt that has used the whole timeout must still be the last. */
const TIMER_ERROR_MS = 5;

export class Endpoints {
  readonly urls: readonly string[];
  readonly timeoutMs: number;
  readonly routes: Routes;
  readonly #headers: Record<string, string> = {};

  constructor({ endpoints, user, password, timeoutMs = TIMEOUT_MS }: ClientOptions) {
    // `fetch` would reject both of these with an error that reveals the password.
    if (/\/\/[^/]*@/.test(String(endpoints)))
      throw new TypeError('endpoints must not contain a user or password: give these as options');
    if (user === undefined && /[\r\n]./.test(password ?? ''))
      throw new TypeError('password must be one line: take the first line of a password file');
    const isValid =
      Array.isArray(endpoints) &&
      endpoints.length > 0 &&
      endpoints.every((url: string) => /^https?:\/\//.test(url) && URL.canParse(url));
    if (!isValid)
      throw new TypeError(
        `endpoints must be a list of URLs such as http://127.0.0.1:8379: it is ${JSON.stringify(endpoints)}`,
      );
    this.urls = [...new Set(endpoints.map((url: string) => url.replace(/\/$/, '')))];
    this.routes = new Routes(this.urls);
    this.timeoutMs = checkDuration('timeoutMs', timeoutMs, 1);
    if (user !== undefined) this.#headers['Authorization'] = `Basic ${toBase64(`${user}:${password ?? ''}`)}`;
    else if (password !== undefined) this.#headers['Authorization'] = `Bearer ${toLatin1(password)}`;
  }

  /** A policy that takes a hash slot's endpoints in turn and follows redirections, until `check` throws. */
  roundRobin(
    slot: number | undefined,
    check: (failure: PaxosKVError, url: string) => void,
    signal?: AbortSignal,
  ): FailoverPolicy<string> {
    let route = this.routes.of(slot);
    let url = route.current;
    let wasMoved = false;
    return {
      signal,
      select: () => url,
      onFailure: (error) => {
        check(asFailure(url, error), url);
        if (error instanceof Moved) route = this.routes.learn(url, error.to);
        // Shards that disagree for a moment must not cause a busy loop.
        const isImmediate = error instanceof Moved && !wasMoved;
        wasMoved = error instanceof Moved;
        url = wasMoved ? route.current : route.advancePast(url);
        return isImmediate ? 0 : RETRY_DELAY_MS * (0.5 + Math.random());
      },
    };
  }

  /**
   * Retries a read, or a write with an `Idempotency-Key`, until the cluster responds or the deadline passes.
   * The outcome of its error covers all attempts.
   */
  async send(request: ApiRequest, deadlineMs = performance.now() + this.timeoutMs): Promise<ApiResponse> {
    const isWrite = request.headers?.['Idempotency-Key'] !== undefined;
    let outcome: Outcome = 'not-done';
    const policy = this.roundRobin(request.slot, (failure, url) => {
      if (failure.outcome === 'done' || failure instanceof RangeRequired) throw failure;
      if (failure.code === 'unavailable') {
        if (isWrite && failure.outcome === 'unknown') outcome = 'unknown';
        if (performance.now() + TIMER_ERROR_MS < deadlineMs) return;
        // The next request must not start at this endpoint either.
        this.routes.of(request.slot).advancePast(url);
      }
      throw new PaxosKVError(failure.code, failure.message, outcome);
    });
    return await withFailover(policy, (url) => this.#fetchWhole(url, request));
  }

  /** Makes one attempt at one endpoint, and returns its failure instead of throwing it. */
  async attempt(url: string, request: ApiRequest): Promise<ApiResponse | PaxosKVError> {
    return await this.#fetchWhole(url, request).catch((error: unknown) => asFailure(url, error));
  }

  async status(url: string): Promise<ReplicaStatus | PaxosKVError> {
    const response = await this.attempt(url, { path: '/v1/replica' });
    return response instanceof PaxosKVError ? response : (parseJson(response) as ReplicaStatus);
  }

  /** Resolves with the body of a successful GET request. Only the headers have a time limit. */
  async stream(url: string, path: string, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> {
    const connection = new AbortController();
    signal.addEventListener('abort', () => connection.abort());
    const timer = setTimeout(() => connection.abort(), ATTEMPT_TIMEOUT_MS);
    try {
      return chunksOf(await this.#fetch(url, { path }, connection.signal));
    } finally {
      clearTimeout(timer);
    }
  }

  async #fetchWhole(
    url: string,
    { attemptTimeoutMs = ATTEMPT_TIMEOUT_MS, ...request }: ApiRequest,
  ): Promise<ApiResponse> {
    const limitMs = Math.min(ATTEMPT_TIMEOUT_MS, this.timeoutMs, attemptTimeoutMs);
    const attempt = new AbortController();
    const abortAfter = (furtherMs: number): ReturnType<typeof setTimeout> =>
      setTimeout(
        () => attempt.abort(new DOMException('the request timed out', 'TimeoutError')),
        limitMs + furtherMs,
      );
    let timer = abortAfter(transferMs(request.body?.length ?? 0));
    try {
      const response = await this.#fetch(url, request, attempt.signal);
      const furtherMs = transferMs(Number(response.headers.get('Content-Length')));
      if (furtherMs > 0) {
        clearTimeout(timer);
        timer = abortAfter(furtherMs);
      }
      return {
        status: response.status,
        header: (name) => response.headers.get(name) ?? undefined,
        body: new Uint8Array(await response.arrayBuffer()),
      };
    } finally {
      clearTimeout(timer);
    }
  }

  /** Resolves when the headers of a successful response have arrived. */
  async #fetch(url: string, { path, headers, ...rest }: ApiRequest, signal: AbortSignal): Promise<Response> {
    const options = { ...rest, headers: { ...this.#headers, ...headers }, signal };
    // `fetch` would follow a shard's redirection without the credentials, so it follows only a proxy's.
    let response = await fetch(url + path, { ...options, redirect: 'manual' });
    if (isProxyRedirection(response)) {
      await response.body?.cancel();
      response = await fetch(url + path, options);
    }
    // A web server may return its index page for every unknown path.
    if (response.ok && response.headers.get('Content-Type')?.startsWith('text/html') !== true)
      return response;
    const { status } = response;
    const text = await response.text();
    if (response.headers.get('Content-Type') !== PROBLEM_TYPE) {
      const message = `${url} returned status ${status} with a response that is not from a PaxosKV replica: ${text.slice(0, 100)}`;
      throw new PaxosKVError(status >= 500 ? 'unavailable' : 'bad-response', message, 'unknown');
    }
    const { type, detail, outcome, ranges, ...moved } = JSON.parse(text) as ProblemJson;
    if (status === 307) throw new Moved(`${url}: ${detail}`, moved);
    if (ranges !== undefined) throw new RangeRequired(`${url}: ${detail}`, ranges);
    const code = status === 503 || status === 504 ? 'unavailable' : type.slice(type.lastIndexOf('/') + 1);
    throw new PaxosKVError(code, `${url}: ${detail}`, outcome);
  }
}

/** A browser hides the status and the headers of a redirection. */
function isProxyRedirection({ type, status, headers }: Response): boolean {
  return (
    type === 'opaqueredirect' ||
    (status >= 300 && status < 400 && headers.get('Content-Type') !== PROBLEM_TYPE)
  );
}

/** In some browsers, a `ReadableStream` is not iterable. */
async function* chunksOf({ body }: Response): AsyncGenerator<Uint8Array> {
  if (body === null) return;
  const reader = body.getReader();
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) yield chunk.value;
}

/** Converts an error of `fetch`, or of reading its response. */
function asFailure(url: string, error: unknown): PaxosKVError {
  if (error instanceof PaxosKVError) return error;
  // Node.js gives the reason as the cause. Browsers give none.
  const { cause } = error as { cause?: Error & { code?: string } };
  const outcome = cause?.code === 'ECONNREFUSED' ? 'not-done' : 'unknown';
  return new PaxosKVError('unavailable', `${url} does not respond: ${String(cause ?? error)}`, outcome);
}
