/** An unjoined replica that runs beside a cluster, as one more process on this machine. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import type { Addresses } from '../../node/src/paxos/configuration.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';

export class UnjoinedReplica {
  readonly id: string;
  readonly addresses: Addresses;
  readonly directory: string;

  private constructor(id: string, addresses: Addresses, directory: string) {
    this.id = id;
    this.addresses = addresses;
    this.directory = directory;
  }

  /** Starts the replica on ports that are `distance` above `first`. It is stopped when the test ends. */
  static async start(t: TestContext, first: Addresses, distance: number): Promise<UnjoinedReplica> {
    const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-fresh-'));
    const addresses = {
      host: first.host,
      peerPort: first.peerPort + distance,
      redisPort: first.redisPort + distance,
      clusterPort: first.clusterPort + distance,
      httpPort: first.httpPort + distance,
      adminPort: first.adminPort + distance,
    };
    const ports = {
      peer: addresses.peerPort,
      redis: addresses.redisPort,
      cluster: addresses.clusterPort,
      http: addresses.httpPort,
      admin: addresses.adminPort,
    };
    const child = spawn(
      process.execPath,
      [
        REPLICA_PROGRAM,
        `--dir=${directory}`,
        ...Object.entries(ports).map(([name, port]) => `--${name}-port=${port}`),
        '--join',
        '--exit-with-parent',
      ],
      { stdio: ['pipe', 'ignore', 'inherit'] },
    );
    const closed = once(child, 'close');
    t.after(async () => {
      child.kill('SIGKILL');
      await closed;
      rmSync(directory, { recursive: true, force: true });
    });
    const id = await eventually('the fresh replica answers', async () => {
      try {
        const response = await fetch(`http://${addresses.host}:${addresses.adminPort}/v1/status`);
        return ((await response.json()) as { id: string }).id;
      } catch {
        // The replica is not listening yet.
        return undefined;
      }
    });
    return new UnjoinedReplica(id, addresses, directory);
  }
}
