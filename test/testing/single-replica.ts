/** A single replica with arbitrary options, which may change when it is restarted. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { addressesOf } from '../../node/local/options.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import type { Addresses } from '../../node/src/paxos/configuration.ts';
import type { Status } from './real-cluster.ts';
import { replicaArguments, WatchedReplica } from './watched-replica.ts';

export class SingleReplica {
  readonly directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-single-'));
  addresses: Addresses;
  readonly #process = new WatchedReplica();

  /**
   * Creates `count` replicas with separate ports, without starting them. They are stopped when the test ends.
   */
  static async several(t: TestContext, count: number): Promise<SingleReplica[]> {
    const base = await freePortBase(count);
    return Array.from({ length: count }, (_, index) => new SingleReplica(t, addressesOf(base, index)));
  }

  /** Creates a replica without starting it. It is stopped when the test ends. */
  constructor(t: TestContext, addresses: Addresses) {
    this.addresses = addresses;
    t.after(async () => {
      await this.kill();
      rmSync(this.directory, { recursive: true, force: true });
    });
  }

  /** The replica's output, across all restarts. */
  get lines(): string[] {
    return this.#process.lines;
  }

  get peerPort(): number {
    return this.addresses.peerPort;
  }

  start(...options: readonly string[]): void {
    this.#process.start([REPLICA_PROGRAM, ...replicaArguments(this.directory, this.addresses), ...options]);
  }

  async kill(): Promise<void> {
    await this.#process.kill();
  }

  /** Resolves with how the process exited: a signal's name or `exit code n`. */
  async ended(): Promise<string> {
    return await this.#process.ended();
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
