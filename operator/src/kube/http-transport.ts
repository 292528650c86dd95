/**
 * Requests to the API server over a shared pool of connections.
 *
 * It uses `node:https` instead of undici, since `KubeConfig.applyToHTTPSOptions` returns options for it, and
 * since its agent separates connections by certificate, so that rotated credentials need no new pool. With
 * HTTP/1.1, each watch has its own connection, and a stuck one blocks no other request. The client library
 * itself would open a new connection for each request.
 */
import http, { type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import https, { type RequestOptions } from 'node:https';
import type { ApiServerAccess } from './kubeconfig.ts';
import { apiError, BadAnswer, ConnectionFailed, KubeError, RequestTimedOut } from './errors.ts';
import { LinkedAbortController } from './cancellation.ts';
import { splitLines } from './line-splitter.ts';
import type { RuntimeObserver } from './runtime-event.ts';
import type { ApiRequest, Transport } from './transport.ts';

/** The limit for requests. Further ones wait for a connection. */
const SOCKETS_MAX = 64;
const IDLE_SOCKETS_MAX = 8;
/** Load balancers may drop connections that are idle for a minute. */
const TCP_KEEP_ALIVE_MS = 30_000;
const REQUEST_TIMEOUT_MS = 15_000;
/** Far above a page of 500 usual objects. */
const ANSWER_BYTES_MAX = 256 * 1024 * 1024;

export interface HttpTransportOptions {
  readonly access: ApiServerAccess;
  /** Program and version, for the API server's audit log. */
  readonly userAgent: string;
  readonly observer: RuntimeObserver;
}

export class HttpTransport implements Transport {
  readonly #access: ApiServerAccess;
  readonly #userAgent: string;
  readonly #observer: RuntimeObserver;
  readonly #agent: http.Agent;
  /** Each watched namespace occupies a dozen connections, so these must not count against the limit. */
  readonly #watchAgent: http.Agent;

  constructor({ access, userAgent, observer }: HttpTransportOptions) {
    this.#access = access;
    this.#userAgent = userAgent;
    this.#observer = observer;
    this.#agent = agentFor(access, SOCKETS_MAX);
    this.#watchAgent = agentFor(access, Infinity);
  }

  async request(request: ApiRequest): Promise<unknown> {
    const timed = new Timed(request);
    try {
      const body = await wholeBody(await this.#answered(request, timed, this.#agent));
      try {
        return JSON.parse(body);
      } catch (error) {
        throw new BadAnswer(`${asked(request)}: the response is not JSON`, { cause: error });
      }
    } catch (error) {
      throw timed.translated(error);
    } finally {
      timed.release();
    }
  }

  async watch(request: ApiRequest): Promise<AsyncIterable<string>> {
    const timed = new Timed(request);
    try {
      const answer = await this.#answered(request, timed, this.#watchAgent);
      timed.cancelTimer();
      return linesOf(answer, timed);
    } catch (error) {
      timed.release();
      throw timed.translated(error);
    }
  }

  /** Closes every connection, watches included. */
  close(): void {
    this.#agent.destroy();
    this.#watchAgent.destroy();
  }

  /** Resolves with the headers of a successful answer. */
  async #answered(request: ApiRequest, timed: Timed, agent: http.Agent): Promise<IncomingMessage> {
    const startedMs = performance.now();
    let code = '<error>';
    try {
      const answer = await this.#sent(request, timed, agent);
      const status = answer.statusCode ?? 0;
      code = String(status);
      if (status >= 400) {
        throw apiError(asked(request), status, await wholeBody(answer), answer.headers['retry-after']);
      }
      return answer;
    } finally {
      const durationMs = performance.now() - startedMs;
      const { host } = this.#access.server;
      this.#observer({ kind: 'requestDone', method: request.method, host, code, durationMs });
    }
  }

  async #sent(request: ApiRequest, timed: Timed, agent: http.Agent): Promise<IncomingMessage> {
    const url = addressOf(this.#access.server, request);
    const body = request.body === undefined ? undefined : Buffer.from(JSON.stringify(request.body));
    const options = await this.#options(request, body, timed.signal, agent);
    for (let stale = 0; ; stale += 1) {
      try {
        return await exchange(url, options, body);
      } catch (error) {
        // The server closed an idle connection just as the request was sent, and probably has not read it.
        // Even if it has, every method except POST is safe to repeat. The other idle connections may also be
        // closed.
        if (!(error instanceof StaleConnection) || request.method === 'POST' || stale > IDLE_SOCKETS_MAX) {
          throw error;
        }
      }
    }
  }

  async #options(
    request: ApiRequest,
    body: Buffer | undefined,
    signal: AbortSignal,
    agent: http.Agent,
  ): Promise<RequestOptions> {
    let credentials;
    try {
      credentials = await this.#access.credentials();
    } catch (error) {
      // A missing token file, or a failed credential plugin.
      throw new ConnectionFailed(`${asked(request)}: credentials`, error);
    }
    const { options, proxyAgent } = credentials;
    const headers = {
      ...(options.headers as OutgoingHttpHeaders | undefined),
      accept: 'application/json',
      'user-agent': this.#userAgent,
      ...(body === undefined ? {} : bodyHeaders(request, body)),
    };
    return {
      ...options,
      method: request.method,
      headers,
      agent: proxyAgent ?? agent,
      signal,
      // Closes the connection to a proxy that does not answer.
      timeout: request.timeoutMs ?? REQUEST_TIMEOUT_MS,
    };
  }
}

