/**
 * A program that answers `/v1/status` for the replicas of many clusters, depending on the Host header: each
 * cluster is healthy, and its first pod leads. An idle operator requests nothing else. `/asked` returns the
 * number of requests.
 */
import { createHash } from 'node:crypto';
import { createServer } from 'node:http';

const ADMIN_PORT = 9379;
/** The same as in a replica. The default of Node.js would close connections just as the next poll arrives. */
const KEEP_ALIVE_TIMEOUT_MS = 65_000;
const REPLICAS = Number(process.env['STAND_IN_REPLICAS'] ?? '3');
/** `demo-1.demo-peers.shop.svc`: cluster, ordinal, and the domain that its pods share. */
const HOST = /^(.+)-(\d+)(\.\1-peers\..+)$/;

const drawn = (text: string, digits: number): string =>
  createHash('sha256').update(text).digest('hex').slice(0, digits);

function statusOf(cluster: string, ordinal: number, domain: string): object {
  const hosts = Array.from({ length: REPLICAS }, (_, index) => `${cluster}-${index}${domain}`);
  const ids = hosts.map((host) => drawn(host, 12));
  const [leader = ''] = ids;
  return {
    release: '0.7.0',
    version: 8,
    supports: 8,
    id: ids[ordinal],
    cluster: drawn(domain, 32),
    role: ordinal === 0 ? 'leader' : 'follower',
    leader,
    ballot: `1.${leader}`,
    promised: `1.${leader}`,
    chosen: 8,
    applied: 8,
    durable: 8,
    revision: 0,
    keys: 0,
    databases: [],
    search: { defaultDialect: 2, count: 0, indexes: [] },
    dataQuotaBytes: 0,
    usage: {
      dataBytes: 0,
      safeQuotaBytes: 0,
      configuredQuotaBytes: 0,
      budgetEnforced: true,
      memoryBytes: 0,
      memoryLimitBytes: 0,
      diskUsedBytes: 0,
      diskTotalBytes: 0,
    },
    slowedGateways: [],
    logReaders: [],
    quarantined: false,
    differences: [],
    digest: { slot: 0, value: '' },
    uptimeMs: 0,
    ready: true,
    unreadyReasons: [],
    members: hosts.map((host, index) => ({
      id: ids[index],
      voter: true,
      connected: true,
      lagSlots: 0,
      roundTripMs: null,
      addresses: { host, peerPort: 0, redisPort: 0, clusterPort: 0, httpPort: 0, adminPort: ADMIN_PORT },
    })),
    removed: [],
    changeUnderWay: false,
  };
}

const counts = { asked: 0 };

createServer({ keepAliveTimeout: KEEP_ALIVE_TIMEOUT_MS }, (request, response) => {
  const [host = ''] = (request.headers.host ?? '').split(':');
  const [, cluster = '', ordinal = '', domain = ''] = HOST.exec(host) ?? [];
  if (request.url === '/livez') response.end('ok\n');
  else if (request.url === '/asked') response.end(String(counts.asked));
  else if (request.url !== '/v1/status' || request.method !== 'GET' || cluster === '') {
    response.writeHead(404).end();
  } else {
    counts.asked += 1;
    response.end(JSON.stringify(statusOf(cluster, Number(ordinal), domain)));
  }
}).listen(ADMIN_PORT);

process.once('SIGTERM', () => process.exit(0));
