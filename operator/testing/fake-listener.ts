/** Serves the fake API server on a loopback port, for tests of connection handling. */
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import type { ApiServerAccess } from '../src/kube/kubeconfig.ts';
import type { FakeApiServer } from './fake-api-server.ts';
import type { Outcome } from './request-handler.ts';
import { Refused } from './refused.ts';
import { isWatch, type SeenRequest } from './requests.ts';

const TOKEN = 'fake-token';

export class FakeListener {
  readonly #server: FakeApiServer;
  readonly #http: http.Server;
  readonly #sockets = new Set<Socket>();
  #connections = 0;
  /** The bearer token that clients must send. */
  token = TOKEN;

  private constructor(server: FakeApiServer) {
    this.#server = server;
    this.#http = http.createServer((request, response) => void this.#serve(request, response));
    this.#http.on('connection', (socket) => {
      this.#connections += 1;
      this.#sockets.add(socket);
      socket.on('close', () => this.#sockets.delete(socket));
    });
  }

  static async start(server: FakeApiServer): Promise<FakeListener> {
    const listener = new FakeListener(server);
    await new Promise<void>((resolve) => listener.#http.listen(0, '127.0.0.1', resolve));
    return listener;
  }

  /** The total number of connections accepted. */
  get connections(): number {
    return this.#connections;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#http.address() as AddressInfo).port}`;
  }

  /** Does not use the Kubernetes library, which is slow to load. */
  access(): ApiServerAccess {
    const options = { headers: { Authorization: `Bearer ${TOKEN}` } };
    return {
      server: new URL(this.url),
      proxy: undefined,
      namespace: 'test',
      credentials: () => Promise.resolve({ options, proxyAgent: undefined }),
    };
  }

  /** The content of a kubeconfig file that contains the token. */
  get kubeconfig(): string {
    return this.kubeconfigFor({ token: TOKEN });
  }

  /** The content of a kubeconfig file with these credentials. */
  kubeconfigFor(user: object): string {
    return JSON.stringify({
      apiVersion: 'v1',
      kind: 'Config',
      // The Kubernetes library accepts a URL without TLS only if verification is disabled.
      clusters: [{ name: 'fake', cluster: { server: this.url, 'insecure-skip-tls-verify': true } }],
      users: [{ name: 'fake', user }],
      contexts: [{ name: 'fake', context: { cluster: 'fake', user: 'fake', namespace: 'test' } }],
      'current-context': 'fake',
    });
  }

  /** Closes the connections on which nothing is in flight, as a server does with idle ones. */
  closeIdle(): void {
    this.#http.closeIdleConnections();
  }

  /** Breaks every connection. */
  cutAll(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  async close(): Promise<void> {
    this.#server.close();
    this.cutAll();
    await new Promise<void>((resolve) => this.#http.close(() => resolve()));
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const seen = await seenOf(request);
    if (request.headers.authorization !== `Bearer ${this.token}`) {
      answer(response, new Refused(401, 'Unauthorized', 'Unauthorized').answer);
    } else if (isWatch(seen)) {
      this.#watch(seen, response);
    } else {
      answer(response, this.#server.handle(seen));
    }
  }

  #watch(seen: SeenRequest, response: ServerResponse): void {
    const lines: string[] = [];
    const opened = this.#server.openWatch(seen, {
      line: (line) => (response.headersSent ? response.write(`${line}\n`) : lines.push(line)),
      end: () => response.end(),
      cut: () => response.destroy(),
    });
    if (typeof opened !== 'function') {
      answer(response, opened);
      return;
    }
    response.on('close', opened);
    response.writeHead(200, { 'content-type': 'application/json' });
    response.flushHeaders();
    for (const line of lines) response.write(`${line}\n`);
  }
}

async function seenOf(request: IncomingMessage): Promise<SeenRequest> {
  const url = new URL(request.url ?? '/', 'http://fake');
  const body = await text(request);
  return {
    method: request.method as SeenRequest['method'],
    path: url.pathname,
    query: Object.fromEntries(url.searchParams),
    body: body === '' ? undefined : (JSON.parse(body) as unknown),
    contentType: request.headers['content-type'] ?? 'application/json',
  };
}

function answer(response: ServerResponse, outcome: Outcome): void {
  if (outcome === 'hang') return;
  if (outcome === 'cut') {
    response.destroy();
    return;
  }
  response.writeHead(outcome.status, { 'content-type': 'application/json' });
  response.end(JSON.stringify(outcome.body));
}
