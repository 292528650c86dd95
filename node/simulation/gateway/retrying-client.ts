/**
 * A client like redis-py or go-redis: after a timeout or a broken connection, it sends its whole pipeline again
 * on a new connection. Each write increments a key of its own, so any reply above 1 shows a repetition.
 */
import { encodeCommands } from '../../lib/redis/encode-commands.ts';
import { RespReader } from '../../lib/redis/resp-reader.ts';
import type { Random } from '../random.ts';
import { Violation } from '../violation.ts';
import { type Value, VALUES } from './application-connection.ts';
import type { GatewayFleet } from './gateway-fleet.ts';
import type { ConnectionRecord, SimulatedGateway } from './gateway-process.ts';
import type { GatewayWorld } from './world.ts';

const TIMEOUTS_MS = [800, 1_000, 3_000];
const BACKOFF_MS = 20;
const CLOSED = 'the application closed it';
const REFUSED = /^-UNKNOWNOUTCOME this request was not run again/;

interface Pipeline {
  readonly requests: readonly (readonly string[])[];
  /** The key that the request at each index increments. */
  readonly keys: readonly (string | undefined)[];
  /** The connections of the attempts that have failed. */
  readonly failed: ConnectionRecord[];
  /** The gateway takes a write as executed if it got an error, or stays undecided for the quorum timeout. */
  mayBeRefusedInVain?: true;
}

export class RetryingClient {
  readonly #host: string;
  readonly #random: Random;
  readonly #world: GatewayWorld;
  readonly #fleet: GatewayFleet;
  /** Each connection begins with these requests. */
  readonly #prelude: readonly (readonly string[])[];
  readonly #endMs: number;
  readonly #timeoutMs: number;
  #gateway: SimulatedGateway;
  #record: ConnectionRecord | undefined;
  #serial = 0;
  /** Takes each reply, and undefined when the connection has closed. */
  #receive: (reply: Value | undefined) => void = () => undefined;

  constructor(
    host: string,
    random: Random,
    world: GatewayWorld,
    fleet: GatewayFleet,
    { prelude, endMs }: { readonly prelude: readonly (readonly string[])[]; readonly endMs: number },
  ) {
    this.#host = host;
    this.#random = random;
    this.#world = world;
    this.#fleet = fleet;
    this.#prelude = prelude;
    this.#endMs = endMs;
    this.#timeoutMs = random.pick(TIMEOUTS_MS);
    this.#gateway = random.pick(fleet.running);
  }

  run(): void {
    this.#attempt(this.#draw());
  }

  #draw(): Pipeline {
    const random = this.#random;
    const requests: string[][] = [];
    const keys: (string | undefined)[] = [];
    for (let count = random.pick([1, 1, 2, 5]); count > 0; count -= 1) {
      const key = `${random.pick(this.#world.options.keyPrefixes)}${this.#host}/${(this.#serial += 1)}`;
      if (random.chance(0.25)) requests.push(['MULTI'], ['INCR', key], ['EXEC']);
      else requests.push(['INCR', key]);
      keys[requests.length - 1] = key;
    }
    return { requests, keys, failed: [] };
  }

  #attempt(pipeline: Pipeline): void {
    const { time, options } = this.#world;
    if (time.now >= this.#endMs) return this.#disconnect();
    // Another gateway cannot recognize a retry.
    if (!this.#fleet.running.includes(this.#gateway)) {
      this.#disconnect();
      this.#gateway = this.#random.pick(this.#fleet.running);
      return this.run();
    }
    const prelude = this.#record === undefined ? this.#prelude : [];
    const record = (this.#record ??= this.#connect());
    const replies: Value[] = [];
    let isOver = false;
    const fail = (): void => {
      if (isOver) return;
      isOver = true;
      this.#disconnect();
      this.#world.count('write retried');
      pipeline.failed.push(record);
      if (JSON.stringify(replies).includes('MISCONF')) pipeline.mayBeRefusedInVain = true;
      time.schedule(options.quorumTimeoutMs, () => {
        if (record.end === undefined) pipeline.mayBeRefusedInVain = true;
      });
      time.schedule(BACKOFF_MS, () => this.#attempt(pipeline));
    };
    this.#receive = (reply) => {
      if (reply === undefined) return fail();
      if (replies.push(reply) < prelude.length + pipeline.requests.length) return;
      isOver = true;
      const next = this.#check(pipeline, replies.slice(prelude.length));
      time.schedule(this.#random.exponential(options.thinkMeanMs), () => this.#attempt(next ?? this.#draw()));
    };
    record.wire.write(encodeCommands([...prelude, ...pipeline.requests]));
    time.schedule(this.#timeoutMs, fail);
  }

  /** Returns the pipeline that checks whether the refused writes had run, if that must be so. */
  #check(
    { requests, keys, failed, mayBeRefusedInVain }: Pipeline,
    replies: readonly Value[],
  ): Pipeline | undefined {
    const refused: string[] = [];
    for (const [index, reply] of replies.entries()) {
      const key = keys[index];
      const text = `${this.#host} got ${JSON.stringify(reply)} for ${requests[index]?.join(' ')}`;
      const value = Array.isArray(reply) ? (reply[0] as Value) : reply;
      if (requests[index]?.[0] === 'GET' && value === null && !this.#world.cluster.copies.wereAllCopies)
        throw new Violation(`RetriesRunOnce: ${text}, although its retry was refused`);
      if (key === undefined || typeof value !== 'string') continue;
      if (Number(value) > 1) throw new Violation(`RetriesRunOnce: ${text}`);
      if (!REFUSED.test(value)) continue;
      if (failed.length === 0) throw new Violation(`RetriesRunOnce: ${text}, which it has never sent before`);
      this.#world.count('retry refused');
      refused.push(key);
    }
    // The gateway learns what has run unless it loses the connection for another reason too.
    const isCertain = failed.every(({ end }) => end?.reason === 'application' && end.detail === CLOSED);
    if (refused.length === 0 || !isCertain || mayBeRefusedInVain === true) return undefined;
    return { requests: refused.map((key) => ['GET', key]), keys: [], failed: [] };
  }

  #connect(): ConnectionRecord {
    const record = this.#gateway.connect(`${this.#host}:${(this.#serial += 1)}`);
    const reader = new RespReader(VALUES);
    record.wire.start({
      received: (buffer) => {
        const cursor = { buffer, at: 0 };
        for (let reply = reader.read(cursor); reply !== undefined; reply = reader.read(cursor))
          this.#receive(reply);
      },
      inputEnded: () => record.wire.destroy(),
      drained: () => undefined,
      closed: () => {
        if (this.#record !== record) return;
        this.#record = undefined;
        this.#receive(undefined);
      },
    });
    return record;
  }

  #disconnect(): void {
    this.#record?.wire.destroy();
    this.#record = undefined;
  }
}
