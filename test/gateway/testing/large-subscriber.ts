/**
 * A subscriber with a channel for each user, whose guests keep joining and leaving while messages flow. It
 * never reconnects, and checks every confirmation and message.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { Redis } from 'ioredis';
import { eventually } from '../../../node/lib/testing/eventually.ts';

const COMMANDS = {
  channel: { join: 'subscribe', leave: 'unsubscribe', publish: 'publish', suffix: '' },
  pattern: { join: 'psubscribe', leave: 'punsubscribe', publish: 'publish', suffix: '*' },
  shard: { join: 'ssubscribe', leave: 'sunsubscribe', publish: 'spublish', suffix: '' },
} as const;

/** The users that get messages are spread evenly over all of them. */
const ACTIVE_USERS = 20;
const GUESTS = 5;

export class LargeSubscriber {
  readonly #commands: (typeof COMMANDS)[keyof typeof COMMANDS];
  readonly #prefix: string;
  readonly #users: number;
  readonly #subscriber: Redis;
  readonly #publisher: Redis;
  /** The payloads of each channel. Messages have no order across shards. */
  readonly #due = new Map<string, string[]>();
  readonly #heard = new Map<string, string[]>();
  #dueCount = 0;
  #heardCount = 0;
  #guests = 0;
  #isStopped = false;
  #failure: unknown;
  #running: Promise<unknown> | undefined;

  static async start(
    t: TestContext,
    port: number,
    kind: keyof typeof COMMANDS,
    users: number,
  ): Promise<LargeSubscriber> {
    const self = new LargeSubscriber(port, kind, users);
    t.after(() => [self.#subscriber, self.#publisher].forEach((client) => client.disconnect()));
    const { join, suffix } = self.#commands;
    const names = Array.from({ length: users }, (_, user) => self.#channelOf(user) + suffix);
    assert.equal(await self.#subscriber.call(join, names), users);
    self.#running = Promise.all([self.#publishToUsers(), self.#changeGuests()]).catch(
      (error: unknown) => (self.#failure = error),
    );
    return self;
  }

  private constructor(port: number, kind: keyof typeof COMMANDS, users: number) {
    this.#commands = COMMANDS[kind];
    this.#prefix = `${kind}-${users}:`;
    this.#users = users;
    this.#subscriber = new Redis({ port, retryStrategy: () => null });
    this.#publisher = new Redis({ port, retryStrategy: () => null });
    const hear = (channel: string, payload: string): void => {
      append(this.#heard, channel, payload);
      this.#heardCount += 1;
    };
    this.#subscriber.on('message', hear).on('smessage', hear);
    this.#subscriber.on('pmessage', (_pattern: string, channel: string, payload: string) =>
      hear(channel, payload),
    );
  }

  get isClosed(): boolean {
    return this.#subscriber.status === 'end';
  }

  /** Waits until further guests have come and gone. */
  async works(): Promise<void> {
    const guests = this.#guests + 2 * GUESTS;
    await this.#until('guests come and go', () => this.#guests > guests);
  }

  async finish(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
    await this.#until('all messages arrive', () => this.#heardCount >= this.#dueCount);
    assert.deepEqual(this.#heard, this.#due, 'SubscriberMissesNothing');
  }

  async #until(what: string, condition: () => boolean): Promise<void> {
    await eventually(what, () => this.isClosed || this.#failure !== undefined || condition());
    assert(!this.isClosed, `the subscriber of ${this.#prefix}* was disconnected`);
    assert.ifError(this.#failure);
  }

  /** Each name has 40 bytes. */
  #channelOf(user: number): string {
    return this.#prefix + String(user).padStart(40 - this.#prefix.length, '0');
  }

  async #publishToUsers(): Promise<void> {
    for (let turn = 0; !this.#isStopped; turn += 1)
      await this.#publish(Math.floor(((turn % ACTIVE_USERS) * (this.#users - 1)) / (ACTIVE_USERS - 1)));
  }

  async #changeGuests(): Promise<void> {
    const { join, leave, publish, suffix } = this.#commands;
    for (; !this.#isStopped; this.#guests += 1) {
      const guest = this.#users + this.#guests;
      const count = this.#users + Math.min(this.#guests, GUESTS) + 1;
      assert.equal(await this.#subscriber.call(join, this.#channelOf(guest) + suffix), count);
      if (this.#guests < GUESTS) continue;
      const oldest = this.#channelOf(guest - GUESTS);
      await this.#publish(guest - GUESTS);
      await this.#until('the guest has its message', () => this.#heard.has(oldest));
      assert.equal(await this.#subscriber.call(leave, oldest + suffix), count - 1);
      await this.#publisher.call(publish, oldest, 'too late');
    }
  }

  async #publish(user: number): Promise<void> {
    const payload = String((this.#dueCount += 1));
    append(this.#due, this.#channelOf(user), payload);
    await this.#publisher.call(this.#commands.publish, this.#channelOf(user), payload);
  }
}

function append(lists: Map<string, string[]>, channel: string, payload: string): void {
  const list = lists.get(channel) ?? [];
  list.push(payload);
  lists.set(channel, list);
}
