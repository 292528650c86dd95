/** Applications behind gateways that check the order of requests and the listings across shards. */
import { PIPELINE_ORDERS } from '../../lib/sharding/gateway-settings.ts';
import { Violation } from '../violation.ts';
import type { ApplicationConnection, Request, Value } from '../gateway/application-connection.ts';
import type { Applications } from '../gateway/applications.ts';
import { fixed } from '../gateway/program.ts';
import type { Random } from '../random.ts';
import { HASH_TAGS } from './hash-tags.ts';
import type { ShardWorld } from './world.ts';

const THINK_MEAN_MS = 10;
const PATTERN = '*round';
const KEYS = HASH_TAGS.map((tag) => `${tag}round`).toSorted();
const COPIES = HASH_TAGS.map((tag) => `${tag}copy`);
const PIPELINE_LENGTH_MAX = 24;

export class SpanningApplications {
  readonly #random: Random;
  readonly #world: ShardWorld;
  readonly #applications: Applications;
  readonly #order: (typeof PIPELINE_ORDERS)[number];
  /** With `auto`, `MSET` is refused, and `MGET` is atomic. */
  readonly #policy: 'auto' | 'divide';
  #cursor = '0';
  readonly #scanned = new Set<string>();

  constructor(random: Random, world: ShardWorld, applications: Applications) {
    this.#random = random;
    this.#world = world;
    this.#applications = applications;
    this.#order = random.pick(PIPELINE_ORDERS);
    this.#policy = random.fork('policy').pick(['auto', 'divide']);
    world.count(`pipeline order ${this.#order}`);
    world.count(`cross-slot commands ${this.#policy}`);
  }

  prepare(): ApplicationConnection {
    const connection = this.#applications.connect();
    connection.send([
      fixed(['CONFIG', 'SET', 'pipeline-order', this.#order, 'cross-slot-commands', this.#policy]),
      ...[...KEYS, ...COPIES].map((key) => fixed(['SET', key, '0'])),
    ]);
    return connection;
  }

  runUntil(endMs: number): void {
    const keys = this.#random.shuffle(KEYS).slice(0, 2);
    let rounds = 0;
    this.#repeat(endMs, () => {
      const round = String((rounds += 1));
      const [first, last] = keys.map((key): Request => ({
        words: ['INCR', key],
        invariant: 'RunsExactlyOnce',
        expect: () => round,
      }));
      const writes =
        this.#policy === 'divide'
          ? [['MSET', ...COPIES.flatMap((key) => [key, round])]]
          : COPIES.map((key) => ['SET', key, round]);
      return [first as Request, ...writes.map((words) => fixed(words)), last as Request];
    });
    if (this.#order === 'connection') this.#repeat(endMs, () => readBackward(keys));
    if (this.#order === 'connection' && this.#policy === 'auto')
      this.#repeat(endMs, () => [readAtomically()]);
    this.#countInPipelines(endMs);
    this.#repeat(endMs, () => [this.#random.chance(0.3) ? listKeys() : this.#scan()]);
  }

  /** It does not wait for its replies, so that its requests are in flight at any step of a split. */
  #countInPipelines(endMs: number): void {
    const { time } = this.#world;
    const random = this.#random;
    const connection = this.#applications.connect();
    const counts = new Map<string, number>();
    const increment = (key: string): Request => {
      const count = (counts.get(key) ?? 0) + 1;
      counts.set(key, count);
      return { words: ['INCR', key], invariant: 'SlotOrderHolds', expect: () => String(count) };
    };
    const send = (): void => {
      if (time.now >= endMs || connection.record.wire.isClosed) return;
      if (connection.unanswered.length < PIPELINE_LENGTH_MAX)
        connection.send(
          Array.from({ length: random.integer(1, 4) }, () => increment(`${random.pick(HASH_TAGS)}hits`)),
        );
      time.schedule(random.exponential(THINK_MEAN_MS / 2), send);
    };
    send();
  }

  #repeat(endMs: number, draw: () => Request[]): void {
    const { time } = this.#world;
    const connection = this.#applications.connect();
    connection.onIdle = () =>
      time.schedule(this.#random.exponential(THINK_MEAN_MS), () => {
        if (time.now < endMs && !connection.record.wire.isClosed) connection.send(draw());
      });
    connection.send(draw());
  }

  #scan(): Request {
    const expect = (reply: Value): Value => {
      if (!Array.isArray(reply)) return ['a cursor', 'keys'];
      const [cursor, keys] = reply as [string, string[]];
      this.#cursor = cursor;
      for (const key of keys) this.#scanned.add(key);
      if (cursor !== '0') return reply;
      const missed = KEYS.find((key) => !this.#scanned.has(key));
      if (missed !== undefined)
        throw new Violation(`ListingIsComplete: a scan through a gateway has missed ${missed}`);
      this.#world.count('scan through a gateway');
      this.#scanned.clear();
      return reply;
    };
    return { words: ['SCAN', this.#cursor, 'MATCH', PATTERN], invariant: 'ListingIsComplete', expect };
  }
}

/**
 * Another connection increments the first key, sets the copies, and increments the last key. No value may
 * therefore be behind one that is written after it.
 */
function readBackward(keys: readonly string[]): Request[] {
  let least = 0;
  const expect = (reply: Value): Value => String((least = Math.max(least, Number(reply))));
  const [first, last] = keys.map((key): Request => ({
    words: ['GET', key],
    invariant: 'RunsInOrder',
    expect,
  }));
  const expectCopies = (reply: Value): Value => {
    if (hasGivenUp(reply)) return reply;
    const due = COPIES.map((_key, at) => Math.max(least, Number(reply?.[at])));
    least = Math.max(...due);
    return due.map(String);
  };
  return [
    last as Request,
    { words: ['MGET', ...COPIES], invariant: 'RunsInOrder', expect: expectCopies },
    first as Request,
  ];
}

/** The copies are set one after another, so a later one is never ahead, and the last is at most a round behind. */
function readAtomically(): Request {
  const expect = (reply: Value): Value => {
    if (hasGivenUp(reply)) return reply;
    const newest = Number(reply?.[0]);
    const behind = COPIES.findIndex((_key, at) => Number(reply?.[at]) !== newest);
    return COPIES.map((_key, at) => String(behind >= 0 && at >= behind ? newest - 1 : newest));
  };
  return { words: ['MGET', ...COPIES], invariant: 'DividedReadIsAtomic', expect };
}

function hasGivenUp(reply: Value): boolean {
  return typeof reply === 'string' && reply.startsWith('-TRYAGAIN ');
}

function listKeys(): Request {
  return {
    words: ['KEYS', PATTERN],
    invariant: 'ListingIsComplete',
    expect: (reply) =>
      reply?.length === KEYS.length && KEYS.every((key) => reply.includes(key)) ? reply : KEYS,
  };
}
