/** A model of a replica that finishes its requests in order, with clients that ask the real queue. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FairQueue, type Share } from './fair-queue.ts';

const WINDOW = 2_500;

interface Request {
  readonly client: Client;
  readonly submittedAt: number;
}

class Replica {
  /** The work that has been done, which serves as the clock. */
  now = 0;
  inFlight = 0;
  mostInFlight = 0;
  readonly requests: Request[] = [];
  readonly #tasks: (() => void)[] = [];
  readonly queue = new FairQueue(
    () => this.inFlight < WINDOW,
    (task) => this.#tasks.push(task),
  );

  work(until: number): void {
    while (this.now < until) {
      const { client, submittedAt } = this.requests.shift() ?? assert.fail('the replica is idle');
      this.now += client.work;
      this.inFlight -= client.work;
      this.queue.noteExecuted(client.work - 1);
      client.answer(this.now - submittedAt);
      this.queue.review();
      for (const task of this.#tasks.splice(0)) task();
    }
  }
}

/** Keeps `depth` requests outstanding. Each has the size 1, whatever work it does. */
class Client {
  readonly work: number;
  readonly latencies: number[] = [];
  readonly #replica: Replica;
  readonly #share: Share;
  readonly #unread: number[];
  readonly #onAnswer: (() => void) | undefined;

  constructor(replica: Replica, work: number, depth: number, onAnswer?: () => void) {
    this.#replica = replica;
    this.work = work;
    this.#onAnswer = onAnswer;
    this.#unread = Array.from({ length: depth }, () => replica.now);
    this.#share = replica.queue.open(() => this.#submit());
    this.#submit();
  }

  get served(): number {
    return this.latencies.length * this.work;
  }

  answer(latency: number): void {
    this.#replica.queue.noteAnswered(this.#share);
    this.latencies.push(latency);
    if (this.#onAnswer !== undefined) return this.#onAnswer();
    this.send();
  }

  send(): void {
    this.#unread.push(this.#replica.now);
    this.#submit();
  }

  #submit(): void {
    const replica = this.#replica;
    while (this.#unread.length > 0 && replica.queue.admits(this.#share, () => this.work)) {
      replica.queue.noteSubmitted(1);
      replica.requests.push({ client: this, submittedAt: this.#unread.shift() as number });
      replica.inFlight += this.work;
      replica.mostInFlight = Math.max(replica.mostInFlight, replica.inFlight);
    }
  }
}

function crowd(replica: Replica, clients: number, work: number, depth: number): Client[] {
  return Array.from({ length: clients }, () => new Client(replica, work, depth));
}

for (const [load, work, depth] of [
  ['deep pipelines', 2, 1_000],
  ['long scripts', 5_000, 1],
  ['pipelines of long scripts', 5_000, 100],
] as const) {
  test(`beside 100 clients with ${load}, a light client waits only for what is in flight`, () => {
    const replica = new Replica();
    crowd(replica, 100, work, depth);
    replica.work(200 * work + 100_000);
    const light = new Client(replica, 2, 1);
    replica.work(replica.now + 400 * work + 100_000);
    assert.ok(light.latencies.length > 20);
    assert.ok(Math.max(...light.latencies) <= 2 * (WINDOW + work), String(Math.max(...light.latencies)));
    assert.ok(replica.mostInFlight < WINDOW + work);
  });
}

for (const isEstablished of [true, false]) {
  const which = isEstablished ? 'an established' : 'a new';
  test(`when many clients begin long scripts at once, ${which} light client does not wait for all`, () => {
    const replica = new Replica();
    let light = isEstablished ? new Client(replica, 2, 1) : undefined;
    if (isEstablished) replica.work(100_000);
    crowd(replica, 50, 5_000, 1);
    light ??= new Client(replica, 2, 1);
    replica.work(replica.now + 2_000_000);
    const longest = light.latencies.reduce((left, right) => Math.max(left, right));
    assert.ok(longest <= 2 * (WINDOW + 5_000), String(longest));
  });
}

test('beside 100 deep pipelines, the first long script of a new client waits for a few turns at most', () => {
  const replica = new Replica();
  crowd(replica, 100, 2, 1_000);
  replica.work(200_000);
  const client = new Client(replica, 20_000, 1, () => undefined);
  replica.work(replica.now + 250_000);
  assert.equal(client.latencies.length, 1);
});

test('when a pool of idle connections wakes up beside busy ones, each of them is served soon', () => {
  const replica = new Replica();
  const pool = crowd(replica, 200, 20, 0);
  crowd(replica, 2, 2, 1_000);
  replica.work(1_000_000);
  for (const client of pool) client.send();
  replica.work(replica.now + 50_000);
  assert.equal(pool.filter(({ latencies }) => latencies.length === 0).length, 0);
});

test('clients get equal shares of the work, however much a request of theirs does', () => {
  const replica = new Replica();
  const clients = [2, 50, 4_000].flatMap((work) => crowd(replica, 3, work, 1_000));
  replica.work(1_800_000);
  for (const { served, work } of clients)
    assert.ok(served > 150_000 && served < 250_000, `${work}: ${served}`);
});

test('a stream of new connections does not starve a client that stays', () => {
  const replica = new Replica();
  const staying = new Client(replica, 500, 10);
  const connect = (): Client => new Client(replica, 100, 1, connect);
  for (let count = 0; count < 50; count += 1) connect();
  replica.work(500_000);
  const before = staying.served;
  replica.work(2_000_000);
  assert.ok(staying.served > before);
});

test('after a very long request, a client does not wait until all others have done as much', () => {
  const replica = new Replica();
  crowd(replica, 20, 50, 100);
  const client = new Client(replica, 1_000_000, 1);
  replica.work(4_000_000);
  assert.ok(client.latencies.length >= 2);
});
