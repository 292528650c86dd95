/** Cluster clients in four languages keep working while their cluster is split. */
import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { test, type TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { freePort } from '../../node/lib/net/free-port.ts';
import { keySlot } from '../../node/lib/redis/key-slot.ts';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { poll } from '../testing/poll.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { ApplicationProcess } from './testing/application-process.ts';
import {
  type CommandLine,
  folderOf,
  GO_APPLICATIONS,
  installAll,
  JAVA_LIBRARIES,
  type Language,
  LETTUCE_6_LIBRARIES,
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

/** All but Lettuce 6 have their default settings. The last test shows that Redis needs its setting too. */
const CLIENTS: readonly ClusterClient[] = [
  { name: 'ioredis', language: 'node', application: [process.execPath, 'cluster-client.mjs'] },
  { name: 'go-redis', language: 'go', application: [GO_APPLICATIONS, 'cluster'] },
  { name: 'redis-py', language: 'python', application: [PYTHON, 'cluster_client.py'] },
  inJava('Jedis'),
  inJava('Lettuce 6', LETTUCE_6_LIBRARIES),
  inJava('Lettuce 7'),
];

const [SHARDS, REPLICAS] = THOROUGH ? [4, 3] : [2, 1];
const REQUEST_INTERVAL_MS = 20;
/** The first hold of each client begins a little later than the test's, and must end during the stall. */
const STALLED_HOLDS = 2;
/** This many keys reach every shard. */
const PROGRESS_REQUESTS = 40;
/** Only a failing test reaches this timeout. */
const PROGRESS_MS_MAX = 90_000;

class Writer {
  readonly #name: string;
  readonly #process: ApplicationProcess;
  readonly #output = new Set<string>();
  /** The duration of each answered request. It shows whether a client repeated one after its own timeout. */
  readonly #durationsMs: number[] = [];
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

  get #answered(): number {
    return this.#durationsMs.length;
  }

  async assertExact(cluster: ShardedCluster): Promise<void> {
    assert.equal(this.#failures, 0, [...this.#output].join('\n'));
    const requests = this.#durationsMs.map((ms, number) => ({ key: `${this.#name}:${number}`, ms }));
    this.#stop();
    for (const [shard, site] of cluster.shards.entries()) {
      const connection = await RespConnection.open(
        cluster.address(shard, await site.cluster.leader()).clusterPort,
      );
      const own = requests.filter(({ key }) => cluster.shardOf(keySlot(key)) === shard);
      const values = await connection.pipeline(own.map(({ key }) => ['GET', key]));
      connection.close();
      assert.ok(own.length > 0, `no write has reached shard ${shard}`);
      const wrong = own
        .map((request, index) => ({ ...request, value: values[index] }))
        .filter(({ value }) => value !== '$1\r\n3\r\n');
      assert.deepEqual(wrong, [], `a write to shard ${shard} was lost or repeated`);
    }
  }

  async #write(): Promise<void> {
    while (!this.#isStopped) {
      const startMs = performance.now();
      if (!(await this.#process.ask(this.#answered)).startsWith('@ok')) this.#failures += 1;
      this.#durationsMs.push(Math.round(performance.now() - startMs));
      await pause(REQUEST_INTERVAL_MS);
    }
  }

  #stop(): void {
    this.#isStopped = true;
    this.#process.stop();
  }
}

/** Splits the cluster in two, and delays `take` for longer than the target holds a request. */
async function splitWithStall(cluster: ShardedCluster): Promise<void> {
  const split = await cluster.beginSplit();
  const target = split.target.cluster;
  const probe = await RespConnection.open(target.address(await target.leader()).clusterPort);
  await split.runThrough('give');
  const key = split.keyInside();
  for (let hold = 0; hold < STALLED_HOLDS; hold += 1)
    assert.match(String(await probe.ask('GET', key)), /^-MOVED/);
  probe.close();
  await split.finish();
}

async function startRedisNode(t: TestContext) {
  const busPort = String(await freePort());
  const port = await startRedis(t, '--cluster-enabled', 'yes', '--cluster-port', busPort);
  const connection = await RespConnection.open(port);
  t.after(() => connection.close());
  const cluster = async (...args: string[]): Promise<string> =>
    String(await connection.ask('CLUSTER', ...args));
  const isUp = async (): Promise<boolean> => (await cluster('INFO')).includes('cluster_state:ok');
  return { port, busPort, cluster, isUp, id: (await cluster('MYID')).split('\r\n')[1] as string };
}

const without = (program: string): string | false =>
  spawnSync(program, ['--version']).status !== 0 && `${program} is not installed`;
const skipped = await installAll(CLIENTS.map(({ language }) => language));

test('cluster clients see no error during a split, and each write takes effect once', async (t) => {
  const cluster = await ShardedCluster.start(t, { ...LIMITED_REPLICAS, shards: 1, replicas: REPLICAS });
  const { clusterPort } = cluster.address(0);
  const writers = new Map<string, Writer>();
  for (const client of CLIENTS.filter(({ language }) => skipped.get(language) === undefined)) {
    const writer = new Writer(t, client, clusterPort);
    writers.set(client.name, writer);
    // They start one after the other, because together they would starve the replicas.
    await writer.progress();
  }
  await splitWithStall(cluster);
  await cluster.growTo(SHARDS);
  await Promise.all(Array.from(writers.values(), (writer) => writer.progress()));

  for (const { name, language } of CLIENTS)
    await t.test(name, { skip: skipped.get(language) ?? false }, () =>
      (writers.get(name) as Writer).assertExact(cluster),
    );
  await t.test('redis-cli --cluster check', { skip: without('redis-cli') }, async () => {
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

test(
  'by default, Lettuce 6 also refuses a node that joins a real Redis Cluster',
  { skip: skipped.get('java') ?? without(REDIS) },
  async (t) => {
    const [first, second] = [await startRedisNode(t), await startRedisNode(t)];
    await first.cluster('ADDSLOTSRANGE', '0', '16383');
    await poll('the first node serves', first.isUp);
    const { name, application } = inJava('Lettuce 6 by default', LETTUCE_6_LIBRARIES);
    const output: string[] = [];
    const client = new ApplicationProcess(application, folderOf('java'), first.port, (line) =>
      output.push(line),
    );
    t.after(() => client.stop());
    assert.equal(await client.ask(0), '@ok', output.join('\n'));

    await first.cluster('MEET', '127.0.0.1', String(second.port), second.busPort);
    await poll('the second node serves', second.isUp);
    for (const { cluster } of [second, first])
      assert.equal(await cluster('SETSLOT', String(keySlot(`${name}:1`)), 'NODE', second.id), '+OK\r\n');
    assert.match(await client.ask(1), /^@failed .* not known in the cluster view/);
  },
);
