/** The admin port of the gateway: probes and metrics. It changes nothing, so it needs no secret. */
import type { Server } from 'node:http';
import type { Endpoint } from '../src/servers/sentinel/named-master.ts';

/** An `import` would also load the HTTP client behind `fetch`, which takes several megabytes. */
const { createServer, get } = process.getBuiltinModule('node:http');

/** This is enough for probes and scrapers, and leaves the file descriptors to applications. */
const CONNECTIONS_MAX = 64;
/** A silent connection gives up its place after this time. */
const IDLE_MS_MAX = 5_000;
/** A successor runs on the same machine, so it answers quickly. */
const PROBE_MS_MAX = 2_000;
/** A lingering gateway is ready too. This header tells it from a successor behind the same address. */
const STOPPING_HEADER = 'paxoskv-stopping';

export interface AdminPages {
  readonly isStopping: boolean;
  /** The list is empty if the gateway is ready. */
  unreadyReasons(): readonly string[];
  metrics(): string;
}

export function createAdminServer(pages: AdminPages): Server {
  const server = createServer(({ method, url = '' }, response) => {
    const [code, text] =
      method === 'GET' || method === 'HEAD'
        ? answer(url.split('?')[0], pages)
        : [405, 'The method must be GET or HEAD.\n'];
    response.writeHead(code, {
      'content-type': 'text/plain; version=0.0.4; charset=utf-8',
      allow: 'GET, HEAD',
      ...(pages.isStopping && { [STOPPING_HEADER]: 'true' }),
    });
    response.end(text);
  });
  server.maxConnections = CONNECTIONS_MAX;
  return server.setTimeout(IDLE_MS_MAX);
}

/** Whether a gateway answers at this admin port, is ready, and has not been asked to stop. */
export function isReadyToTakeOver({ host, port }: Endpoint): Promise<boolean> {
  return new Promise((resolve) => {
    const request = { host, port, path: '/readyz', agent: false, signal: AbortSignal.timeout(PROBE_MS_MAX) };
    get(request, (response) => {
      resolve(response.statusCode === 200 && !(STOPPING_HEADER in response.headers));
      response.destroy();
    }).on('error', () => resolve(false));
  });
}

function answer(route: string | undefined, pages: AdminPages): [code: number, text: string] {
  if (route === '/livez') return [200, 'ok\n'];
  if (route === '/metrics') return [200, pages.metrics()];
  if (route !== '/readyz') return [404, 'The path must be /livez, /readyz or /metrics.\n'];
  const reasons = pages.unreadyReasons();
  return reasons.length === 0 ? [200, 'ok\n'] : [503, `${reasons.join('\n')}\n`];
}
