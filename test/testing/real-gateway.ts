/** A gateway process for one test, on free ports. It exits with the test's process at the latest. */
import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { freePort } from '../../node/lib/net/free-port.ts';
import { eventually, inTime } from '../../node/lib/testing/eventually.ts';
import { hasFailed } from './has-failed.ts';
import { poll } from './poll.ts';
import type { RealCluster } from './real-cluster.ts';

export const GATEWAY_PROGRAM = path.join(import.meta.dirname, '../../node/bin/paxoskv-gateway.mjs');

/** For tests whose faults must hit the replica in use. On a busy machine, a follower can seem nearer. */
export const FOLLOW_LEADER = ['--prefer=leader'];

export interface GatewayChoices {
  /** The test at whose end the gateway is closed. If the test fails, the gateway's output is printed. */
  readonly t?: TestContext;
  readonly args?: readonly string[];
  /** The command that runs the gateway, without its options. */
  readonly program?: readonly string[];
  readonly port?: number;
  /** If false, `start` waits only until the gateway listens. */
  readonly awaitsReadiness?: boolean;
}

export class RealGateway {
  readonly port: number;
  readonly adminPort: number;
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<unknown>;
  #output = '';

  /** Starts a gateway in front of a cluster, of Redis ports on this machine, or of host names. */
  static async start(
    cluster: Pick<RealCluster, 'addresses'> | readonly (number | string)[],
    choices: GatewayChoices = {},
  ): Promise<RealGateway> {
    const { t, args = [], program = [process.execPath, GATEWAY_PROGRAM], awaitsReadiness = true } = choices;
    const ports = 'addresses' in cluster ? cluster.addresses.map(({ redisPort }) => redisPort) : cluster;
    const endpoints = `--endpoints=${ports.map((port) => (typeof port === 'string' ? port : `127.0.0.1:${port}`)).join(',')}`;
    const gateway = new RealGateway(choices.port ?? (await freePort()), await freePort(), [
      ...program,
      endpoints,
      ...args,
    ]);
    t?.after(async () => {
      await gateway.close();
      if (hasFailed(t)) console.error(gateway.output);
    });
    try {
      await gateway.logged(/ listens on /);
      if (awaitsReadiness) await gateway.ready();
    } catch (error) {
      await gateway.close();
      throw error;
    }
    return gateway;
  }

  private constructor(port: number, adminPort: number, [file, ...args]: readonly string[]) {
    this.port = port;
    this.adminPort = adminPort;
    const command = [...args, `--port=${port}`, `--admin-port=${adminPort}`, '--exit-with-parent'];
    this.#child = spawn(file as string, command, { env: { PAXOSKV_LOG_FORMAT: 'text', ...process.env } });
    this.#closed = once(this.#child, 'close');
    for (const stream of [this.#child.stdout, this.#child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (this.#output += text));
  }

  get pid(): number {
    return this.#child.pid as number;
  }

  get output(): string {
    return this.#output;
  }

  async logged(pattern: RegExp): Promise<void> {
    await eventually(
      () => `the gateway logs ${pattern}:\n${this.#output}`,
      () => {
        if (pattern.test(this.#output)) return true;
        assert.equal(this.#child.exitCode, null, `the gateway has exited:\n${this.#output}`);
        return false;
      },
    );
  }

  async ready(): Promise<void> {
    await poll(
      () => `the gateway is ready:\n${this.#output}`,
      async () => (await this.get('/readyz')).code === 200,
    );
  }

  async get(route: string): Promise<{ code: number; text: string }> {
    const response = await fetch(`http://127.0.0.1:${this.adminPort}${route}`, {
      headers: { connection: 'close' },
    });
    return { code: response.status, text: await response.text() };
  }

  /** Returns the sum of `paxoskv_gateway_NAME`, or only the series whose label has the given value. */
  async metric(name: string, label?: string): Promise<number> {
    const labels = label === undefined ? '(?:\\{.*\\})?' : `\\{\\w+="${label}"\\}`;
    const { text } = await this.get('/metrics');
    const samples = [...text.matchAll(new RegExp(`^paxoskv_gateway_${name}${labels} (.+)$`, 'gm'))];
    assert(samples.length > 0, `the gateway has no metric ${name}`);
    return samples.reduce((sum, [, value]) => sum + Number(value), 0);
  }

  /** Waits until a metric has the given value. */
  async reaches(value: number, name: string, label?: string): Promise<void> {
    await poll(`the metric ${name} is ${value}`, async () => (await this.metric(name, label)) === value);
  }

  /** Sends SIGTERM, and resolves with the exit code. */
  async stop(): Promise<number | null> {
    this.#child.kill('SIGTERM');
    await inTime('the gateway has stopped', this.#closed);
    return this.#child.exitCode;
  }

  /** Sends SIGKILL, and waits until the process has exited. */
  async close(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#closed;
  }
}
