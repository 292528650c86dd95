/** A client that is configured for Sentinel. It keeps adding numbers to the set that has its name. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { RespConnection, valueOf } from '../../testing/resp-connection.ts';
import { ApplicationProcess } from './application-process.ts';
import {
  type CommandLine,
  folderOf,
  GO_APPLICATIONS,
  JAVA_LIBRARIES,
  type Language,
  PYTHON,
} from './languages.ts';

export interface SentinelClient {
  readonly name: string;
  readonly language: Language;
  /** The addresses of the Sentinels are appended to it. */
  readonly application: CommandLine;
}

const redisPy = (protocol: number): SentinelClient => {
  const name = `redis-py with RESP${protocol}`;
  return { name, language: 'python', application: [PYTHON, 'sentinel_client.py', name, String(protocol)] };
};

const inJava = (name: string): SentinelClient => ({
  name,
  language: 'java',
  // The optimizing compiler would take processor time from the replicas, and gain nothing in so short a run.
  application: ['java', '-XX:TieredStopAtLevel=1', '-cp', JAVA_LIBRARIES, 'SentinelClient.java', name],
});

export const REDISSON = inJava('Redisson');
export const SENTINEL_CLIENTS: readonly SentinelClient[] = [
  redisPy(2),
  redisPy(3),
  { name: 'go-redis', language: 'go', application: [GO_APPLICATIONS, 'sentinel'] },
  { name: 'rueidis', language: 'go', application: [GO_APPLICATIONS, 'rueidis'] },
  { name: 'valkey-go', language: 'go', application: [GO_APPLICATIONS, 'valkey-go'] },
  inJava('Jedis'),
  inJava('Lettuce'),
  REDISSON,
];

const WRITE_INTERVAL_MS = 5;
const PROGRESS_WRITES = 20;
/** Only a failing test reaches this timeout. */
const PROGRESS_MS_MAX = 60_000;
const OUTPUT_LINES = 30;

export class SentinelWriter {
  readonly #name: string;
  readonly #process: ApplicationProcess;
  readonly #acknowledged: number[] = [];
  readonly #output: string[] = [];
  #isStopped = false;

  constructor(t: TestContext, { name, language, application }: SentinelClient, ports: readonly number[]) {
    this.#name = name;
    const addresses = ports.map((port) => `127.0.0.1:${port}`);
    // It gets no usable `REDIS_PORT`, because it has to ask a Sentinel.
    this.#process = new ApplicationProcess([...application, ...addresses], folderOf(language), 0, (line) => {
      if (!line.startsWith('@ok') && line !== this.#output.at(-1)) this.#output.push(line);
    });
    t.after(() => this.#stop());
    void this.#write();
  }

  /** Waits until further writes are acknowledged. The client must get there without a restart. */
  async progress(): Promise<void> {
    const wanted = this.#acknowledged.length + PROGRESS_WRITES;
    const output = (): string => this.#output.slice(-OUTPUT_LINES).join('\n');
    await eventually(
      () => `${this.#name} writes\n${output()}`,
      () => this.#acknowledged.length >= wanted || this.#process.starts > 1,
      PROGRESS_MS_MAX,
    );
    assert.equal(this.#process.starts, 1, `${this.#name} has ended\n${output()}`);
  }

  /** Stops the client, and reads its set from the replica with this Redis port. */
  async assertNothingLost(port: number): Promise<void> {
    this.#stop();
    const acknowledged = this.#acknowledged.map(String);
    const connection = await RespConnection.open(port);
    const members = valueOf((await connection.ask('SMEMBERS', this.#name)) ?? '');
    connection.close();
    assert(Array.isArray(members), `SMEMBERS failed: ${JSON.stringify(members)}`);
    const stored = new Set(members);
    const lost = acknowledged.filter((number) => !stored.has(number));
    assert.deepEqual(lost, [], 'no acknowledged write is lost');
  }

  async #write(): Promise<void> {
    for (let number = 1; !this.#isStopped; number += 1) {
      if ((await this.#process.ask(number)).startsWith('@ok')) this.#acknowledged.push(number);
      await pause(WRITE_INTERVAL_MS);
    }
  }

  #stop(): void {
    this.#isStopped = true;
    this.#process.stop();
  }
}
