/** Clients that never reconnect or retry, and that notice every lost or repeated request or message. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { eventually, inTime } from '../../../node/lib/testing/eventually.ts';

/** A request of this size travels in pieces. */
const UPLOAD_BYTES = 1_500_000;
/** Without pauses, a standby on the same machine might never be close enough for a switchover. */
const PAUSE_MS = { short: 5, upload: 300 };

type Round = (client: Redis, round: number) => Promise<unknown>;

const ROUNDS: Readonly<Record<string, Round>> = {
  counter: async (client, round) => assert.equal(await client.incr('counter'), round),
  read: async (client) => assert.equal(await client.get('absent'), null),
  pipeline: async (client, round) => {
    const replies = await Promise.all([client.get('piped'), client.incr('piped'), client.get('piped')]);
    assert.deepEqual(replies.map(Number), [round - 1, round, round]);
  },
  transaction: async (client, round) => {
    const replies = await client.multi().incr('credit').decr('debit').exec();
    assert.deepEqual(replies?.flat(), [null, round, null, -round]);
  },
  upload: async (client, round) => {
    const script = "redis.call('SET', KEYS[1], ARGV[1]) return {redis.call('INCR', KEYS[2]), #ARGV[1]}";
    assert.deepEqual(await client.eval(script, 2, 'large', 'uploads', 'x'.repeat(UPLOAD_BYTES)), [
      round,
      UPLOAD_BYTES,
    ]);
  },
  push: (client, round) => client.rpush('jobs', round),
  pop: async (client, round) => assert.deepEqual(await client.blpop('jobs', 0), ['jobs', String(round)]),
  publish: (client, round) => client.publish('news', String(round)),
};

export class GatewayLoad {
  readonly #rounds = new Map(Object.keys(ROUNDS).map((name) => [name, 0]));
  readonly #running = new Map<string, Promise<unknown>>();
  readonly #errors: string[] = [];
  readonly #messages: number[] = [];

  static async start(t: TestContext, port: number): Promise<GatewayLoad> {
    const load = new GatewayLoad();
    const connect = (): Redis => {
      const client = new Redis({ host: '127.0.0.1', port, retryStrategy: () => null });
      t.after(() => client.disconnect());
      return client.on('error', (error) => load.#errors.push(String(error)));
    };
    await connect()
      .on('message', (_channel, text) => load.#messages.push(Number(text)))
      .subscribe('news');
    for (const [name, round] of Object.entries(ROUNDS))
      load.#running.set(
        name,
        load
          .#repeat(name, round, connect())
          .catch((error: unknown) => load.#errors.push(`${name}: ${String(error)}`)),
      );
    return load;
  }

  /** Waits until each client has completed a round that it began after this call. */
  async works(): Promise<void> {
    const before = new Map(this.#rounds);
    await eventually(
      () => `all clients make progress: ${[...this.#rounds].join(' ')}`,
      () => {
        assert.deepEqual(this.#errors, []);
        return before.entries().every(([name, rounds]) => (this.#rounds.get(name) ?? 0) > rounds + 1);
      },
    );
  }

  /** Stops the clients in reverse order, so that the last pop still gets a job. */
  async finish(): Promise<void> {
    for (const [name, running] of [...this.#running].toReversed()) {
      this.#running.delete(name);
      await inTime(`the client ${name} stops`, running);
    }
    assert.deepEqual(this.#errors, []);
    const length = this.#rounds.get('publish') ?? 0;
    await eventually('the last message arrives', () => this.#messages.at(-1) === length);
    assert.deepEqual(
      this.#messages,
      Array.from({ length }, (_, index) => index + 1),
      'SubscriberMissesNothing',
    );
  }

  async #repeat(name: string, run: Round, client: Redis): Promise<void> {
    for (let round = 1; round === 1 || this.#running.has(name); round += 1) {
      await run(client, round);
      this.#rounds.set(name, round);
      if (name !== 'pop') await pause(name === 'upload' ? PAUSE_MS.upload : PAUSE_MS.short);
    }
  }
}
