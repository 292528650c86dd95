/**
 * Workers that pop jobs from two long queues, of which one has each value of `unconfirmed-pops`. They
 * reconnect after any failure, and also now and then between two jobs, as a worker does that is restarted.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import type { RealCluster } from '../../testing/real-cluster.ts';
import { RespConnection, valueOf } from '../../testing/resp-connection.ts';

/** The first split moves its hash slot. */
const QUEUE = '{a}jobs';
const SETTINGS = ['return', 'drop'];
const JOBS = 50_000;
const JOB_MS = 10;
const JOBS_PER_CONNECTION = 40;
const FILL = "for job = 1, ARGV[1] do redis.call('RPUSH', KEYS[1], job) end";

export class BusyWorkers {
  /** The jobs that were delivered, for each database. */
  readonly #done: number[][] = SETTINGS.map(() => []);
  readonly #loops: Promise<void>[] = [];
  #isStopping = false;

  /** Fills the queues through the first port, and starts two workers for each queue on every port. */
  static async start(t: TestContext, ports: readonly number[]): Promise<BusyWorkers> {
    const workers = new BusyWorkers();
    t.after(() => void (workers.#isStopping = true));
    for (const [database, setting] of SETTINGS.entries()) {
      const replies = await exchange(ports[0] as number, database, [
        ['CONFIG', 'SET', `db${database}-unconfirmed-pops`, setting],
        ['EVAL', FILL, '1', QUEUE, String(JOBS)],
      ]);
      assert.deepEqual(replies, ['OK', null]);
      for (const port of [...ports, ...ports]) workers.#loops.push(workers.#work(port, database));
    }
    await workers.work();
    return workers;
  }

  /** Waits until more jobs of each queue are done. */
  async work(): Promise<void> {
    const goals = this.#done.map(({ length }) => length + 100);
    await eventually('the workers get jobs', () =>
      this.#done.every(({ length }, at) => length >= goals[at]!),
    );
  }

  /** Stops the workers. Each job must be done or queued exactly once, and no replica may have had a doubt. */
  async finish(port: number, clusters: readonly RealCluster[]): Promise<void> {
    await this.work();
    this.#isStopping = true;
    await Promise.all(this.#loops);
    for (const cluster of clusters) {
      await eventually('no pop is undecided', async () => {
        const [info] = await exchange(cluster.address(0).redisPort, 0, [['INFO', 'memory']]);
        return /mem_blocked_clients:0\r/.test(info as string);
      });
      const lines = cluster.indexes.flatMap((index) => cluster.lines(index));
      assert.deepEqual(
        lines.filter((line) => / popped from /.test(line)),
        [],
      );
    }
    for (const [database, done] of this.#done.entries()) {
      const [queued] = await exchange(port, database, [['LRANGE', QUEUE, '0', '-1']]);
      const jobs = [...done, ...(queued as string[]).map(Number)];
      assert.deepEqual([jobs.length, new Set(jobs).size], [JOBS, JOBS], SETTINGS[database]);
    }
  }

  async #work(port: number, database: number): Promise<void> {
    while (!this.#isStopping) {
      const connection = await RespConnection.open(port).catch(unlessRefused);
      let isServed = (await connection?.ask('SELECT', String(database))) === '+OK\r\n';
      for (let count = 0; isServed && count < JOBS_PER_CONNECTION && !this.#isStopping; count += 1) {
        const pop = count % 2 === 0 ? ['BRPOP', QUEUE, '2'] : ['RPOP', QUEUE];
        const job = /^[*$].*\r\n(\d+)\r\n$/s.exec((await connection?.ask(...pop)) ?? '')?.[1];
        isServed = job !== undefined;
        if (isServed) this.#done[database]?.push(Number(job));
        await pause(JOB_MS);
      }
      connection?.close();
      await pause(JOB_MS);
    }
  }
}

function unlessRefused(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ECONNREFUSED' && error.code !== 'ECONNRESET') throw error;
}

async function exchange(port: number, database: number, requests: readonly string[][]): Promise<unknown[]> {
  const connection = await RespConnection.open(port);
  const replies = await connection.pipeline([['SELECT', String(database)], ...requests]);
  connection.close();
  return replies.slice(1).map((reply) => valueOf(String(reply)));
}
