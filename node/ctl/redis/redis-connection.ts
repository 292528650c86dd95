/** A connection to the Redis port of a replica, with one pipeline under way at a time. Texts are bytes, one per character. */
import { connect, type Socket } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { ErrorReply, type Reply, Status } from '../../src/redis/reply.ts';
import type { ClientEndpoint } from '../client/client-endpoint.ts';
import type { Connections } from '../client/connections.ts';

export type RedisCommand = readonly string[];

export const WRONG_PASSWORD = 'the password is wrong';

export class RedisConnection {
  readonly #connections: Connections;
  readonly #place: ClientEndpoint;
  #socket: Socket | undefined;
  #received = '';
  #replies: Reply[] = [];
  #expected = 0;
  #settle: ((replies: Reply[] | undefined) => void) | undefined;

  constructor(connections: Connections, place: ClientEndpoint) {
    this.#connections = connections;
    this.#place = place;
  }

  /** Connects, unless it is connected. Answers with why there is no connection; undefined when there is one. */
  async open(): Promise<string | undefined> {
    if (this.#socket !== undefined) return undefined;
    const { host, redisPort } = this.#place.addresses;
    const isSecure = this.#place.http.startsWith('https:');
    const socket = isSecure
      ? connectSecurely({ host, port: redisPort, ...this.#connections.tls })
      : connect({ host, port: redisPort });
    socket.setNoDelay(true);
    socket.setTimeout(this.#connections.timeoutMs, () => socket.destroy());
    const isConnected = await new Promise<boolean>((resolve) => {
      socket.once(isSecure ? 'secureConnect' : 'connect', () => resolve(true));
      socket.once('close', () => resolve(false));
      // The close that follows says it all.
      socket.on('error', () => undefined);
    });
    if (!isConnected) return 'no connection';
    this.#socket = socket;
    this.#received = '';
    socket.on('data', (chunk: Buffer) => this.#take(chunk));
    socket.once('close', () => {
      this.#socket = undefined;
      this.#settle?.(undefined);
    });
    const password = this.#connections.secretFor('client');
    if (password === undefined) return undefined;
    const replies = await this.send([['AUTH', password]]);
    if (replies?.[0] instanceof Status) return undefined;
    socket.destroy();
    return replies === undefined ? 'no connection' : WRONG_PASSWORD;
  }

  /** A reply for each command; undefined when the connection broke. */
  async send(commands: readonly RedisCommand[]): Promise<Reply[] | undefined> {
    if (this.#socket === undefined) return undefined;
    this.#replies = [];
    this.#expected = commands.length;
    this.#socket.write(encodeCommands(commands), 'latin1');
    return await new Promise((resolve) => {
      this.#settle = resolve;
    });
  }

  close(): void {
    this.#socket?.destroy();
  }

  #take(chunk: Buffer): void {
    this.#received += chunk.latin1Slice();
    for (let read = replyAt(this.#received, 0); read !== undefined; read = replyAt(this.#received, 0)) {
      this.#replies.push(read.reply);
      this.#received = this.#received.slice(read.end);
    }
    if (this.#replies.length >= this.#expected) this.#settle?.(this.#replies);
  }
}

export function encodeCommands(commands: readonly RedisCommand[]): string {
  let text = '';
  for (const words of commands) {
    text += `*${words.length}\r\n`;
    for (const word of words) text += `$${word.length}\r\n${word}\r\n`;
  }
  return text;
}

/** RESP2. Undefined while a part of the reply is missing. */
function replyAt(text: string, start: number): { readonly reply: Reply; readonly end: number } | undefined {
  let end = text.indexOf('\r\n', start) + 2;
  if (end < 2) return undefined;
  const kind = text[start];
  const line = text.slice(start + 1, end - 2);
  const count = Number(line);
  if (kind === '+') return { reply: new Status(line), end };
  if (kind === ':') return { reply: count, end };
  if (kind !== '$' && kind !== '*') return { reply: new ErrorReply(line), end };
  if (count < 0) return { reply: null, end };
  if (kind === '$')
    return text.length < end + count + 2
      ? undefined
      : { reply: text.slice(end, end + count), end: end + count + 2 };
  const reply: Reply[] = [];
  while (reply.length < count) {
    const element = replyAt(text, end);
    if (element === undefined) return undefined;
    reply.push(element.reply);
    end = element.end;
  }
  return { reply, end };
}
