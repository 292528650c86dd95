/** The RESP and HTTP clients of `paxosctl load`. Each sends one request at a time. */
import { percentEncode } from '../../src/http/transport/percent-encoding.ts';
import { ErrorReply } from '../../src/redis/reply.ts';
import type { ClientEndpoint } from '../client/client-endpoint.ts';
import { type Connections, isConnectionRefused } from '../client/connections.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { RedisConnection } from '../redis/redis-connection.ts';

/**
 * The outcome of a request. With `notDone` it was certainly not executed, and with `unknown` it may have
 * been. `value` is the result of a read.
 */
export type LoadOutcome =
  | { readonly kind: 'ok'; readonly value: string | undefined }
  | { readonly kind: 'notDone' | 'unknown'; readonly reason: string };

export interface LoadClient {
  get(key: string): Promise<LoadOutcome>;
  set(key: string, value: string): Promise<LoadOutcome>;
  del(key: string): Promise<LoadOutcome>;
  close(): void;
}

/** Keys and values are ASCII. */
export function loadClient(
  protocol: 'resp' | 'http',
  connections: Connections,
  endpoint: ClientEndpoint,
): LoadClient {
  return protocol === 'resp' ? new RespClient(connections, endpoint) : new HttpClient(connections, endpoint);
}

class HttpClient implements LoadClient {
  readonly #connections: Connections;
  readonly #endpoint: ClientEndpoint;

  constructor(connections: Connections, endpoint: ClientEndpoint) {
    this.#connections = connections;
    this.#endpoint = endpoint;
  }

  get(key: string): Promise<LoadOutcome> {
    return this.#ask('GET', key, undefined);
  }

  set(key: string, value: string): Promise<LoadOutcome> {
    return this.#ask('PUT', key, value);
  }

  del(key: string): Promise<LoadOutcome> {
    return this.#ask('DELETE', key, undefined);
  }

  close(): void {
    // All HTTP clients share one connection pool, which its owner closes.
  }

  async #ask(method: string, key: string, body: string | undefined): Promise<LoadOutcome> {
    try {
      const answer = await this.#connections.send('client', this.#endpoint.http, {
        method,
        path: `/v1/kv/${percentEncode(key)}`,
        ...(body === undefined ? {} : { body }),
      });
      if (answer.status === 200) return { kind: 'ok', value: answer.body.latin1Slice() };
      if (answer.status < 300 || answer.status === 404) return { kind: 'ok', value: undefined };
      return { kind: answer.status === 504 ? 'unknown' : 'notDone', reason: `status ${answer.status}` };
    } catch (error) {
      if (!(error instanceof CommandFailure)) throw error;
      const isRefused = isConnectionRefused(error);
      return {
        kind: isRefused ? 'notDone' : 'unknown',
        reason: isRefused ? 'no connection' : 'connection lost',
      };
    }
  }
}

class RespClient implements LoadClient {
  readonly #connection: RedisConnection;

  constructor(connections: Connections, endpoint: ClientEndpoint) {
    this.#connection = new RedisConnection(connections, endpoint);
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
    this.#connection.close();
  }

  async #ask(...words: readonly string[]): Promise<LoadOutcome> {
    const failure = await this.#connection.open();
    if (failure !== undefined) return { kind: 'notDone', reason: failure };
    const [reply] = (await this.#connection.send([words])) ?? [];
    if (reply === undefined) return { kind: 'unknown', reason: 'connection lost' };
    if (!(reply instanceof ErrorReply))
      return { kind: 'ok', value: typeof reply === 'string' ? reply : undefined };
    const [word = ''] = reply.message.split(' ');
    return { kind: word === 'UNKNOWNOUTCOME' ? 'unknown' : 'notDone', reason: word };
  }
}
