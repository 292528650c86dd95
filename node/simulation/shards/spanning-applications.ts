/** Applications behind gateways that check the order of requests and the listings across shards. */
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

export class SpanningApplications {
  readonly #random: Random;
  readonly #world: ShardWorld;
  readonly #applications: Applications;
  #cursor = '0';
  readonly #scanned = new Set<string>();

  constructor(random: Random, world: ShardWorld, applications: Applications) {
    this.#random = random;
    this.#world = world;
    this.#applications = applications;
  }

  createKeys(): ApplicationConnection {
    const connection = this.#applications.connect();
    connection.send(KEYS.map((key) => fixed(['SET', key, '0'])));
    return connection;
  }

  runUntil(endMs: number): void {
    const keys = this.#random.shuffle(KEYS).slice(0, 2);
    let rounds = 0;
    this.#repeat(endMs, () => {
      const round = String((rounds += 1));
      return keys.map((key) => ({ words: ['INCR', key], invariant: 'RunsExactlyOnce', expect: () => round }));
    });
    this.#repeat(endMs, () => readBackward(keys));
    this.#repeat(endMs, () => [this.#random.chance(0.3) ? listKeys() : this.#scan()]);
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

/** Another connection increments the keys in their order, so no key may be behind the one after it. */
function readBackward(keys: readonly string[]): Request[] {
  let least = 0;
  const expect = (reply: Value): Value => String((least = Math.max(least, Number(reply))));
  return keys.toReversed().map((key) => ({ words: ['GET', key], invariant: 'RunsInOrder', expect }));
}

function listKeys(): Request {
  return {
    words: ['KEYS', PATTERN],
    invariant: 'ListingIsComplete',
    expect: (reply) =>
      reply?.length === KEYS.length && KEYS.every((key) => reply.includes(key)) ? reply : KEYS,
  };
}
