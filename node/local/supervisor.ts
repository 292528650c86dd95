/** Starts and stops the replicas of a cluster on this machine, one process each. */
import { mkdirSync } from 'node:fs';
import path from 'node:path';
// This path is also right from `dist/local`.
import { bundledFile } from '../../node/bin/program-file.mjs';
import { credentialArguments, type CredentialFiles } from '../src/process/options/credential-options.ts';
import { sentinelArguments, type SentinelChoice } from '../src/process/options/sentinel-options.ts';
import { InvalidInput } from '../lib/errors.ts';
import type { Addresses } from '../src/paxos/configuration.ts';
import { namePeers, withoutVacated } from '../src/storage/address-files.ts';
import { DIRECTORY_MODE } from '../src/storage/files/disk-files.ts';
import type { MemoryShares } from './memory-shares.ts';
import { addressesOf, LOCAL_HOST } from './options.ts';
import { ReplicaProcess, type ReplicaProcessEvent } from './replica-process.ts';

export interface SupervisorOptions {
  readonly replicas: number;
  readonly directory: string;
  readonly portBase: number;
  /** The port of a gateway that the caller runs in front of the replicas. */
  readonly gatewayPort?: number | undefined;
  readonly verbose: boolean;
  readonly restart: boolean;
  readonly crashRoute: boolean;
  readonly consoleWrites?: boolean;
  readonly access: CredentialFiles;
  /** Undefined for no quota. */
  readonly dataQuota?: string | undefined;
  readonly memoryLimit?: string | undefined;
  readonly memory?: MemoryShares;
  /** See `--drain-time` of the replica. */
  readonly drainTime?: string | undefined;
  readonly loadBalancer?: string | undefined;
  /** Its port is that of the first replica; the others use the ports after it. */
  readonly sentinel?: SentinelChoice | undefined;
  /** The path of the replica program. */
  readonly program: string;
  /** If true, the replicas wait to be added to a cluster instead of bootstrapping one. */
  readonly join?: boolean;
  /** Added to the environment of this process. */
  readonly environment?: Readonly<Record<string, string>> | undefined;
}

/** The path of the bundled replica. In a checkout, it is built first if the sources have changed. */
export const REPLICA_PROGRAM = bundledFile('src/main');

export class Supervisor {
  /** The addresses of each replica, by index. */
  readonly addresses: readonly Addresses[];
  readonly processes: readonly ReplicaProcess[];
  readonly #options: SupervisorOptions;

  constructor(options: SupervisorOptions, observe: (event: ReplicaProcessEvent) => void) {
    this.#options = options;
    this.addresses = Array.from({ length: options.replicas }, (_, index) =>
      addressesOf(options.portBase, index, options.gatewayPort),
    );
    this.processes = this.addresses.map(
      (_, index) =>
        new ReplicaProcess(
          {
            index,
            command: commandOf(options, this.addresses, index),
            restart: options.restart,
            environment: options.environment,
          },
          observe,
        ),
    );
  }

  /** Starts every process; they are not ready yet when this returns. */
  start(): void {
    for (const replica of this.processes) replica.start();
  }

  /** Changes the options of one replica from its next start on, as in a rolling restart. */
  reconfigure(index: number, changes: Partial<Pick<SupervisorOptions, 'access' | 'program' | 'join'>>): void {
    this.processes[index]?.setCommand(commandOf({ ...this.#options, ...changes }, this.addresses, index));
  }

  /** Stops every process permanently. */
  async stop(): Promise<void> {
    await Promise.all(this.processes.map((replica) => replica.stop()));
  }
}

function commandOf(options: SupervisorOptions, all: readonly Addresses[], index: number): string[] {
  const directory = path.resolve(options.directory, `replica-${index}`);
  try {
    mkdirSync(directory, { recursive: true, mode: DIRECTORY_MODE });
    // A replica with --join has no --peers, but a copy must still wait for the others.
    const problem = options.join === true ? namePeers(directory, withoutVacated(directory, all)) : undefined;
    if (problem !== undefined) process.emitWarning(problem);
  } catch (error) {
    const why = (error as NodeJS.ErrnoException).message;
    throw new InvalidInput('--dir', options.directory, `must be a writable directory (${why})`);
  }
  const own = addressesOf(options.portBase, index, options.gatewayPort);
  const values: Readonly<Record<string, string | number>> = {
    dir: directory,
    host: own.host,
    'redis-port': own.redisPort,
    // The configuration would keep this replica's previous port if the gateway now answers there.
    ...(options.gatewayPort === undefined ? {} : { 'announce-redis-port': own.redisPort }),
    'cluster-port': own.clusterPort,
    'peer-port': own.peerPort,
    'http-port': own.httpPort,
    'admin-port': own.adminPort,
    ...(options.join === true ? {} : { peers: all.map(peerOf).join(',') }),
  };
  return [
    // The same value as in the image. Only requests allocate young objects, and V8's default would use 100 MB
    // more.
    '--max-semi-space-size=16',
    options.program,
    ...Object.entries(values).map(([name, value]) => `--${name}=${value}`),
    ...credentialArguments(options.access),
    ...sentinelOptions(options, index),
    '--exit-with-parent',
    ...(options.join === true ? ['--join'] : []),
    ...(options.verbose ? ['--verbose'] : []),
    ...(options.dataQuota === undefined ? [] : [`--data-quota=${options.dataQuota}`]),
    ...(options.memoryLimit === undefined ? [] : [`--memory-limit=${options.memoryLimit}`]),
    ...(options.memory === undefined ? [] : [`--memory-share=${options.memory.replicaBytes}`]),
    ...(options.loadBalancer === undefined ? [] : [`--load-balancer=${options.loadBalancer}`]),
    ...(options.drainTime === undefined ? [] : [`--drain-time=${options.drainTime}`]),
    ...(options.consoleWrites === true ? ['--console-writes'] : []),
    ...(options.crashRoute ? ['--enable-crash-route'] : []),
  ];
}

/** With a gateway, the Sentinels name it as the master. They then need the list of their peers. */
function sentinelOptions({ sentinel, gatewayPort, replicas }: SupervisorOptions, index: number): string[] {
  if (sentinel === undefined) return [];
  const own = sentinelArguments({ ...sentinel, port: sentinel.port + index });
  if (gatewayPort === undefined) return own;
  const others = Array.from(
    { length: replicas },
    (_, each) => `${LOCAL_HOST}:${sentinel.port + each}`,
  ).toSpliced(index, 1);
  return [
    ...own,
    `--sentinel-master-address=${LOCAL_HOST}:${gatewayPort}`,
    ...(others.length === 0 ? [] : [`--sentinel-addresses=${others.join(',')}`]),
  ];
}

function peerOf({ host, peerPort }: Addresses): string {
  return `${host}:${peerPort}`;
}
