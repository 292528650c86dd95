/** Three replicas that announce the address of relays, which delay all traffic as if it crossed zones. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { hasFailed } from '../../testing/has-failed.ts';
import { poll } from '../../testing/poll.ts';
import { SingleReplica } from '../../testing/single-replica.ts';

const RELAY_HOST = '127.0.0.2';
/** The one-way delay between zones. It is far above the delays of a busy machine. */
const DISTANCE_MS = 10;
/** It is more than the lag that a gateway tolerates, and less than an election timeout. */
const CONGESTION_MS = 450;
const START_MS_MAX = 120_000;

export class ZonedCluster {
  readonly replicas: readonly SingleReplica[];
  /** The replica whose Redis port is reached without a delay. */
  near: SingleReplica | undefined;
  /** The id of a replica whose links to its peers are slow. */
  congested: string | undefined;

  static async start(t: TestContext): Promise<ZonedCluster> {
    const cluster = new ZonedCluster(await SingleReplica.several(t, 3));
    const peers = cluster.replicas.map(({ peerPort }) => `${RELAY_HOST}:${peerPort}`).join(',');
    for (const replica of cluster.replicas) {
      await relay(t, replica.addresses.redisPort, () => (replica === cluster.near ? 0 : DISTANCE_MS));
      await relay(t, replica.peerPort, (greeting) => DISTANCE_MS + cluster.#congestionMs(greeting));
      replica.start(`--host=${RELAY_HOST}`, '--listen-host=127.0.0.1', `--peers=${peers}`);
      t.after(() => {
        if (hasFailed(t)) console.error(replica.lines.join('\n'));
      });
    }
    for (const replica of cluster.replicas)
      await poll('a replica is ready', async () => (await replica.status())?.ready, START_MS_MAX);
    return cluster;
  }

  private constructor(replicas: readonly SingleReplica[]) {
    this.replicas = replicas;
  }

  addressOf({ addresses }: SingleReplica): string {
    return `${RELAY_HOST}:${addresses.redisPort}`;
  }

  async leader(): Promise<SingleReplica> {
    return await poll('all replicas name the same leader', async () => {
      const statuses = await Promise.all(this.replicas.map((replica) => replica.status()));
      const isAgreed = new Set(statuses.map((status) => status?.leader)).size === 1;
      return isAgreed && this.replicas[statuses.findIndex((status) => status?.role === 'leader')];
    });
  }

  /** The hello of the replica that dials names both ends of the connection. */
  #congestionMs(greeting: string): number {
    const ends = [...greeting.matchAll(/"(?:sender|receiver)":"(\w+)"/g)].map(([, id]) => id);
    return this.congested !== undefined && ends.includes(this.congested) ? CONGESTION_MS : 0;
  }
}

const GREETING_BYTES = 2_000;

/** `delayMs` gets the first bytes that the client has sent. */
async function relay(t: TestContext, port: number, delayMs: (greeting: string) => number): Promise<void> {
  const server = createServer({ noDelay: true }, (client) => {
    const replica = connect({ port, host: '127.0.0.1', noDelay: true });
    let greeting = '';
    client.on('data', (chunk: Buffer) => {
      if (greeting.length < GREETING_BYTES) greeting += chunk.toString('latin1', 0, GREETING_BYTES);
    });
    forward(client, replica, () => delayMs(greeting));
    forward(replica, client, () => delayMs(greeting));
  });
  await once(server.listen(port, RELAY_HOST), 'listening');
  t.after(() => void server.close());
}

function forward(from: Socket, to: Socket, delayMs: () => number): void {
  let last: Promise<unknown> = Promise.resolve();
  const later = (act: () => unknown): void => {
    const ms = delayMs();
    last = Promise.all([last, ms > 0 ? pause(ms) : undefined]).then(act);
  };
  // The 'close' event follows an error.
  from.on('error', () => undefined).on('close', () => later(() => to.destroy()));
  from.on('data', (chunk: Buffer) => later(() => to.write(chunk)));
}
