/**
 * The requests of one connection, with a model of its keys. Apart from the queue of jobs, no other connection
 * uses those keys, so the model knows the only correct reply to each request.
 */
import type { Random } from '../random.ts';
import type { ApplicationConnection, Request, Value } from './application-connection.ts';
import type { Ledger } from './ledger.ts';
import type { GatewayWorld } from './world.ts';

export const PASSWORD = 'secret';
export const USERS = ['alice', 'bob'];
export const DATABASES = ['0', '1'];
export const QUEUE = 'jobs';
export const JOB_SET = '{jobs}set';
export const SORTED_JOBS = '{jobs}sorted';
export const CHANNEL = 'news';

const ABORTED = '-EXECABORT Transaction discarded because of previous errors.';
const COUNT_AND_PAD = "return redis.call('INCR', KEYS[1]) .. string.rep('.', ARGV[1])";
/** A wait may seem this much shorter than its timeout, because clocks drift. */
const CLOCK_TOLERANCE = 0.85;

/** The pops that never block. In the reply to each, the jobs are the strings with a slash. */
const PLAIN_POPS = [
  ['LPOP', QUEUE],
  ['RPOP', QUEUE, '2'],
  ['LMPOP', '1', QUEUE, 'LEFT', 'COUNT', '2'],
  ['SPOP', JOB_SET],
  ['SPOP', JOB_SET, '2'],
  ['ZPOPMIN', SORTED_JOBS],
  ['ZMPOP', '1', SORTED_JOBS, 'MAX', 'COUNT', '2'],
];

/** The keys of the connection with one prefix in one database. */
interface Keys {
  readonly counterKey: string;
  readonly textKey: string;
  counter: number;
  /** The increments that may or may not have been executed. */
  inDoubt: number;
  text: string | null;
}

/** The refusal of `MSET` while `cross-slot-commands` is `auto`. It must then have set no key. */
const UNDIVIDED = /^-CROSSSLOT .* to divide/;

function emptyKeys(name: string): Keys {
  return { counterKey: `${name}:counter`, textKey: `${name}:text`, counter: 0, inDoubt: 0, text: null };
}

/** A request with a reply that is known in advance. */
export function fixed(words: readonly string[], reply: Value = 'OK'): Request {
  return { words, invariant: 'StateCarriesOver', expect: () => reply };
}

function divided(words: readonly string[], expect: Request['expect']): Request {
  return { words, invariant: 'PartsRunOnce', expect };
}

export class Program {
  readonly #connection: ApplicationConnection;
  readonly #random: Random;
  readonly #world: GatewayWorld;
  readonly #ledger: Ledger;
  /** By database, and then by prefix. */
  readonly #databases: readonly (readonly Keys[])[];
  /** These four are the state after the last request that was drawn. */
  #database = 0;
  #prefix = 0;
  #user = 'default';
  #clientName: string | null = null;
  #serial = 0;

