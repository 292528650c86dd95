/** A server process of Redis or Valkey that syncs its append-only file before every reply. */
import { mkdirSync } from 'node:fs';
import { freePort } from '../../node/lib/net/free-port.ts';
import { ONE_HOST, type Placement } from '../placement.ts';
import { launchedBy, runTool, ServerProcess, until } from '../processes.ts';

export const REDIS_CLI = 'redis-cli';

export class SyncedServer {
  port = 0;
  readonly #program: string;
  readonly #placement: Placement;
  readonly #index: number;
  #args: readonly string[] = [];
  #process: ServerProcess | undefined;

  /** `index` is the number of this server in the placement. */
  constructor(program: string, placement: Placement = ONE_HOST, index = 0) {
    this.#program = program;
    this.#placement = placement;
    this.#index = index;
  }

  /** Resolves when the server responds. */
  async start(directory: string, settings: Readonly<Record<string, string | number>> = {}): Promise<void> {
    mkdirSync(directory, { recursive: true });
    this.port = await freePort();
    await this.#placement.publish(this.#index, [this.port]);
    const values = {
      '--port': this.port,
      '--bind': '127.0.0.1',
      '--dir': directory,
      '--appendonly': 'yes',
      '--appendfsync': 'always',
      '--save': '',
      ...settings,
    };
    this.#args = Object.entries(values).flat().map(String);
    this.startAgain();
    await until(`${this.#program} responds`, async () => {
      const answer = await this.ask('PING').catch(() => undefined);
      return answer === 'PONG' ? true : undefined;
    });
  }

  /** Starts a stopped server with its data. It does not wait until the server accepts commands. */
  startAgain(): void {
    this.#process = launchedBy(
      this.#placement.launcher(this.#index),
      () => new ServerProcess(this.#program, this.#args),
    );
  }

  pids(): number[] {
    return this.#process === undefined ? [] : [this.#process.pid];
  }

  async ask(...words: readonly string[]): Promise<string> {
    return (await runTool(REDIS_CLI, ['-p', String(this.port), ...words])).trim();
  }

  async stop(): Promise<void> {
    await this.#process?.stop();
  }
}
