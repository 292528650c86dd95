/**
 * A transparent Redis client: it never retries a request, and returns each reply as raw bytes. If the
 * connection breaks, the caller must decide what became of the request.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectSecurely, type ConnectionOptions } from 'node:tls';
import { inTime } from '../../node/lib/testing/eventually.ts';

/** A raw reply with one character per byte, or undefined if the connection closed before it arrived. */
export type RawReply = string | undefined;

export class RespConnection {
  /** Called for each RESP3 push. Returns false if the push counts as a reply. */
  takesPush: (raw: string) => boolean = () => false;
  readonly #socket: Socket;
  #waiting: ((reply: RawReply) => void)[] = [];
  #received = '';
  #closed = false;

  /** Rejects if nothing is listening on the port. */
  static async open(port: number, host = '127.0.0.1'): Promise<RespConnection> {
    const socket = connect({ port, host, noDelay: true });
    await once(socket, 'connect');
    return new RespConnection(socket);
  }

  static async openSecurely(
    port: number,
    tls: ConnectionOptions,
    host = '127.0.0.1',
  ): Promise<RespConnection> {
    const socket = connectSecurely({ ...tls, port, host }).setNoDelay(true);
    await once(socket, 'secureConnect');
    return new RespConnection(socket);
  }

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('data', (chunk) => this.#receive(chunk.toString('latin1')));
    // The 'close' event follows and notifies the callers.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.#closed = true;
      for (const resolve of this.#waiting.splice(0)) resolve(undefined);
    });
  }

  get isClosed(): boolean {
    return this.#closed;
  }

  /** Sends one request; its reply comes in order. Words hold one character per byte. */
  ask(...words: readonly string[]): Promise<RawReply> {
    if (this.#closed) return Promise.resolve(undefined);
    this.#socket.write(request(words), 'latin1');
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  /** Sends all requests in one write and resolves with their replies. */
  async pipeline(requests: readonly (readonly string[])[]): Promise<RawReply[]> {
    if (this.#closed) return requests.map(() => undefined);
    this.#socket.write(requests.map(request).join(''), 'latin1');
    const replies = requests.map(() => new Promise<RawReply>((resolve) => this.#waiting.push(resolve)));
    return await inTime('a pipeline is answered', Promise.all(replies));
  }

  close(): void {
    this.#socket.destroy();
  }

  #receive(text: string): void {
    this.#received += text;
    let start = 0;
    for (;;) {
      const end = endOfReply(this.#received, start);
      if (end === undefined) break;
      const raw = this.#received.slice(start, end);
      if (!raw.startsWith('>') || !this.takesPush(raw)) this.#waiting.shift()?.(raw);
      start = end;
    }
    this.#received = this.#received.slice(start);
  }
}

/** A RESP2 reply as a value. An error becomes an `Error`, so that it cannot be mistaken for a string. */
export type ReplyValue = string | number | null | Error | readonly ReplyValue[];

export function valueOf(raw: string): ReplyValue {
  return readValue(raw, 0).value;
}

function request(words: readonly string[]): string {
  return `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
}

/** Where the reply that begins at `start` ends; undefined while a part of it is missing. */
export function endOfReply(text: string, start: number): number | undefined {
  const lineEnd = text.indexOf('\r\n', start);
  if (lineEnd === -1) return undefined;
  const kind = text[start];
  const count = Number(text.slice(start + 1, lineEnd));
  let end: number | undefined = lineEnd + 2;
  if ((kind === '$' || kind === '=') && count >= 0) {
    end += count + 2;
    return end <= text.length ? end : undefined;
  }
  const elements = kind === '*' || kind === '~' || kind === '>' ? count : kind === '%' ? 2 * count : 0;
  for (let element = 0; element < elements && end !== undefined; element += 1) end = endOfReply(text, end);
  return end;
}

function readValue(text: string, start: number): { value: ReplyValue; end: number } {
  const lineEnd = text.indexOf('\r\n', start);
  const line = text.slice(start + 1, lineEnd);
  const end = lineEnd + 2;
  switch (text[start]) {
    case '+':
      return { value: line, end };
    case '-':
      return { value: new Error(line), end };
    case ':':
      return { value: Number(line), end };
    case '$': {
      const length = Number(line);
      return length < 0
        ? { value: null, end }
        : { value: text.slice(end, end + length), end: end + length + 2 };
    }
    case '_':
      return { value: null, end };
    case '>':
    case '*': {
      if (line === '-1') return { value: null, end };
      const elements: ReplyValue[] = [];
      let next = end;
      while (elements.length < Number(line)) {
        const element = readValue(text, next);
        elements.push(element.value);
        next = element.end;
      }
      return { value: elements, end: next };
    }
    default:
      throw new Error(`not a RESP2 reply: ${JSON.stringify(text.slice(start, start + 80))}`);
  }
}

/** Sends one request on a connection of its own. Returns an empty text if that closes without a reply. */
export async function askOnce(port: number, ...words: string[]): Promise<string> {
  const connection = await RespConnection.open(port);
  const reply = await connection.ask(...words);
  connection.close();
  return reply ?? '';
}
