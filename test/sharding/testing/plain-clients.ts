/**
 * Clients without cluster mode that never reconnect or retry, and that notice every lost or repeated request.
 */
import assert from 'node:assert/strict';
import type { EventEmitter } from 'node:events';
import { createRequire } from 'node:module';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { folderOf } from '../../programs/testing/languages.ts';

interface Worker extends EventEmitter {
  close(isForced?: boolean): Promise<void>;
}

/** BullMQ is installed with the other programs, by `installAll`, and so its own types are not available. */
interface BullMq {
  readonly Queue: new (
    name: string,
    options: object,
  ) => { addBulk(jobs: object[]): Promise<{ id: string }[]> };
  readonly Worker: new (name: string, work: () => Promise<void>, options: object) => Worker;
}

/** Each of four shards owns one of these hash tags. */
const TAGS = ['{a}', '{b}', '{c}', '{d}'];
/** Without pauses, a target on the same machine might never catch up. */
const PAUSE_MS = 30;
/** This allows for restarts and elections on a busy machine. */
const PROGRESS_MS_MAX = 60_000;

export class PlainClients {
  readonly #bullMq = createRequire(`${folderOf('node')}/`)('bullmq') as BullMq;
  readonly #t: TestContext;
  readonly #options: { readonly port: number; readonly password: string };
  readonly #errors: string[] = [];
  readonly #rounds = new Map<string, number>();
  readonly #loops: Promise<unknown>[] = [];
  readonly #workers: Worker[] = [];
  readonly #jobs = new Map(TAGS.map((tag) => [tag, 0]));
  readonly #stopped = new AbortController();

  constructor(t: TestContext, port: number, password: string) {
    this.#t = t;
    this.#options = { port, password };
    const [piped, atomic, producer] = [this.connect(), this.connect(), this.connect()];
    this.#repeat('pipeline', async (tag, round) => {
      const key = `${tag}piped`;
      const replies = await Promise.all([piped.get(key), piped.incr(key), piped.incr(key), piped.decr(key)]);
      assert.deepEqual(replies.map(Number), [round - 1, round, round + 1, round]);
    });
    this.#repeat('transaction', async (tag, round) => {
      const replies = await atomic.multi().incr(`${tag}credit`).decr(`${tag}debit`).exec();
      assert.deepEqual(replies?.flat(), [null, round, null, -round]);
    });
    const queues = new Map(TAGS.map((tag) => [tag, new this.#bullMq.Queue(tag, { connection: producer })]));
    this.#repeat('jobs', async (tag, round) => {
      const jobs = await queues
        .get(tag)
        ?.addBulk([{ name: 'job', data: round, opts: { removeOnComplete: true } }]);
      assert.equal(jobs?.[0]?.id, String(round));
    });
    for (const tag of TAGS) this.#startWorker(tag);
  }

  connect(): Redis {
    const client = new Redis({
      ...this.#options,
      host: '127.0.0.1',
      retryStrategy: () => null,
      maxRetriesPerRequest: null,
    });
    this.#t.after(() => client.disconnect());
    return client.on('error', (error) => this.#errors.push(String(error)));
  }

  /** Waits until each client has completed a round that it began after this call. */
  async work(): Promise<void> {
    const before = [...this.#rounds];
    await this.#until(() => before.every(([name, rounds]) => (this.#rounds.get(name) ?? 0) > rounds + 1));
  }

  async finish(): Promise<void> {
    this.#stopped.abort();
    await Promise.all(this.#loops);
    await this.#until(() => this.#jobs.values().every((done) => done === this.#rounds.get('jobs')));
    await Promise.all(this.#workers.map((worker) => worker.close()));
  }

  #startWorker(tag: string): void {
    const worker = new this.#bullMq.Worker(tag, () => Promise.resolve(), { connection: this.connect() });
    worker.on('error', (error) => this.#errors.push(String(error)));
    worker.on('completed', ({ data }: { data: number }) => {
      if (this.#jobs.get(tag) !== data - 1) this.#errors.push(`job ${data} of ${tag} is out of order`);
      this.#jobs.set(tag, data);
    });
    this.#workers.push(worker);
    this.#t.after(() => worker.close(true));
  }

  #repeat(name: string, run: (tag: string, round: number) => Promise<void>): void {
    const loop = async (): Promise<void> => {
      for (let round = 1; !this.#stopped.signal.aborted; round += 1) {
        await Promise.all(TAGS.map((tag) => run(tag, round)));
        this.#rounds.set(name, round);
        await pause(PAUSE_MS);
      }
    };
    this.#rounds.set(name, 0);
    this.#loops.push(loop().catch((error: unknown) => this.#errors.push(`${name}: ${String(error)}`)));
  }

  async #until(isDone: () => boolean): Promise<void> {
    await eventually(
      () => `the clients make progress: ${[...this.#rounds, ...this.#jobs].join(' ')}`,
      () => {
        assert.deepEqual(this.#errors, []);
        return isDone();
      },
      PROGRESS_MS_MAX,
    );
  }
}
