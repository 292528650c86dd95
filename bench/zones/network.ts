/** Three zones on one machine: network namespaces that are connected only by a relay with a delay. */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { freePort } from '../../node/lib/net/free-port.ts';
import type { Placement } from '../placement.ts';
import { isInstalled, launchedBy, runTool, ServerProcess, until } from '../processes.ts';
import { medianOf } from '../ratios.ts';
import type { RoundTrips } from './figures.ts';
import { ROUND_TRIP_MS, ZONES } from './loads.ts';

const RELAY_SOURCE = path.join(import.meta.dirname, 'relay.c');
const ECHO = path.join(import.meta.dirname, 'echo.ts');

/** Server `n` of every system runs in zone `n`. */
export class ZoneNetwork implements Placement {
  readonly #relay: ChildProcessByStdio<Writable, Readable, null>;
  readonly #lines: AsyncIterator<string>;
  readonly #closed: Promise<unknown>;
  #namespaces: readonly string[] = [];
  #latestAnswer: Promise<unknown> = Promise.resolve();
  #echo: ServerProcess | undefined;

  /** Compiles the relay into the directory. */
  static async create(directory: string): Promise<ZoneNetwork> {
    const missing = ['cc', 'nsenter'].filter((program) => !isInstalled(program));
    if (missing.length > 0) throw new Error(`${missing.join(', ')} not found; add its folder to PATH`);
    const program = path.join(directory, 'relay');
    await runTool('cc', ['-std=c23', '-O2', '-o', program, RELAY_SOURCE]);
    const network = new ZoneNetwork(program);
    const descriptors = (await network.#nextLine()).split(' ');
    network.#namespaces = descriptors.map((each) => `/proc/${network.#relay.pid}/fd/${each}`);
    return network;
  }

  private constructor(program: string) {
    const args = [ZONES, (1_000 * ROUND_TRIP_MS) / 2].map(String);
    // In its own session, the relay outlasts Ctrl-C until the servers have stopped.
    this.#relay = spawn(program, args, { detached: true, stdio: ['pipe', 'pipe', 'inherit'] });
    // The missing answer reports the failure.
    this.#relay.stdin.on('error', () => undefined);
    this.#lines = createInterface({ input: this.#relay.stdout })[Symbol.asyncIterator]();
    this.#closed = new Promise((resolve) => {
      this.#relay.once('close', resolve).once('error', resolve);
    });
  }

  launcher(zone: number): readonly string[] {
    return ['nsenter', `--net=${this.#namespaces[zone]}`];
  }

  async publish(zone: number, ports: readonly number[]): Promise<void> {
    for (const port of ports) await this.#ask(`publish ${zone} ${port}`);
  }

  /** The medians of pings to a server in the first zone. */
  async ping(): Promise<Pick<RoundTrips, 'withinMs' | 'betweenMs'>> {
    const port = await freePort();
    const echo = (role: string): string[] => [ECHO, role, String(port)];
    const timesFrom = async (zone: number): Promise<number[]> => {
      const output = await launchedBy(this.launcher(zone), () => runTool(process.execPath, echo('ping')));
      return JSON.parse(output) as number[];
    };
    this.#echo = launchedBy(this.launcher(0), () => new ServerProcess(process.execPath, echo('serve')));
    await this.publish(0, [port]);
    const within = await until('the echo server responds', () => timesFrom(0).catch(() => undefined));
    const between = [...(await timesFrom(1)), ...(await timesFrom(2))];
    await this.#echo.stop();
    return { withinMs: medianOf(within) ?? 0, betweenMs: medianOf(between) ?? 0 };
  }

  /** The mean time that the relay has added to a round trip so far. */
  async addedMs(): Promise<number> {
    return (2 * Number(await this.#ask('held'))) / 1e6;
  }

  /** The kernel removes the namespaces when their last process has exited. */
  async stop(): Promise<void> {
    await this.#echo?.stop();
    this.#relay.stdin.end();
    await this.#closed;
  }

  /** The relay takes one command at a time. */
  #ask(command: string): Promise<string> {
    const answer = this.#latestAnswer.then(() => {
      this.#relay.stdin.write(`${command}\n`);
      return this.#nextLine();
    });
    this.#latestAnswer = answer;
    return answer;
  }

  async #nextLine(): Promise<string> {
    const line = await this.#lines.next();
    if (line.done === true) throw new Error('the relay between the zones has exited');
    return line.value;
  }
}
