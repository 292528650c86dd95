/** The gateway that `npm start` runs in front of its cluster. */
import { bundledFile } from '../../node/bin/program-file.mjs';
import { acceptsConnections } from '../lib/net/port-trial.ts';
import type { Addresses } from '../src/paxos/configuration.ts';
import { peerEndpointsFile } from './cluster-directory.ts';
import { type ClusterStatus, leaderOf } from './cluster-watch.ts';
import { describeEvent } from './messages.ts';
import { LOCAL_HOST, type LocalOptions, shardAddresses } from './options.ts';
import { givenArguments } from './paxosctl-arguments.ts';
import { ReplicaProcess } from './replica-process.ts';

/** Replicas usually have a leader by then. Without one, the gateway may still reach the other cluster. */
const START_DELAY_MS_MAX = 5_000;

export class LocalGateway {
  readonly #port: number;
  readonly #process: ReplicaProcess;
  readonly #startAtMs = performance.now() + START_DELAY_MS_MAX;
  #isStarted = false;

  /** The gateway is restarted when it exits, and `onGivenUp` is called if that cannot help. */
  constructor(port: number, options: LocalOptions, print: (line: string) => void, onGivenUp: () => void) {
    this.#port = port;
    const command = gatewayCommand(port, shardAddresses(options, 0), options);
    this.#process = new ReplicaProcess({ index: 0, command, restart: true }, (event) => {
      const line = describeEvent(event, 'gateway');
      if (line !== undefined) print(line);
      if (event.kind === 'givenUp') onGivenUp();
    });
  }

  /** Starts the gateway once there is a leader. Before that, it would warn about every starting replica. */
  observe(status: ClusterStatus): void {
    if (this.#isStarted || (leaderOf(status) === undefined && performance.now() < this.#startAtMs)) return;
    this.#isStarted = true;
    this.#process.start();
  }

  /** That is enough for applications, because the gateway holds their requests until it has a replica. */
  isListening(): Promise<boolean> {
    return new Promise((resolve) => {
      acceptsConnections(LOCAL_HOST, this.#port, resolve);
    });
  }

  async stop(): Promise<void> {
    await this.#process.stop();
  }
}

/** Returns the arguments of Node.js. The gateway uses the certificate of the replicas on both sides. */
export function gatewayCommand(
  port: number,
  replicas: readonly Addresses[],
  {
    access: { tls },
    directory,
    memory,
    peerAccess = {},
  }: Pick<LocalOptions, 'access' | 'directory' | 'memory' | 'peerAccess'>,
): string[] {
  const values = {
    endpoints: replicas.map(({ host, redisPort }) => `${host}:${redisPort}`).join(','),
    port,
    'admin-port': 0,
    'memory-limit': memory?.gatewayBytes,
    'tls-cert-file': tls?.certificate,
    'tls-key-file': tls?.key,
    'tls-client-ca-file': tls?.clientAuthority,
    'cluster-ca-file': tls?.authority,
    'cluster-cert-file': tls?.certificate,
    'cluster-key-file': tls?.key,
    'standby-endpoints-file': peerEndpointsFile(directory),
    'standby-ca-file': peerAccess['primary-ca-file'],
    'standby-server-name': peerAccess['primary-server-name'],
    'standby-cert-file': peerAccess['primary-cert-file'],
    'standby-key-file': peerAccess['primary-key-file'],
  };
  return [
    bundledFile('gateway/main'),
    ...givenArguments(values),
    ...(tls?.allowsPlaintext === true ? ['--tls-allow-plaintext', '--cluster-allow-plaintext'] : []),
    '--exit-with-parent',
  ];
}