function agentFor({ server, proxy }: ApiServerAccess, maxSockets: number): http.Agent {
  return new (server.protocol === 'https:' ? https.Agent : http.Agent)({
    keepAlive: true,
    keepAliveMsecs: TCP_KEEP_ALIVE_MS,
    maxSockets,
    maxFreeSockets: IDLE_SOCKETS_MAX,
    scheduling: 'lifo',
    ...(proxy && { proxyEnv: proxyFor(proxy) }),
  });
}

/** Without NO_PROXY: `environmentProxy` has applied it already. */
function proxyFor({ href }: URL): NonNullable<http.AgentOptions['proxyEnv']> {
  return { HTTP_PROXY: href, HTTPS_PROXY: href };
}

/**
 * Sets Content-Length explicitly, because Node.js otherwise sends the body of a DELETE without any framing.
 */
function bodyHeaders({ contentType = 'application/json' }: ApiRequest, body: Buffer): OutgoingHttpHeaders {
  return { 'content-type': contentType, 'content-length': body.length };
}

/** The timeout and the abort signal of a request, and the errors that they cause. */
class Timed extends LinkedAbortController {
  readonly #request: ApiRequest;

  constructor(request: ApiRequest) {
    super(request.signal);
    this.#request = request;
    const timeoutMs = request.timeoutMs ?? REQUEST_TIMEOUT_MS;
    this.abortAfter(timeoutMs, () => new RequestTimedOut(asked(request), timeoutMs));
  }

  translated(error: unknown): unknown {
    if (this.signal.aborted) return this.signal.reason;
    if (error instanceof KubeError) return error;
    return new ConnectionFailed(asked(this.#request), error);
  }
}

/** A reused connection was closed before the answer. */
class StaleConnection extends Error {}

function exchange(url: URL, options: RequestOptions, body: Buffer | undefined): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    const outgoing = (url.protocol === 'https:' ? https : http).request(url, options, resolve);
    // Node.js does not abort a request while it connects through a proxy.
    const { signal } = options;
    signal?.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
    outgoing.on('error', (error: NodeJS.ErrnoException) => {
      const stale = outgoing.reusedSocket && (error.code === 'ECONNRESET' || error.code === 'EPIPE');
      reject(stale ? new StaleConnection(error.message, { cause: error }) : error);
    });
    outgoing.end(body);
  });
}

async function wholeBody(answer: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of answer as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > ANSWER_BYTES_MAX)
      throw new BadAnswer(`the response is larger than ${ANSWER_BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

async function* linesOf(answer: IncomingMessage, timed: Timed): AsyncGenerator<string> {
  try {
    yield* splitLines(answer as AsyncIterable<Buffer>);
  } catch (error) {
    throw timed.translated(error);
  } finally {
    timed.release();
    answer.destroy();
  }
}

function addressOf(server: URL, { path, query }: ApiRequest): URL {
  // The server may have a path, as with Rancher (`https://host/k8s/clusters/c1`).
  const url = new URL(server.pathname.replace(/\/$/, '') + path, server);
  url.search = new URLSearchParams(query).toString();
  return url;
}

function asked({ method, path }: ApiRequest): string {
  return `${method} ${path}`;
}
