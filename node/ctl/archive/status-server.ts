/** The archiver's HTTP server: status, metrics, and requests for a backup. It reveals no data. */
import { randomUUID } from 'node:crypto';
import { createServer, type Server } from 'node:http';
import { refusedBrowser } from '../../lib/net/browser-guard.ts';
import type { SecretFile } from '../../src/auth/secret-file.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { guard } from '../../src/servers/http/transport/authorization.ts';
import { refuseWhere } from '../../src/servers/http/transport/refuse-where.ts';
import { busy, sendProblem } from '../../src/servers/http/transport/problem.ts';
import { parseQuery, splitTarget } from '../../src/servers/http/transport/query.ts';
import { sendJson } from '../../src/servers/http/transport/responses.ts';
import { application, onlyMethods } from '../../src/servers/http/transport/routes.ts';
import type { Archiver } from './archiver.ts';
import { INTERIM_REQUEST } from './catalog.ts';
import { metricsOf } from './metrics.ts';

const OPEN = new Set(['/livez', '/metrics', '/v1/status']);
const REQUEST_ID = /^[ -~]{1,128}$/;

/** Creates the server, but does not start listening. */
export function statusServer(archiver: Archiver, host: string, tokens: SecretFile | undefined): Server {
  const terms = { ownHosts: [host], isOpen: tokens === undefined, nameless: OPEN };
  return createServer(
    application((routes) => {
      routes.use(refuseWhere((request) => refusedBrowser(request, terms)));
      routes.use(guard({ secrets: tokens, server: 'admin', open: OPEN, observer: undefined }));
      routes.get('/livez', ({ headers }, response) => {
        // A header selects the readiness probe.
        if (headers['paxoskv-probe'] === 'readiness' && !archiver.hasWorked())
          sendProblem(response, busy('this archiver has no backup and log yet: /v1/status shows why'));
        else sendJson(response, 200, { live: true });
      });
      routes.get('/v1/status', (_request, response) => sendJson(response, 200, archiver.status()));
      routes.get('/metrics', (_request, response, next) => {
        const registry = metricsOf(archiver.status(), archiver.totals);
        registry
          .metrics()
          .then((text) => response.setHeader('Content-Type', registry.contentType).end(text), next);
      });
      routes
        .route('/v1/backups')
        .post((request, response) => {
          const id = parseQuery(splitTarget(request.url).query, ['request']).get('request') ?? randomUUID();
          if (!REQUEST_ID.test(id))
            throw new InvalidInput('request', id, 'must be 1 to 128 printable ASCII characters');
          if (id === INTERIM_REQUEST) throw new InvalidInput('request', id, 'is reserved for the archiver');
          if (archiver.requestBackup(id)) sendJson(response, 202, { request: id, ...archiver.status() });
          else
            sendProblem(
              response,
              busy('too many requests are waiting for the next backup: /v1/status shows why'),
            );
        })
        .all(onlyMethods('POST'));
    }),
  );
}
