/** A replica's process outside of a `RealCluster`. It records the output, and how the process has ended. */
import assert from 'node:assert/strict';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { ReplicaProcess } from '../../node/local/replica-process.ts';
import type { Addresses } from '../../node/src/paxos/configuration.ts';

/** The options that every replica of a test needs. */
export function replicaArguments(directory: string, addresses: Addresses): string[] {
  return [
    `--dir=${directory}`,
    `--redis-port=${addresses.redisPort}`,
    `--cluster-port=${addresses.clusterPort}`,
    `--peer-port=${addresses.peerPort}`,
    `--http-port=${addresses.httpPort}`,
    `--admin-port=${addresses.adminPort}`,
    '--exit-with-parent',
  ];
}

export class WatchedReplica {
  /** The output, across all restarts. */
  readonly lines: string[] = [];
  #end: string | undefined;
  readonly #process = new ReplicaProcess({ index: 0, command: [], restart: false }, (event) => {
    if (event.kind === 'line') this.lines.push(event.text);
    else if (event.kind === 'died') this.#end = event.how;
  });

  /** How the latest process exited: a signal's name or `exit code n`. It is undefined until then. */
  get end(): string | undefined {
    return this.#end;
  }

  /** `command` holds the arguments of Node.js. */
  start(command: readonly string[]): void {
    this.#end = undefined;
    this.#process.setCommand(command);
    this.#process.start();
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    const { pid } = this.#process;
    assert(pid !== undefined, `the replica does not run: ${this.#end}`);
    process.kill(pid, signal);
  }

  /** Sends SIGKILL if the process runs, and waits until it has exited. */
  async kill(): Promise<void> {
    if (this.#process.pid === undefined) return;
    this.#process.crash();
    await this.ended();
  }

  async ended(): Promise<string> {
    return await eventually('the replica has ended', () => this.#end);
  }
}