  constructor(connection: ApplicationConnection, random: Random, world: GatewayWorld, ledger: Ledger) {
    this.#connection = connection;
    this.#random = random;
    this.#world = world;
    this.#ledger = ledger;
    this.#databases = DATABASES.map(() =>
      world.options.keyPrefixes.map((prefix) => emptyKeys(prefix + connection.name)),
    );
  }

  get #keys(): Keys {
    return this.#databases[this.#database]?.[this.#prefix] as Keys;
  }

  /** Draws a few related requests. */
  draw(): Request[] {
    const prefixes = this.#world.options.keyPrefixes.length;
    if (prefixes > 1) this.#prefix = this.#random.integer(0, prefixes - 1);
    return this.#random.pick<() => Request[]>([
      () => [this.increment()],
      () => [this.#readCounter(), this.increment()],
      () => this.#scripts(),
      () => [this.#append(), this.#append()],
      () => [this.#append(), ...this.#readAndDelete()],
      () => this.#readAndDelete(),
      () => this.#transaction(),
      () => this.#watchedTransaction(),
      () => [this.#push()],
      () => [this.#random.chance(0.5) ? this.#pop() : this.#plainPop()],
      () => [this.#publish()],
      () => this.#changeState(),
      ...(prefixes > 1
        ? [() => this.#severalKeys(), () => this.#spreadPipeline(), () => this.#spreadPipeline()]
        : []),
    ])();
  }

  /** Returns the requests with which another connection checks the counters after this one has closed. */
  audit(database: string): Request[] {
    return (this.#databases[Number(database)] ?? []).map(({ counterKey, counter, inDoubt }) => ({
      words: ['GET', counterKey],
      invariant: 'RunsExactlyOnce',
      expect: (reply) =>
        Number(reply) >= counter && Number(reply) <= counter + inDoubt ? reply : String(counter),
    }));
  }

  increment(): Request {
    const keys = this.#keys;
    return {
      words: ['INCR', keys.counterKey],
      invariant: 'RunsExactlyOnce',
      expect: () => String((keys.counter += 1)),
      inDoubt: () => void (keys.inDoubt += 1),
    };
  }

  #readCounter(): Request {
    const keys = this.#keys;
    const expect = (): Value => (keys.counter === 0 ? null : String(keys.counter));
    return { words: ['GET', keys.counterKey], invariant: 'ReplayIsFaithful', expect };
  }

  /**
   * With a small budget, the first reply leaves room to run the second script, but not to keep its
   * reply.
   */
  #scripts(): Request[] {
    const isLong = this.#random.chance(this.#world.options.longShare);
    return (isLong ? [3_000, 20_000] : [0, 0]).map((bytes) => this.#script('.'.repeat(bytes)));
  }

  #script(padding: string): Request {
    const increment = this.increment();
    return {
      ...increment,
      words: ['EVAL', COUNT_AND_PAD, '1', this.#keys.counterKey, String(padding.length)],
      expect: (reply) => (increment.expect(reply) as string) + padding,
    };
  }

  #append(): Request {
    const keys = this.#keys;
    const suffix = this.#unique();
    return {
      words: ['APPEND', keys.textKey, suffix],
      invariant: 'RunsInOrder',
      expect: () => String((keys.text = (keys.text ?? '') + suffix).length),
    };
  }

  #readAndDelete(): Request[] {
    const keys = this.#keys;
    const remove = (): Value => {
      const count = keys.text === null ? '0' : '1';
      keys.text = null;
      return count;
    };
    const padding = this.#padding(30_000);
    return [
      { words: ['GET', keys.textKey], invariant: 'ReplayIsFaithful', expect: () => keys.text },
      ...(padding === '' ? [] : [fixed(['ECHO', padding], padding)]),
      { words: ['DEL', keys.textKey], invariant: 'ReplayIsFaithful', expect: remove },
    ];
  }

  /** Commands whose keys are in several hash slots, and may be named twice. */
  #severalKeys(): Request[] {
    const random = this.#random;
    const all = this.#databases[this.#database] as readonly Keys[];
    const draw = (): Keys[] => Array.from({ length: random.integer(2, 5) }, () => random.pick(all));
    const texts = (list: readonly Keys[]): string[] => list.map(({ textKey }) => textKey);
    const present = (list: readonly Keys[]): string =>
      String(list.filter(({ text }) => text !== null).length);
    const [set, read, counted, removed] = [draw(), draw(), draw(), draw()];
    const values = set.map(() => this.#unique() + this.#padding(10_000));
    const commands = [
      divided(['MSET', ...set.flatMap(({ textKey }, at) => [textKey, values[at] as string])], (reply) => {
        if (typeof reply === 'string' && UNDIVIDED.test(reply)) return reply;
        for (const [at, keys] of set.entries()) keys.text = values[at] as string;
        return 'OK';
      }),
      divided(['MGET', ...texts(read)], () => read.map(({ text }) => text)),
      divided([random.pick(['EXISTS', 'TOUCH']), ...texts(counted)], () => present(counted)),
      divided([random.pick(['DEL', 'UNLINK']), ...texts(removed)], () => {
        const count = present([...new Set(removed)]);
        for (const keys of removed) keys.text = null;
        return count;
      }),
    ];
    return random.shuffle(commands).slice(random.integer(0, 2));
  }

  /** Requests that may run at several shards at once. Those for one key reveal their order. */
  #spreadPipeline(): Request[] {
    const random = this.#random;
    return Array.from({ length: random.integer(2, 10) }, () => {
      this.#prefix = random.integer(0, this.#world.options.keyPrefixes.length - 1);
      return random.pick<() => Request[]>([
        () => [this.increment()],
        () => [this.#readCounter()],
        () => [this.#append()],
        () => this.#scripts(),
      ])();
    }).flat();
  }

  /**
   * Given the reply to `EXEC`, `failure` returns the reply that is due if the transaction must not have run.
   */
  #transaction(failure?: (reply: Value) => Value | undefined): Request[] {
    // A transaction that only reads bypasses the log, unless it follows a pending write.
    const writes = this.#random.chance(0.3) ? [] : [this.increment(), this.#append()];
    const inner = [this.#readCounter(), ...writes];
    return [
      fixed(['MULTI']),
      ...inner.map(({ words }) => fixed(words, 'QUEUED')),
      {
        words: ['EXEC'],
        invariant: 'RunsExactlyOnce',
        expect(reply) {
          const due = failure?.(reply);
          return due === undefined ? inner.map(({ expect }) => expect(null)) : due;
        },
        inDoubt: () => inner.forEach(({ inDoubt }) => inDoubt?.()),
      },
    ];
  }

  /** It must fail if and only if the key has changed, wherever the connection or the key has moved. */
  #watchedTransaction(): Request[] {
    const keys = this.#keys;
    /** It stays undefined if `WATCH` is refused. */
    let watched: number | undefined;
    const watch = (): Value => {
      watched = keys.counter;
      return 'OK';
    };
    return [
      { ...fixed(['WATCH', keys.counterKey]), expect: watch },
      this.#random.chance(0.4) ? this.increment() : this.#readCounter(),
      ...this.#transaction((reply) => {
        // After a move, the refusal of `WATCH` shows as nil.
        if (watched === undefined) return reply === null ? null : ABORTED;
        return keys.counter === watched ? undefined : null;
      }),
    ];
  }

  #push(): Request {
    const text = this.#unique();
    const words = this.#random.pick([
      ['RPUSH', QUEUE, text],
      ['RPUSH', QUEUE, text],
      ['SADD', JOB_SET, text],
      ['ZADD', SORTED_JOBS, String(this.#serial), text],
    ]);
    return announcing(words, this.#ledger.addJob(text));
  }

  #publish(): Request {
    const text = this.#unique();
    const isNotification = this.#world.options.notifies === true && this.#serial % 2 === 0;
    const words = isNotification ? ['SADD', text, 'member'] : ['PUBLISH', CHANNEL, text];
    return announcing(words, this.#ledger.addMessage(this.#connection.name, text));
  }

  #pop(): Request {
    const { time } = this.#world;
    const seconds = this.#random.pick(this.#world.options.popTimeoutsSeconds);
    const earliestMs = time.now + CLOCK_TOLERANCE * 1000 * seconds;
    const [name, key] = this.#random.pick([
      ['BLPOP', QUEUE],
      ['BLPOP', QUEUE],
      ['BZPOPMIN', SORTED_JOBS],
    ] as const);
    const expect = (reply: Value): Value => {
      if (reply === null && time.now >= earliestMs) return null;
      return reply?.[0] === key ? this.#takeJobs(reply) : [key, 'a job'];
    };
    const inDoubt = (): void => void (this.#ledger.popsInDoubt += 1);
    return { words: [name, key, String(seconds)], invariant: 'ReplayIsFaithful', expect, inDoubt };
  }

  #plainPop(): Request {
    const words = this.#random.pick(PLAIN_POPS);
    return {
      words,
      invariant: 'ReplayIsFaithful',
      expect: (reply) =>
        typeof reply === 'string' && reply.startsWith('-') ? 'jobs' : this.#takeJobs(reply),
      inDoubt: () => void (this.#ledger.popsInDoubt += words.at(-1) === '2' ? 2 : 1),
    };
  }

  #takeJobs(reply: Value): Value {
    if (typeof reply !== 'string') for (const part of reply ?? []) this.#takeJobs(part);
    else if (reply.includes('/')) {
      this.#ledger.take(reply, () => this.#connection.mayHaveRepeatedJobs);
      this.#world.count('job delivered');
    }
    return reply;
  }

  /** Checks a part of the connection's state, and changes it. */
  #changeState(): Request[] {
    const random = this.#random;
    switch (random.pick(['database', 'user', 'name'] as const)) {
      case 'database': {
        const database = random.pick(DATABASES);
        this.#database = Number(database);
        return [fixed(['SELECT', database])];
      }
      case 'user':
        return [
          fixed(['ACL', 'WHOAMI'], this.#user),
          fixed(['AUTH', (this.#user = random.pick(USERS)), PASSWORD]),
        ];
      case 'name':
        return [
          fixed(['CLIENT', 'GETNAME'], this.#clientName),
          fixed(['CLIENT', 'SETNAME', (this.#clientName = this.#unique())]),
        ];
    }
  }

  #unique(): string {
    this.#serial += 1;
    return `${this.#connection.name}/${this.#serial}`;
  }

  #padding(bytesMax: number): string {
    return this.#random.chance(this.#world.options.longShare)
      ? '.'.repeat(this.#random.integer(4_000, bytesMax))
      : '';
  }
}

/** A request that sends a job or a message, and replies with a count that depends on other connections. */
export function announcing(words: readonly string[], item: ReturnType<Ledger['addJob']>): Request {
  return {
    words,
    invariant: 'ReplayIsFaithful',
    expect(reply) {
      item.state = 'acknowledged';
      return String(Number(reply));
    },
    inDoubt: () => void (item.state = 'in doubt'),
  };
}
