/** Replicas that keep their names and directories, but get a new address at each start. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import { HttpClient, type HttpTarget } from '../../../../node/lib/admin-api/http-client.ts';
import { REPLICA_PROGRAM } from '../../../../node/local/supervisor.ts';
import { hasFailed } from '../../../testing/has-failed.ts';
import { PROGRAM } from '../../../testing/paxosctl.ts';
import { poll } from '../../../testing/poll.ts';
import type { Status } from '../../../testing/real-cluster.ts';
import { scratchDirectory } from '../../../testing/scratch-directory.ts';
import type { NameServer } from './name-server.ts';

const PORTS = { redis: 6379, peer: 7379, admin: 9379 };
/** This search domain tells the queries of `Pod.paxosctl` from those of the replicas. */
export const PAXOSCTL_DOMAIN = 'paxosctl.test';
const HTTP = new HttpClient({ keepAlive: false });
let addresses = 0;

export interface PodChoices {
  /** The program of the first start. A replacement runs the current one. */
  readonly program?: string;
  readonly args?: readonly string[];
  readonly credentials?: Pick<HttpTarget, 'tls' | 'secret'>;
}

/** Runs a Node.js program until the test ends. If the test fails, its output is printed. */
export function runDuring(t: TestContext, args: readonly string[]): ChildProcess {
  const child = spawn(process.execPath, args);
  const closed = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (output += text));
  t.after(async () => {
    child.kill('SIGKILL');
    await closed;
    if (hasFailed(t)) console.error(`${args.join(' ')}\n${output}`);
  });
  return child;
}

export class Pod {
  readonly host: string;
  readonly directory = path.join(scratchDirectory(), 'data');
  ip = '';
  readonly #t: TestContext;
  readonly #names: NameServer;
  readonly #choices: PodChoices;
  #child: ChildProcess | undefined;

  constructor(t: TestContext, names: NameServer, host: string, choices: PodChoices = {}) {
    this.#t = t;
    this.#names = names;
    this.host = host;
    this.#choices = choices;
  }

  get adminEndpoint(): string {
    return `${this.host}:${PORTS.admin}`;
  }

  start(membership = '--join', program = REPLICA_PROGRAM): void {
    addresses += 1;
    this.ip = `127.0.1.${addresses}`;
    this.#names.pods.set(this.host, this.ip);
    const place = [`--dir=${this.directory}`, `--host=${this.host}`, `--listen-host=${this.ip}`];
    const { args = [] } = this.#choices;
    this.#child = runDuring(this.#t, [program, ...place, membership, '--exit-with-parent', ...args]);
  }

  async stop(): Promise<void> {
    const child = this.#child as ChildProcess;
    child.kill('SIGTERM');
    await once(child, 'close');
    this.#names.pods.delete(this.host);
  }

  /** Connections to the previous address hang, as they do when its packets are dropped. */
  async replace(): Promise<void> {
    await this.stop();
    for (const port of Object.values(PORTS)) {
      const silent = createServer((socket) => socket.on('error', () => socket.destroy()).resume());
      await once(silent.listen(port, this.ip), 'listening');
      this.#t.after(() => void silent.close());
    }
    this.start();
  }

  /** Waits until the response of the admin port meets a condition. */
  async until<Body = Status>(what: string, route: string, holds: (body: Body) => boolean): Promise<Body> {
    const target = { host: this.ip, port: PORTS.admin, serverName: this.host, ...this.#choices.credentials };
    let last = '';
    await poll(
      () => `${this.host} ${what}: ${last}`,
      async () => {
        const result = await HTTP.send(target, { path: route }).catch((error: unknown) => String(error));
        last = typeof result === 'string' ? result : result.body.toString();
        return typeof result !== 'string' && result.status === 200 && holds(JSON.parse(last) as Body);
      },
    );
    return JSON.parse(last) as Body;
  }

  /** Runs paxosctl with the hosts file and the endpoint that it would have in this pod. */
  async paxosctl(...args: readonly string[]): Promise<string> {
    const hostsFile = path.join(scratchDirectory(), 'hosts');
    writeFileSync(hostsFile, `${this.ip}\t${this.host}.cluster.local\t${this.host.split('.')[0]}\n`);
    const inPod = ['--mount', 'sh', '-c', 'mount --bind "$0" /etc/hosts && exec "$@"', hostsFile];
    const command = [process.execPath, PROGRAM, ...args, `--endpoints=${this.adminEndpoint}`];
    const env = { ...process.env, LOCALDOMAIN: PAXOSCTL_DOMAIN };
    return (await promisify(execFile)('unshare', [...inPod, ...command], { env })).stdout;
  }

  async status(): Promise<Status> {
    return await this.until('answers', '/v1/status', () => true);
  }

  async ready(): Promise<Status> {
    return await this.until('is ready', '/v1/status', ({ ready }) => ready);
  }
}

/** Starts three replicas behind the headless Service `kv-peers.shop.svc`. The leader comes last. */
export async function startPods(
  t: TestContext,
  names: NameServer,
  choices?: PodChoices,
): Promise<[Pod, Pod, Pod]> {
  const pods = [0, 1, 2].map((ordinal) => new Pod(t, names, `kv-${ordinal}.kv-peers.shop.svc`, choices));
  for (const pod of pods)
    pod.start(`--peers=${pods.map(({ host }) => `${host}:${PORTS.peer}`).join(',')}`, choices?.program);
  names.expireCache();
  const statuses = await Promise.all(pods.map((pod) => pod.ready()));
  const leader = pods[statuses.findIndex(({ role }) => role === 'leader')];
  return pods.toSorted((one, other) => Number(one === leader) - Number(other === leader)) as [Pod, Pod, Pod];
}

/** Replaces each pod when the previous one is ready. The last one can find the others only through DNS. */
export async function roll(pods: readonly Pod[]): Promise<void> {
  for (const pod of pods) {
    await pod.replace();
    if (pod !== pods.at(-1)) await pod.ready();
  }
}
