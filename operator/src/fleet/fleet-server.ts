/**
 * The console of all clusters, with links to the console of each. It has no login and listens only on the
 * loopback interface: users reach it with `kubectl port-forward`, for which the API server checks their
 * permissions. It requires a loopback name in the Host header, which protects against DNS rebinding.
 *
 *     /                                        the page
 *     /clusters                                what it shows, as JSON
 *     /clusters/<namespace>/<name>/console/…   the console of a cluster: the operator serves its page, and a replica its data
 */
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { PAXOS_CLUSTER } from '../controller/cluster-objects.ts';
import { forward, isData, LIVE } from './console-proxy.ts';
import { type Fleet, fleetOf } from './fleet-view.ts';
import { CONSOLE_FOLDER, FLEET_FOLDER, PAGE_NAME_HEADER, PAGE_HEADERS, readPage } from './page-files.ts';
import { ReplicaEndpoints, type ReplicaEndpointsOptions } from './replica-endpoints.ts';

const HOST = '127.0.0.1';
/** A browser opens up to six. */
const CONNECTIONS_MAX = 64;
const REQUEST_TIMEOUT_MS = 10_000;

const LOOPBACK = /^(?:localhost|127\.0\.0\.1|\[::1\])(?::\d+)?$/;
const CONSOLE = /^\/clusters\/([a-z0-9][a-z0-9-]*)\/([a-z0-9][a-z0-9.-]*)\/console\/(.*)$/;

export interface FleetServerOptions extends ReplicaEndpointsOptions {
  /** 0 selects any free port. */
  readonly port: number;
}

export class FleetServer {
  readonly #options: FleetServerOptions;
  readonly #endpoints: ReplicaEndpoints;
  readonly #page = readPage(FLEET_FOLDER);
  readonly #consolePage = readPage(CONSOLE_FOLDER);
  readonly #server: http.Server;

  constructor(options: FleetServerOptions) {
    this.#options = options;
    this.#endpoints = new ReplicaEndpoints(options);
    this.#server = http.createServer((request, response) => void this.#serve(request, response));
    this.#server.requestTimeout = REQUEST_TIMEOUT_MS;
    this.#server.maxConnections = CONNECTIONS_MAX;
  }

  /** Resolves with the port once the server is listening, and rejects if it cannot listen. */
  async start(): Promise<number> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#server.once('error', reject);
    this.#server.listen(this.#options.port, HOST, resolve);
    await promise;
    return (this.#server.address() as AddressInfo).port;
  }

  async stop(): Promise<void> {
    if (!this.#server.listening) return;
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    this.#server.closeAllConnections();
    await closed;
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const target = request.url ?? '/';
    if (!LOOPBACK.test(request.headers.host ?? '')) {
      return refuse(response, 421, 'use localhost or 127.0.0.1 as the host name');
    }
    if (request.method !== 'GET' && request.method !== 'HEAD')
      return refuse(response, 405, 'method not allowed: use GET');
    if (target === '/clusters') {
      const { cached } = this.#options;
      const fleet: Fleet = {
        clusters: fleetOf(cached.all(PAXOS_CLUSTER)),
        heardMsAgo: Math.round(cached.ageMs(PAXOS_CLUSTER)),
      };
      response.setHeader(PAGE_NAME_HEADER, this.#page.name);
      return send(response, 'application/json', Buffer.from(JSON.stringify(fleet)));
    }
    const [, namespace, name, rest] = CONSOLE.exec(target) ?? [];
    const file =
      rest === undefined ? this.#page.files.get(target.slice(1)) : this.#consolePage.files.get(rest);
    if (file !== undefined) return send(response, file.type, file.bytes);
    if (namespace === undefined || name === undefined || rest === undefined || !isData(rest)) {
      return refuse(response, 404, `not found: ${target}`);
    }
    try {
      const endpoints = await this.#endpoints.find({ namespace, name });
      if (typeof endpoints === 'string') refuse(response, 503, `${namespace}/${name}: ${endpoints}`);
      else {
        // The operator serves the page, whatever release the replica runs.
        if (rest === LIVE) response.setHeader(PAGE_NAME_HEADER, this.#consolePage.name);
        await forward(endpoints, rest, request, response);
      }
    } catch (error) {
      // The Secret could not be read from the API server.
      refuse(response, 503, error instanceof Error ? error.message : String(error));
    }
  }
}

function send(response: ServerResponse, type: string, bytes: Buffer): void {
  response.writeHead(200, { ...PAGE_HEADERS, 'Content-Type': type, 'Content-Length': bytes.length });
  response.end(bytes);
}

function refuse(response: ServerResponse, status: number, detail: string): void {
  response.writeHead(status, { ...PAGE_HEADERS, 'Content-Type': 'application/problem+json' });
  response.end(JSON.stringify({ status, detail }));
}
