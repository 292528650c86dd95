/** An admin port under test. Requests that concern members or replication throw. */
import type { TestContext } from 'node:test';
import { EMPTY_FIGURES } from '../../../../lib/admin-api/testing/empty-figures.ts';
import { listeningDuring } from '../../http/testing/running-server.ts';
import { DigestHistory } from '../../../kv/state/digest-history.ts';
import type { ReplicaAdmin } from '../../../replica/admin-api.ts';
import type { ReplicaApi, ReplicationApi } from '../../../replica/replica-api.ts';
import { LogFeed } from '../log-feed.ts';
import { AdminServer, type AdminServerOptions } from '../server.ts';
import { consoleParts } from './console-parts.ts';
import { QuietLog } from './quiet-log.ts';

const HOST = '127.0.0.1';

/** Resolves when it listens; it is closed with the test. */
export async function runningAdmin(
  t: TestContext,
  replica: ReplicaApi,
  changes: Partial<AdminServerOptions> = {},
): Promise<{ readonly server: AdminServer; readonly port: number }> {
  const server = new AdminServer({
    replica,
    admin: {} as ReplicaAdmin,
    replication: {} as ReplicationApi,
    metrics: { contentType: 'text/plain', text: () => Promise.resolve('') },
    log: {
      firstSlot: 0,
      whenDurable: setImmediate,
      read: (_from, _through, _bytesMax, done) => done(undefined, []),
    },
    logger: new QuietLog(),
    digests: new DigestHistory(),
    appliedWork: () => 0,
    feed: new LogFeed({ applier: { applied: 0 }, core: { window: new Map() } }),
    retention: { hold: () => undefined },
    backups: { openBackup: () => undefined },
    contentChecks: { request: (begun) => begun(7), status: () => ({ applied: 7, checks: [] }) },
    takeSnapshot: (done) => done(undefined, 7),
    disconnectClients: () => Promise.resolve(0),
    release: '0.1.0',
    capacityOf: () => ({ usage: EMPTY_FIGURES.usage }),
    ownHosts: [HOST],
    listenHost: HOST,
    listenPort: 0,
    secrets: undefined,
    tls: undefined,
    observer: undefined,
    console: consoleParts(replica),
    ...changes,
  });
  const port = await listeningDuring(t, server);
  return { server, port };
}
