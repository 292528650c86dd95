/**
 * Serves the directory of a stopped replica to another pod. `GET /v1/directory` lists its files, and
 * `GET /v1/directory/NAME` returns one of them. It uses the admin port with its secret and certificate,
 * because the pods of a cluster are allowed to reach each other there.
 */
import { timingSafeEqual } from 'node:crypto';
import { createReadStream, createWriteStream, mkdirSync, readdirSync, statSync } from 'node:fs';
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import https from 'node:https';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { Connections } from '../client/connections.ts';
import type { Endpoint } from '../client/endpoint.ts';
import { unreachable } from '../../lib/cli/failure.ts';
import { refusedBrowser } from '../../lib/net/browser-guard.ts';
import { listeningAt } from '../../lib/net/listen.ts';

const PATH = '/v1/directory';
/** Matches the names of log and snapshot files. No such name can lead out of the directory. */
const FILE_NAME = /^[a-z0-9][a-z0-9.-]*$/;

export class DirectoryServer {
  readonly #directory: string;
  readonly #secret: string | undefined;
  readonly #server: http.Server;
  #host = '';

  constructor(directory: string, connections: Connections) {
    const { tls } = connections;
    this.#directory = directory;
    this.#secret = connections.secretFor('admin');
    const serve = (request: IncomingMessage, response: ServerResponse): void =>
      this.#serve(request, response);
    this.#server = tls.cert === undefined ? http.createServer(serve) : https.createServer(tls, serve);
  }

  async listen(host: string, port: number): Promise<void> {
    this.#host = host;
    await listeningAt(this.#server, { host, port });
  }

  async close(): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #serve(request: IncomingMessage, response: ServerResponse): void {
    const terms = { ownHosts: [this.#host], isOpen: this.#secret === undefined };
    if (refusedBrowser(request, terms) !== undefined) return end(response, 403);
    if (!this.#isAllowed(request.headers.authorization)) return end(response, 401);
    const url = request.url ?? '';
    if (url === PATH) {
      const names = readdirSync(this.#directory).filter((name) => isFile(this.#directory, name));
      response.writeHead(200, { 'Content-Type': 'application/json' });
      response.end(JSON.stringify(names));
      return;
    }
    const name = url.startsWith(`${PATH}/`) ? url.slice(PATH.length + 1) : '';
    if (!FILE_NAME.test(name) || !isFile(this.#directory, name)) return end(response, 404);
    const file = path.join(this.#directory, name);
    response.writeHead(200, { 'Content-Length': statSync(file).size });
    // The client detects an incomplete file by its length.
    pipeline(createReadStream(file), response).catch(() => response.destroy());
  }

  #isAllowed(authorization: string | undefined): boolean {
    if (this.#secret === undefined) return true;
    const [given, wanted] = [authorization ?? '', `Bearer ${this.#secret}`].map((text) =>
      Buffer.from(text, 'latin1'),
    );
    return (
      given !== undefined &&
      wanted !== undefined &&
      given.length === wanted.length &&
      timingSafeEqual(given, wanted)
    );
  }
}

/**
 * Copies a directory from a `DirectoryServer`. Throws `CommandFailure` if the server does not respond or the
 * transfer breaks off.
 */
export async function copyDirectory(
  connections: Connections,
  endpoint: Endpoint,
  into: string,
): Promise<void> {
  const { status, body } = await connections.send('admin', endpoint, { path: PATH });
  if (status !== 200)
    throw unreachable(endpoint, `status ${status}`, 'its pod is not waiting for the recovery yet');
  mkdirSync(into, { recursive: true });
  for (const name of JSON.parse(body.toString('utf8')) as string[]) {
    if (!FILE_NAME.test(name)) continue;
    const message = await connections.open('admin', endpoint, { path: `${PATH}/${name}` });
    if (message.statusCode !== 200)
      throw unreachable(endpoint, `status ${message.statusCode}`, 'repeat the command');
    try {
      await pipeline(message, createWriteStream(path.join(into, name)));
    } catch (error) {
      throw unreachable(
        endpoint,
        `the connection broke while reading ${name}: ${error instanceof Error ? error.message : String(error)}`,
        'repeat the command',
      );
    }
    if (String(statSync(path.join(into, name)).size) !== message.headers['content-length']) {
      throw unreachable(endpoint, `the connection broke while reading ${name}`, 'repeat the command');
    }
  }
}

function isFile(directory: string, name: string): boolean {
  return (
    FILE_NAME.test(name) && statSync(path.join(directory, name), { throwIfNoEntry: false })?.isFile() === true
  );
}

function end(response: ServerResponse, status: number): void {
  response.writeHead(status);
  response.end();
}
