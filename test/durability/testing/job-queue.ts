/**
 * A typical reliable queue: each worker moves a job to its own list before working on it, and checks that
 * list before it takes another job. The workers use no sessions.
 */
import assert from 'node:assert/strict';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import type { ExactlyOnce } from '../../examples/exactly-once.ts';
import { type ReplyValue, RespConnection, valueOf } from '../../testing/resp-connection.ts';
import type { Site, Workload } from './workload.ts';

/** They outpace the one producer, so that some of them are blocked when the leader is killed. */
const WORKERS = 4;
/** A session stores its reply, so a long list is read in pages. */
const PAGE_JOBS = 500;

class Worker {
  readonly #ports: readonly number[];
  readonly #list: string;
  #replica: number;
  #connection: RespConnection | undefined;

  constructor(ports: readonly number[], index: number) {
    this.#ports = ports;
    this.#list = `worker-${index}`;
    this.#replica = index;
  }

  /** Returns false if it has found no job. */
  async work(): Promise<boolean> {
    const begun = await this.#ask('LINDEX', this.#list, '0');
    if (begun === undefined) return false;
    const job = begun ?? (await this.#ask('BLMOVE', 'jobs', this.#list, 'LEFT', 'RIGHT', '1'));
    if (typeof job !== 'string') return false;
    await this.#ask('LMOVE', this.#list, 'done', 'LEFT', 'RIGHT');
    return true;
  }

  async drain(): Promise<void> {
    while (await this.work());
  }

  close(): void {
    this.#connection?.close();
    this.#connection = undefined;
  }

  /** Returns undefined if the outcome is not known. The next request then goes to another replica. */
  async #ask(...words: readonly string[]): Promise<ReplyValue | undefined> {
    try {
      this.#connection ??= await RespConnection.open(
        this.#ports[this.#replica % this.#ports.length] as number,
      );
      const reply = await this.#connection.ask(...words);
      const value = reply === undefined ? undefined : valueOf(reply);
      if (value !== undefined && !(value instanceof Error)) return value;
    } catch {
      // This replica is not listening, so try the next one.
    }
    this.close();
    this.#replica += 1;
    return undefined;
  }
}

async function doneJobs(redis: ExactlyOnce): Promise<number[]> {
  const done: number[] = [];
  for (;;) {
    const range = [done.length, done.length + PAGE_JOBS - 1].map(String);
    const page = (await redis.do('LRANGE', 'done', ...range)) as readonly string[];
    if (page.length === 0) return done;
    done.push(...page.map(Number));
  }
}

/** No job is lost, and none is done twice. */
export function jobQueue(site: Site): Workload {
  const producer = site.connect(1);
  const workers = Array.from({ length: WORKERS }, (_, index) => new Worker(site.ports, index));
  let jobs = 0;
  const addJob = async (): Promise<void> => {
    jobs += 1;
    await producer.do('RPUSH', 'jobs', String(jobs));
  };
  return {
    clients: [addJob, ...workers.map((worker) => () => worker.work())],
    async check() {
      await eventually('all jobs are done', async () => {
        await Promise.all(workers.map((worker) => worker.drain()));
        return Number(await producer.do('LLEN', 'done')) >= jobs;
      });
      for (const worker of workers) worker.close();
      const done = await doneJobs(producer);
      assert.deepEqual(
        done.toSorted((left, right) => left - right),
        Array.from({ length: jobs }, (_, index) => index + 1),
      );
    },
  };
}
