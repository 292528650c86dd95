/** Starts and stops the replicator and the server for its probes. */
import { setMaxListeners } from 'node:events';
import { createServer, type Server } from 'node:http';
import { listeningAt } from '../../lib/net/listen.ts';
import { loggingOptions } from '../../lib/logging/logging-options.ts';
import { processLogger } from '../../lib/logging/process-logger.ts';
import type { Invocation } from '../cli/command.ts';
import { Connections } from '../client/connections.ts';
import { ClusterLink } from './cluster-link.ts';
import { peerArchive, peerConnections } from './peer-options.ts';
import { Replicator } from './replicator.ts';

export async function runReplicator({ line, connections, signal: interrupted }: Invocation): Promise<void> {
  const logger = processLogger(
    loggingOptions({ format: line.text('log-format'), level: line.text('log-level') }, process),
  );
  const ended = new AbortController();
  const signal = AbortSignal.any([interrupted, ended.signal]);
  // Each request in flight adds a listener.
  setMaxListeners(0, signal);
  const own = new ClusterLink(connections);
  const peer = new ClusterLink(peerConnections(line), 'primary');
  const warn = (message: string): void => logger.log('warn', 'replicator-credentials', message);
  const renewCredentials = (): void => {
    own.renew(() => new Connections(line, process.env), warn);
    peer.renew(() => peerConnections(line), warn);
  };
  const destination = peerArchive(line, signal);
  const archiver = line.has('archiver')
    ? new ClusterLink(new Connections(line, {}, { endpoints: 'archiver' }))
    : undefined;
  const replicator = new Replicator({ own, peer, destination, archiver, renewCredentials, logger, signal });
  const server = probeServer(replicator);
  const input = line.has('exit-with-parent')
    ? process.stdin.on('close', () => ended.abort()).resume()
    : undefined;
  try {
    if (line.has('status-port')) {
      const host = line.text('listen-host') ?? '';
      await listeningAt(server, { host, port: line.integer('status-port', 1, 65_535) });
    }
    await replicator.run();
  } finally {
    ended.abort();
    input?.destroy();
    server.close().closeAllConnections();
    own.close();
    peer.close();
    archiver?.close();
  }
}

/** Neither probe depends on the other cluster, because a restart would not bring it back. */
function probeServer(replicator: Replicator): Server {
  return createServer(({ url }, response) => {
    response.setHeader('Content-Type', 'text/plain');
    if (url !== '/livez' && url !== '/readyz')
      response.writeHead(404).end('The routes are /livez and /readyz.\n');
    else if (url === '/livez' || replicator.hasReachedCluster) response.end('ok\n');
    else response.writeHead(503).end('The replicator has not reached its own cluster yet.\n');
  });
}
