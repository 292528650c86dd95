/** Cluster clients in four languages keep working while their cluster is split. */
import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { test, type TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { keySlot } from '../../node/src/redis/key-slot.ts';
import { eventually } from '../../node/src/testing/eventually.ts';
import { THOROUGH } from '../../node/src/testing/thorough.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { ApplicationProcess } from './testing/application-process.ts';
import {
  type CommandLine,
  folderOf,
  GO_APPLICATIONS,
  installAll,
  JAVA_LIBRARIES,
  type Language,
  LETTUCE_7_LIBRARIES,
  PYTHON,
} from './testing/languages.ts';

/** For request N, its application raises the key `NAME:N` to 3 in several steps. */
interface ClusterClient {
  readonly name: string;
  readonly language: Language;
  readonly application: CommandLine;
}

const inJava = (name: string, libraries = JAVA_LIBRARIES): ClusterClient => ({
  name,
  language: 'java',
  application: ['java', '-XX:TieredStopAtLevel=1', '-cp', libraries, 'ClusterClient.java', name],
});

/** All but Lettuce 6 have their default settings. */
const CLIENTS: readonly ClusterClient[] = [
  { name: 'ioredis', language: 'node', application: [process.execPath, 'cluster-client.mjs'] },
  { name: 'go-redis', language: 'go', application: [GO_APPLICATIONS, 'cluster'] },
  { name: 'redis-py', language: 'python', application: [PYTHON, 'cluster_client.py'] },
  inJava('Jedis'),
  inJava('Lettuce 6'),
  inJava('Lettuce 7', LETTUCE_7_LIBRARIES),
];

const [SHARDS, REPLICAS] = THOROUGH ? [4, 3] : [2, 1];
const REQUEST_INTERVAL_MS = 20;
/** This many keys reach every shard. */
const PROGRESS_REQUESTS = 40;
/** Only a failing test reaches this timeout. */
const PROGRESS_MS_MAX = 90_000;

class Writer {
  readonly #name: string;
  readonly #process: ApplicationProcess;
  readonly #output = new Set<string>();
  #answered = 0;
  #failures = 0;
  #isStopped = false;

  constructor(t: TestContext, { name, language, application }: ClusterClient, port: number) {
    this.#name = name;
    this.#process = new ApplicationProcess(application, folderOf(language), port, (line) => {
      if (!line.startsWith('@ok')) this.#output.add(line);
    });
    t.after(() => this.#stop());
    void this.#write();
  }

  async progress(): Promise<void> {
    const wanted = this.#answered + PROGRESS_REQUESTS;
    await eventually(`${this.#name} gets replies`, () => this.#answered >= wanted, PROGRESS_MS_MAX);
  }

  async assertExact(cluster: ShardedCluster): Promise<void> {
    assert.equal(this.#failures, 0, [...this.#output].join('\n'));
    const keys = Array.from({ length: this.#answered }, (_, number) => `${this.#name}:${number}`);
    this.#stop();
    for (const [shard, site] of cluster.shards.entries()) {
      const connection = await RespConnection.open(
        cluster.address(shard, await site.cluster.leader()).clusterPort,
      );
      const own = keys.filter((key) => cluster.shardOf(keySlot(key)) === shard);
      const values = await connection.pipeline(own.map((key) => ['GET', key]));
      connection.close();
      assert.deepEqual(
        new Set(values),
        new Set(['$1\r\n3\r\n']),
        `a write to shard ${shard} was lost or repeated`,
      );
    }
  }

  async #write(): Promise<void> {
    while (!this.#isStopped) {
      if (!(await this.#process.ask(this.#answered)).startsWith('@ok')) this.#failures += 1;
      this.#answered += 1;
      await pause(REQUEST_INTERVAL_MS);
    }
  }

  #stop(): void {
    this.#isStopped = true;
    this.#process.stop();
  }
}

const withoutRedisCli = spawnSync('redis-cli', ['--version']).status !== 0 && 'redis-cli is not installed';
const skipped = await installAll(CLIENTS.map(({ language }) => language));

test('cluster clients see no error during a split, and each write takes effect once', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1, replicas: REPLICAS });
  const { clusterPort } = cluster.address(0);
  const writers = new Map<string, Writer>();
  for (const client of CLIENTS.filter(({ language }) => skipped.get(language) === undefined)) {
    const writer = new Writer(t, client, clusterPort);
    writers.set(client.name, writer);
    // They start one after the other, because together they would starve the replicas.
    await writer.progress();
  }
  await cluster.growTo(SHARDS);
  await Promise.all(Array.from(writers.values(), (writer) => writer.progress()));

  for (const { name, language } of CLIENTS)
    await t.test(name, { skip: skipped.get(language) ?? false }, () =>
      (writers.get(name) as Writer).assertExact(cluster),
    );
  await t.test('redis-cli --cluster check', { skip: withoutRedisCli }, async () => {
    const { stdout } = await promisify(execFile)('redis-cli', [
      '--cluster',
      'check',
      `127.0.0.1:${clusterPort}`,
    ]);
    assert.match(
      stdout,
      new RegExp(`keys in ${SHARDS} masters[^]*All nodes agree[^]*All 16384 slots covered`),
    );
  });
});
