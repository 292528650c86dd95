/**
 * A connection to the Redis port of a replica, with one pipeline in flight at a time. Strings hold one byte
 * per character (latin1).
 */
import { connect, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { transferMs } from '../../client/transfer-time.ts';
import { lookupWithOwnPod } from '../../lib/admin-api/own-pod-lookup.ts';
import { isPlaintextServer } from '../../lib/admin-api/plaintext-server.ts';
import { RespClient } from '../../lib/net/resp-client.ts';
import { ErrorReply, type Reply, Status } from '../../lib/redis/reply.ts';
import { InvalidResp, type ValueBuilder } from '../../lib/redis/resp-reader.ts';
import type { ClientEndpoint } from '../client/client-endpoint.ts';
import type { Connections } from '../client/connections.ts';
import { readable } from '../keys/json-bytes.ts';

export type RedisCommand = readonly string[];

export const WRONG_PASSWORD = 'the password is wrong';

/** Executing a command takes as long as transferring this many bytes. */
const COMMAND_BYTES = 256;

/** The connection uses RESP2, so no other types occur. */
const REPLIES: ValueBuilder<Reply> = {
  nil: null,
  scalar: (type, text) => {
    if (type === 'status') return new Status(text);
    if (type === 'error') return new ErrorReply(readable(text));
    return type === 'integer' ? Number(text) : text;
  },
  aggregate: (_type, items) => items,
};

export class RedisConnection {
  /** The selected database. The user of the connection keeps it up to date. */
  database = 0;
  readonly #connections: Connections;
  readonly #endpoint: ClientEndpoint;
  readonly #port: number;
  #client: RespClient<Reply> | undefined;

  constructor(connections: Connections, endpoint: ClientEndpoint, port = endpoint.addresses.redisPort) {
    this.#port = port;
    this.#connections = connections;
    this.#endpoint = endpoint;
  }

  /** Connects and authenticates, unless already connected. Returns the reason for a failure, or undefined. */
  async open(): Promise<string | undefined> {
    if (this.#client?.isOpen === true) return undefined;
    const socket = await this.#connect(this.#endpoint.http.startsWith('https:'));
    if (socket === undefined) return 'no connection';
    this.#client = new RespClient(socket, REPLIES);
    this.database = 0;
    const password = this.#connections.secretFor('client');
    if (password === undefined) return undefined;
    const replies = await this.send([['AUTH', password]]);
    if (replies?.[0] instanceof Status) return undefined;
    socket.destroy();
    return replies === undefined ? 'no connection' : WRONG_PASSWORD;
  }

  /** Returns a reply for each command, or undefined if the connection was lost. */
  async send(commands: readonly RedisCommand[]): Promise<Reply[] | undefined> {
    const client = this.#client;
    if (client?.isOpen !== true) return undefined;
    const bytes = client.write(commands);
    // The replica sends nothing while it executes a transaction, and executing a command takes far longer
    // than transferring it.
    client.socket.setTimeout(
      this.#connections.timeoutMs + transferMs(bytes + COMMAND_BYTES * commands.length),
    );
    try {
      return await client.read(commands.length);
    } catch (error) {
      if (!(error instanceof InvalidResp)) return undefined;
      // The port belongs to another kind of server, so a retry would not help.
      return commands.map(() => new ErrorReply(`ERR ${error.message}`));
    }
  }

  /**
   * Hands the socket over to a caller that reads other data than replies. It is undefined if it has closed.
   */
  detach(): Socket | undefined {
    const client = this.#client;
    this.#client = undefined;
    return client?.isOpen === true ? client.detach() : undefined;
  }

  close(): void {
    this.#client?.close();
  }

  async #connect(isSecure: boolean): Promise<Socket | undefined> {
    const { host, serverName } = this.#connections.locate(this.#endpoint.addresses.host);
    const { tls, timeoutMs, allowsPlaintext } = this.#connections;
    const address = { host, port: this.#port, lookup: lookupWithOwnPod };
    const socket = isSecure
      ? connectSecurely({ ...address, servername: serverName, ...tls })
      : connect(address);
    socket.setNoDelay(true);
    socket.setTimeout(timeoutMs, () => socket.destroy());
    let failure: Error | undefined;
    const isConnected = await new Promise<boolean>((resolve) => {
      socket.once(isSecure ? 'secureConnect' : 'connect', () => resolve(true));
      socket.once('close', () => resolve(false));
      // Every error is followed by a `close` event, which handles it.
      socket.on('error', (error) => (failure = error));
    });
    if (isConnected) return socket;
    return allowsPlaintext && isPlaintextServer(failure) ? await this.#connect(false) : undefined;
  }
}
