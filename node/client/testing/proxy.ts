/**
 * The web server of a site, for tests. It proxies `/0/`, `/1/` and so on to replicas, and serves the library
 * to browsers at `/client.ts`. It can drop responses.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, request as forward } from 'node:http';
import { stripTypeScriptTypes } from 'node:module';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import type { TestContext } from 'node:test';

export interface RunningProxy {
  readonly origin: string;
  readonly endpoints: readonly string[];
  responsesToLose: number;
  /** Requests for these paths get no response. */
  ignores?: RegExp | undefined;
  lastSession?: string | undefined;
  /** Breaks all connections. */
  cut(): void;
}

export async function runProxy(t: TestContext, ports: readonly number[]): Promise<RunningProxy> {
  const server = createServer((request, response) => {
    const { url = '', method, headers } = request;
    if (proxy.ignores?.test(url) === true) return;
    const port = ports[Number(url[1])];
    if (/^\/[\w-]+\.ts$/.test(url)) {
      const source = readFileSync(new URL(`..${url}`, import.meta.url), 'utf8');
      response.setHeader('Content-Type', 'text/javascript').end(stripTypeScriptTypes(source));
    } else if (port === undefined) response.setHeader('Content-Type', 'text/html').end();
    else {
      proxy.lastSession = headers['idempotency-key']?.toString().split('/')[0];
      const onward = forward({ host: '127.0.0.1', port, path: url.slice(2), method, headers }, (answer) => {
        if (proxy.responsesToLose > 0) {
          proxy.responsesToLose -= 1;
          response.destroy();
        }
        if (response.destroyed) {
          answer.destroy();
          return;
        }
        // If one side of the connection breaks, the other is closed too, so that the client notices.
        pipeline(answer, response.writeHead(answer.statusCode ?? 502, answer.headers), () => undefined);
      });
      request.pipe(
        onward.on('error', () => (response.headersSent ? response.destroy() : response.writeHead(502).end())),
      );
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const proxy: RunningProxy = {
    origin,
    endpoints: ports.map((_, index) => `${origin}/${index}/`),
    responsesToLose: 0,
    cut: () => server.closeAllConnections(),
  };
  return proxy;
}
