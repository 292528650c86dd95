/** Replicas, started as the image starts them, each in a memory cgroup of its own. */
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freePortBase } from '../../../node/local/free-ports.ts';
import { addressesOf } from '../../../node/local/options.ts';
import { directoryArguments } from '../../../node/local/paxosctl-arguments.ts';
import { REPLICA_PROGRAM } from '../../../node/local/supervisor.ts';
import type { Addresses } from '../../../node/src/paxos/configuration.ts';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { replicaArguments, WatchedReplica } from '../../testing/watched-replica.ts';
import { MemoryCgroup } from './cgroup.ts';
import { Volume } from './volume.ts';

const ROOT = path.join(import.meta.dirname, '../../..');
const LAUNCHER = path.join(import.meta.dirname, 'plain-launcher.ts');
const REPLICAS = 3;
const SAMPLE_MS = 20;

/** Lays the bundled servers out as in the image. */
export function buildProgram(): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-program-'));
  cpSync(path.join(REPLICA_PROGRAM, '../..'), path.join(directory, 'dist'), { recursive: true });
  for (const file of ['node/bin', 'package.json'])
    cpSync(path.join(ROOT, file), path.join(directory, file), { recursive: true });
  symlinkSync(path.join(ROOT, 'node_modules'), path.join(directory, 'node_modules'));
  return directory;
}

export interface LimitedReplica {
  readonly addresses: Addresses;
  readonly group: MemoryCgroup;
  readonly child: WatchedReplica;
  readonly command: readonly string[];
  peakBytes: number;
}

export interface Choices {
  readonly reservedBytes?: number | undefined;
  /** By default, the data must fit in memory. */
  readonly volumeBytes?: number;
  /** Gives each replica a file system of that size, instead of only stating it. */
  readonly hasVolumes?: boolean;
  readonly replicas?: number;
  /** Fills the data directories before the replicas start. It gets their options for `paxosctl seed`. */
  readonly seed?: (directoryOptions: string[], addresses: readonly Addresses[]) => Promise<unknown>;
}

export class LimitedCluster {
  readonly replicas: LimitedReplica[] = [];
  readonly volumes: Volume[] = [];
  readonly #directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-memory-'));
  readonly #sampler = setInterval(() => {
    for (const replica of this.replicas)
      replica.peakBytes = Math.max(replica.peakBytes, replica.group.anonymousBytes);
  }, SAMPLE_MS);

  /** The caller must call `end`, also if this throws. */
  async start(
    program: string,
    limitBytes: number,
    { reservedBytes, volumeBytes = 0, hasVolumes = false, replicas = REPLICAS, seed }: Choices = {},
  ): Promise<void> {
    const portBase = await freePortBase(replicas);
    const all = Array.from({ length: replicas }, (_, index) => addressesOf(portBase, index));
    await seed?.(directoryArguments(this.#directory, portBase, replicas), all);
    for (const [index, addresses] of all.entries()) {
      if (hasVolumes)
        this.volumes.push(new Volume(path.join(this.#directory, `volume-${index}`), volumeBytes));
      const group = new MemoryCgroup(`paxoskv-${process.pid}-${addresses.redisPort}`, limitBytes);
      if (reservedBytes !== undefined) group.reserve(reservedBytes);
      const command = group.enclose([
        process.execPath,
        path.join(program, 'node/bin/container.mjs'),
        ...replicaArguments(this.#directoryOf(index), addresses),
        `--peers=${all.map(({ host, peerPort }) => `${host}:${peerPort}`).join(',')}`,
        '--log-format=json',
        ...(hasVolumes ? [] : [`--volume-size=${volumeBytes}`]),
      ]);
      const child = new WatchedReplica();
      child.start([LAUNCHER, ...command]);
      this.replicas.push({ addresses, group, child, command: [LAUNCHER, ...command], peakBytes: 0 });
    }
  }

  /** The replica must have ended. */
  restart(index: number): void {
    const replica = this.replicas[index];
    replica?.child.start(replica.command);
  }

  /** Kills a replica, and starts a new one with an empty directory at its address. */
  async replaceDisk(index: number): Promise<void> {
    await this.replicas[index]?.child.kill();
    await rm(this.#directoryOf(index), { recursive: true });
    this.restart(index);
  }

  /** Throws if a replica has exited. */
  assertAlive(): void {
    for (const [index, { child, group }] of this.replicas.entries()) {
      if (child.end === undefined) continue;
      const how = group.kills > 0 ? 'was OOM-killed' : `ended with ${child.end}`;
      throw new Error(`replica ${index} ${how}. Its last lines:\n${child.lines.slice(-6).join('\n')}`);
    }
  }

  async end(): Promise<void> {
    clearInterval(this.#sampler);
    for (const { child, group } of this.replicas.splice(0)) {
      await child.kill();
      await eventually('the children of the replica have exited', () => group.isEmpty);
      group.remove();
    }
    for (const volume of this.volumes.splice(0)) volume.unmount();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #directoryOf(index: number): string {
    return path.join(this.volumes[index]?.directory ?? this.#directory, `replica-${index}`);
  }
}
