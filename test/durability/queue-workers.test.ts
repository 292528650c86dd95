/**
 * A typical reliable queue: each worker moves a job to its own list before working on it, and checks that
 * list before it takes another job.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { type ReplyValue, RespConnection, valueOf } from '../testing/resp-connection.ts';

const WORKERS = 4;
const JOBS_MIN = 200;
/** Raise this for a longer manual run. */
const KILLS = Number(process.env['PAXOSKV_TEST_KILLS'] ?? 2);

/** Sends requests to any replica that responds. */
class QueueClient {
  readonly #cluster: RealCluster;
  #index: number;
  #connection: RespConnection | undefined;

  constructor(cluster: RealCluster, index: number) {
    this.#cluster = cluster;
    this.#index = index;
  }

  /** Undefined when the outcome is not known. */
  async ask(...words: readonly string[]): Promise<ReplyValue | undefined> {
    try {
      this.#connection ??= await RespConnection.open(this.#cluster.address(this.#index % 3).redisPort);
      const reply = await this.#connection.ask(...words);
      const value = reply === undefined ? undefined : valueOf(reply);
      if (value !== undefined && !(value instanceof Error)) return value;
    } catch {
      // This replica is not listening, so try the next one.
    }
    this.#connection?.close();
    this.#connection = undefined;
    this.#index += 1;
    return undefined;
  }

  async askUntilKnown(...words: readonly string[]): Promise<ReplyValue> {
    return await eventually(`${words.join(' ')} is answered`, async () => {
      const value = await this.ask(...words);
      return value === undefined ? undefined : { value };
    }).then(({ value }) => value);
  }

  close(): void {
    this.#connection?.close();
  }
}

async function work(client: QueueClient, own: string, isOver: () => boolean): Promise<void> {
  while (!isOver()) {
    const begun = await client.ask('LINDEX', own, '0');
    if (begun === undefined) continue;
    const job = begun ?? (await client.ask('BLMOVE', 'jobs', own, 'LEFT', 'RIGHT', '1'));
    if (typeof job === 'string') await client.ask('LMOVE', own, 'done', 'LEFT', 'RIGHT');
  }
  client.close();
}

test('a queue loses no job and does none twice while the leader is killed', async (t) => {
  const cluster = await RealCluster.start(t);
  let jobs = 0;
  const adds = new AbortController();
  let isOver = false;
  const workers = Array.from({ length: WORKERS }, (_, index) =>
    work(new QueueClient(cluster, index), `worker-${index}`, () => isOver),
  );
  const producer = new QueueClient(cluster, 1);
  const adding = (async () => {
    const session = String(await producer.askUntilKnown('PXKV.SESSION', 'OPEN'));
    while (!adds.signal.aborted || jobs < JOBS_MIN) {
      jobs += 1;
      await producer.askUntilKnown('PXKV.ONCE', session, String(jobs), 'RPUSH', 'jobs', String(jobs));
    }
  })();
  for (let kill = 0; kill < KILLS; kill += 1) {
    const before = jobs;
    await eventually('some jobs are added', () => jobs > before + JOBS_MIN / 4);
    const leader = await cluster.leader();
    await cluster.kill(leader);
    await eventually('the others go on', () => jobs > before + JOBS_MIN / 2);
    cluster.restart(leader);
    await cluster.allReady();
  }
  adds.abort();
  await adding;
  await eventually('all jobs are done', async () => (await producer.ask('LLEN', 'done')) === jobs);
  isOver = true;
  await Promise.all(workers);
  const done = (await producer.askUntilKnown('LRANGE', 'done', '0', '-1')) as readonly string[];
  producer.close();
  assert.deepEqual(
    done.map(Number).toSorted((left, right) => left - right),
    Array.from({ length: jobs }, (_, index) => index + 1),
  );
  await cluster.assertSameState();
});
