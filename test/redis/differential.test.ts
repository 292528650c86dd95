/**
 * Sends the same random requests to PaxosKV and to a real Redis, if one is installed. The replies must match
 * byte for byte. The table below lists the intentional differences, which are checked on both servers.
 */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import * as fc from '../../node/lib/testing/fast-check.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { type RawReply, RespConnection, valueOf } from '../testing/resp-connection.ts';
import { requestArbitrary, type Words } from '../testing/requests.arbitrary.ts';
import { isSameApartFromOrderAndClock } from '../testing/same-reply.ts';

const RUNS = { numRuns: Number(process.env['PAXOSKV_TEST_RUNS'] ?? 250) };

interface Difference {
  readonly why: string;
  readonly before: readonly Words[];
  readonly request: Words;
  readonly ours: string;
  readonly redis: string;
}

const ABORTED = '*-1\r\n';

const ABSENT_WATCHED_KEY = [['FLUSHALL'], ['FLUSHDB'], ['SWAPDB', '0', '1']].map((words): Difference => ({
  why: `${words[0]} aborts a transaction that watches a key, even if that key does not exist`,
  before: [['SET', 'b', '1'], ['WATCH', 'a'], words, ['MULTI'], ['SET', 'c', '1']],
  request: ['EXEC'],
  ours: ABORTED,
  redis: '*1\r\n+OK\r\n',
}));

/** All cases in which PaxosKV replies differently on purpose. */
const DIFFERENCES: readonly Difference[] = [
  {
    why: 'encodings are derived from the value, for we keep all alike',
    before: [
      ['SET', 'a', '1'],
      ['APPEND', 'a', '2'],
    ],
    request: ['OBJECT', 'ENCODING', 'a'],
    ours: '$3\r\nint\r\n',
    redis: '$3\r\nraw\r\n',
  },
  {
    why: 'no object is shared',
    before: [['SET', 'a', '1']],
    request: ['OBJECT', 'REFCOUNT', 'a'],
    ours: ':1\r\n',
    redis: ':2147483647\r\n',
  },
  {
    why: 'MULTI queues a wrong subcommand, and EXEC answers with its error',
    before: [['MULTI']],
    request: ['OBJECT', 'nonsense', 'a'],
    ours: '+QUEUED\r\n',
    redis: "-ERR unknown subcommand 'nonsense'. Try OBJECT HELP.\r\n",
  },
  {
    why: 'a zero byte does not end a text that is quoted',
    before: [],
    request: ['nonsense', 'a\0b'],
    ours: "-ERR unknown command 'nonsense', with args beginning with: 'a\0b' \r\n",
    redis: "-ERR unknown command 'nonsense', with args beginning with: 'a' \r\n",
  },
  {
    why: 'a key whose expiry time has passed when it is set is never there',
    before: [['SET', 'a', '1', 'PXAT', '1']],
    request: ['DBSIZE'],
    ours: ':0\r\n',
    redis: ':1\r\n',
  },
  ...ABSENT_WATCHED_KEY,
];

/** Excludes random requests that would hit one of the differences above. */
function isExcluded(words: Words): boolean {
  const [name, ...args] = words.map((word) => word.toUpperCase());
  if (name === 'NONSENSE') return args.some((word) => word.includes('\0'));
  return name === 'OBJECT' && !(args[0] === 'FREQ' && args.length === 2);
}

interface Step {
  /** Which of the two connections sends the request. */
  readonly connection: 0 | 1;
  readonly words: Words;
}

function stepsOf({ before, request }: Difference): Step[] {
  return [...before, request].map((words) => ({ connection: 0, words }));
}

/** Whether a database was flushed or swapped while the connection of the step at `end` was watching keys. */
function followsWatchedFlush(steps: readonly Step[], replies: readonly RawReply[], end: number): boolean {
  const withQueuedFlush = new Set<Step['connection']>();
  let isWatching = false;
  let wasFlushed = false;
  for (const [index, { connection, words }] of steps.slice(0, end).entries()) {
    const [name = ''] = words;
    const reply = replies[index] ?? '';
    const isOk = reply === '+OK\r\n';
    const isFlush = ['FLUSHALL', 'FLUSHDB', 'SWAPDB'].includes(name);
    const endsTransaction = name === 'EXEC' ? !reply.startsWith('-ERR') : name === 'DISCARD' && isOk;
    if (isFlush && reply === '+QUEUED\r\n') withQueuedFlush.add(connection);
    const runsQueuedFlush = endsTransaction && withQueuedFlush.delete(connection) && /^\*\d/.test(reply);
    if ((isFlush && isOk) || runsQueuedFlush) wasFlushed = isWatching;
    if (connection !== steps[end]?.connection) continue;
    if (name === 'WATCH' && isOk) isWatching = true;
    else if (endsTransaction || (name === 'UNWATCH' && isOk)) isWatching = wasFlushed = false;
  }
  return wasFlushed;
}

