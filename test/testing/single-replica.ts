/** A single replica with arbitrary options, which may change when it is restarted. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { TestContext } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { addressesOf } from '../../node/local/options.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import type { Addresses } from '../../node/src/paxos/configuration.ts';
import type { Status } from './real-cluster.ts';

export class SingleReplica {
  readonly directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-single-'));
  /** The replica's output, across all restarts. */
  readonly lines: string[] = [];
  addresses: Addresses;
  #child: ChildProcess | undefined;

  /**
   * Creates `count` replicas with separate ports, without starting them. They are stopped when the test ends.
   */
  static async several(t: TestContext, count: number): Promise<SingleReplica[]> {
    const base = await freePortBase(count);
    const replicas = Array.from({ length: count }, (_, index) => new SingleReplica(addressesOf(base, index)));
    t.after(async () => {
      for (const replica of replicas) {
        await replica.kill();
        rmSync(replica.directory, { recursive: true, force: true });
      }
    });
    return replicas;
  }

  private constructor(addresses: Addresses) {
    this.addresses = addresses;
  }

  get peerPort(): number {
    return this.addresses.peerPort;
  }

  start(...options: readonly string[]): void {
    assert(this.#child === undefined, 'one process at a time');
    const { peerPort, redisPort, clusterPort, httpPort, adminPort } = this.addresses;
    const ports = {
      peer: peerPort,
      redis: redisPort,
      cluster: clusterPort,
      http: httpPort,
      admin: adminPort,
    };
    const child = spawn(
      process.execPath,
      [
        REPLICA_PROGRAM,
        `--dir=${this.directory}`,
        ...Object.entries(ports).map(([name, port]) => `--${name}-port=${port}`),
        '--exit-with-parent',
        '--log-format=text',
        ...options,
      ],
      { stdio: ['pipe', 'pipe', 'pipe'] },
    );
    this.#child = child;
    for (const stream of [child.stdout, child.stderr]) {
      createInterface({ input: stream }).on('line', (line) => this.lines.push(line));
    }
  }

  async kill(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    child.kill('SIGKILL');
    await once(child, 'close');
  }

  /** Resolves with its exit code. */
  async ended(): Promise<number | null> {
    const child = this.#child;
    assert(child !== undefined, 'it was started');
    if (child.exitCode === null && child.signalCode === null) await once(child, 'close');
    this.#child = undefined;
    return child.exitCode;
  }

  says(pattern: RegExp): string | undefined {
    return this.lines.find((line) => pattern.test(line));
  }

  /** Undefined if the replica does not respond. */
  async status(): Promise<Status | undefined> {
    try {
      const response = await fetch(`http://127.0.0.1:${this.addresses.adminPort}/v1/status`);
      return (await response.json()) as Status;
    } catch {
      // The replica is not listening.
      return undefined;
    }
  }
}
