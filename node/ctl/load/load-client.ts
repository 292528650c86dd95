/** The RESP and HTTP clients of `paxosctl load`. Each sends one request at a time. */
import { SHARDED_ERROR_PREFIX } from '../../lib/sharding/redis-port-refusal.ts';
import { percentEncode } from '../../src/servers/http/transport/percent-encoding.ts';
import { keySlot } from '../../lib/redis/key-slot.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import type { ClientEndpoint } from '../client/client-endpoint.ts';
import { type Connections, wasNeverSent } from '../client/connections.ts';
import { REDIRECTIONS_MAX } from '../client/key-transport.ts';
import { problemOf, Refusal } from '../client/problem.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { RedisConnection } from '../redis/redis-connection.ts';

/**
 * The outcome of a request. With `notDone` it was certainly not executed, and with `unknown` it may have
 * been. `value` is the result of a read.
 */
export type LoadOutcome =
  | { readonly kind: 'ok'; readonly value: string | undefined }
  | { readonly kind: 'notDone' | 'unknown'; readonly reason: string };

type Operation = 'GET' | 'SET' | 'DEL';
type Attempt = LoadOutcome | { readonly kind: 'moved'; readonly address: string };

/** Sends requests in one protocol. The form of an address depends on the protocol. */
interface Sender {
  /** Where a request goes unless its hash slot is known to be elsewhere. */
  readonly home: string;
  send(address: string, operation: Operation, key: string, value?: string): Promise<Attempt>;
  close(): void;
}

const METHODS = { GET: 'GET', SET: 'PUT', DEL: 'DELETE' } as const;

/** Keys and values are ASCII. In a sharded cluster, the client follows redirections and remembers them. */
export class LoadClient {
  readonly #sender: Sender;
  readonly #addressOfSlot = new Map<number, string>();

  constructor(protocol: 'resp' | 'http', connections: Connections, endpoint: ClientEndpoint) {
    this.#sender =
      protocol === 'resp' ? new RespSender(connections, endpoint) : new HttpSender(connections, endpoint);
  }

  get(key: string): Promise<LoadOutcome> {
    return this.#ask('GET', key);
  }

  set(key: string, value: string): Promise<LoadOutcome> {
    return this.#ask('SET', key, value);
  }

  del(key: string): Promise<LoadOutcome> {
    return this.#ask('DEL', key);
  }

  close(): void {
    this.#sender.close();
  }

  async #ask(operation: Operation, key: string, value?: string): Promise<LoadOutcome> {
    const slot = keySlot(key);
    let address = this.#addressOfSlot.get(slot) ?? this.#sender.home;
    for (let redirections = 0; redirections <= REDIRECTIONS_MAX; redirections += 1) {
      const attempt = await this.#sender.send(address, operation, key, value);
      if (attempt.kind !== 'moved') {
        if (attempt.kind !== 'ok') this.#addressOfSlot.delete(slot);
        return attempt;
      }
      ({ address } = attempt);
      this.#addressOfSlot.set(slot, address);
    }
    return { kind: 'notDone', reason: 'too many redirections' };
  }
}

class HttpSender implements Sender {
  readonly home: string;
  readonly #connections: Connections;
  /** After each failed connection, redirections lead to another replica of their shard. */
  #failures = 0;

  constructor(connections: Connections, { http }: ClientEndpoint) {
    this.home = http;
    this.#connections = connections;
  }

  close(): void {
    // All HTTP clients share one connection pool, which its owner closes.
  }

  async send(address: string, operation: Operation, key: string, body?: string): Promise<Attempt> {
    try {
      const answer = await this.#connections.send('client', address, {
        method: METHODS[operation],
        path: `/v1/kv/${percentEncode(key)}`,
        ...(body === undefined ? {} : { body }),
      });
      if (answer.status === 200) return { kind: 'ok', value: answer.body.latin1Slice() };
      if (answer.status < 300 || answer.status === 404) return { kind: 'ok', value: undefined };
      const { movedTo } = new Refusal(address, problemOf(answer.status, answer.body));
      const next = movedTo[this.#failures % movedTo.length];
      if (next !== undefined) return { kind: 'moved', address: next };
      return { kind: answer.status === 504 ? 'unknown' : 'notDone', reason: `status ${answer.status}` };
    } catch (error) {
      if (!(error instanceof CommandFailure)) throw error;
      this.#failures += 1;
      const isRefused = wasNeverSent(error);
      return {
        kind: isRefused ? 'notDone' : 'unknown',
        reason: isRefused ? 'no connection' : 'connection lost',
      };
    }
  }
}

/** An address is `HOST:PORT` as in `MOVED`, which has no brackets around an IPv6 address. */
class RespSender implements Sender {
  home: string;
  readonly #connections: Connections;
  readonly #endpoint: ClientEndpoint;
  readonly #opened = new Map<string, RedisConnection>();

  constructor(connections: Connections, endpoint: ClientEndpoint) {
    this.home = `${endpoint.addresses.host}:${endpoint.addresses.redisPort}`;
    this.#connections = connections;
    this.#endpoint = endpoint;
  }

  close(): void {
    for (const connection of this.#opened.values()) connection.close();
  }

  async send(address: string, operation: Operation, key: string, value?: string): Promise<Attempt> {
    const connection = this.#opened.get(address) ?? this.#add(address);
    const failure = await connection.open();
    if (failure !== undefined) return { kind: 'notDone', reason: failure };
    const words = value === undefined ? [operation, key] : [operation, key, value];
    const [reply] = (await connection.send([words])) ?? [];
    if (reply === undefined) return { kind: 'unknown', reason: 'connection lost' };
    if (!(reply instanceof ErrorReply))
      return { kind: 'ok', value: typeof reply === 'string' ? reply : undefined };
    // Sharding may be enabled at any time during a run.
    if (reply.message.startsWith(SHARDED_ERROR_PREFIX)) {
      this.home = `${this.#endpoint.addresses.host}:${this.#endpoint.addresses.clusterPort}`;
      return { kind: 'moved', address: this.home };
    }
    const [word = '', , next = ''] = reply.message.split(' ');
    if (word === 'MOVED') return { kind: 'moved', address: next };
    return { kind: word === 'UNKNOWNOUTCOME' ? 'unknown' : 'notDone', reason: word };
  }

  #add(address: string): RedisConnection {
    const colon = address.lastIndexOf(':');
    const addresses = { ...this.#endpoint.addresses, host: address.slice(0, colon) };
    const port = Number(address.slice(colon + 1));
    const connection = new RedisConnection(this.#connections, { ...this.#endpoint, addresses }, port);
    this.#opened.set(address, connection);
    return connection;
  }
}