const historyArbitrary: fc.Arbitrary<Step[]> = fc.array(
  fc.record({
    connection: fc.constantFrom(0 as const, 0 as const, 0 as const, 1 as const),
    words: requestArbitrary.filter((words) => !isExcluded(words)),
  }),
  { minLength: 1, maxLength: 60 },
);

/** Two connections to one server, whose state is reset between histories. */
class Peer {
  readonly #connections: readonly RespConnection[];

  static async open(t: TestContext, port: number): Promise<Peer> {
    const connections = await Promise.all([RespConnection.open(port), RespConnection.open(port)]);
    t.after(() => connections.forEach((connection) => connection.close()));
    return new Peer(connections);
  }

  private constructor(connections: readonly RespConnection[]) {
    this.#connections = connections;
  }

  async forget(): Promise<void> {
    for (const connection of this.#connections) {
      await connection.pipeline([['DISCARD'], ['UNWATCH'], ['SELECT', '0'], ['FLUSHALL']]);
    }
  }

  /** Consecutive steps of one connection are pipelined, and the other connection waits for their replies. */
  async run(steps: readonly Step[]): Promise<RawReply[]> {
    const replies: RawReply[] = [];
    for (let start = 0; start < steps.length;) {
      const connection = steps[start]?.connection ?? 0;
      let end = start;
      while (end < steps.length && steps[end]?.connection === connection) end += 1;
      const requests = steps.slice(start, end).map((step) => step.words);
      replies.push(...((await this.#connections[connection]?.pipeline(requests)) ?? []));
      start = end;
    }
    return replies;
  }
}

test('random requests are answered as by a real Redis, byte for byte', { skip: missing() }, async (t) => {
  const [ours, redis] = await openBoth(t);
  await fc.assert(
    fc.property(historyArbitrary, async (steps) => {
      await Promise.all([ours.forget(), redis.forget()]);
      const [mine, theirs] = await Promise.all([ours.run(steps), redis.run(steps)]);
      for (const [index, { words }] of steps.entries()) {
        const [a, b] = [mine[index], theirs[index]];
        // See `ABSENT_WATCHED_KEY`. Only Redis has run the transaction, so the data differs from here on.
        if (
          words[0] === 'EXEC' &&
          a === ABORTED &&
          /^\*\d/.test(b ?? '') &&
          followsWatchedFlush(steps, theirs, index)
        )
          return;
        assert.ok(
          areSame(words, a, b),
          `${JSON.stringify(words)}: ${JSON.stringify(a)}, Redis ${JSON.stringify(b)}`,
        );
      }
    }),
    { ...RUNS, examples: ABSENT_WATCHED_KEY.map((difference): [Step[]] => [stepsOf(difference)]) },
  );
});

test('where we differ from Redis on purpose, both do what the table says', { skip: missing() }, async (t) => {
  const [ours, redis] = await openBoth(t);
  for (const expected of DIFFERENCES) {
    await Promise.all([ours.forget(), redis.forget()]);
    const steps = stepsOf(expected);
    assert.equal((await ours.run(steps)).at(-1), expected.ours, expected.why);
    assert.equal((await redis.run(steps)).at(-1), expected.redis, expected.why);
  }
});

function areSame(words: Words, ours: RawReply, theirs: RawReply): boolean {
  if (ours === theirs || ours === undefined || theirs === undefined) return ours === theirs;
  return isSameApartFromOrderAndClock(words, valueOf(ours), valueOf(theirs));
}

async function openBoth(t: TestContext): Promise<[Peer, Peer]> {
  const cluster = await RealCluster.start(t, 1);
  const redisPort = await startRedis(t);
  return [await Peer.open(t, cluster.address(0).redisPort), await Peer.open(t, redisPort)];
}

function missing(): string | false {
  return existsSync(REDIS) ? false : `${REDIS} is not installed`;
}
