/** A connection that has one pipeline in flight at a time, and fails on any error reply. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { encodeCommands } from '../../node/lib/redis/encode-commands.ts';
import { RespReader, type ValueBuilder } from '../../node/lib/redis/resp-reader.ts';
import type { SystemName } from '../system.ts';

const TEXTS: ValueBuilder<string | null> = {
  nil: null,
  scalar(type, text) {
    if (type === 'error') throw new Error(`the server replied with ${text}`);
    return text;
  },
  aggregate: (_type, items) => items.join(' '),
};

export class CacheConnection {
  readonly #socket: Socket;
  readonly #chunks: AsyncIterator<Buffer>;
  readonly #reader = new RespReader(TEXTS);

  static async open(port: number): Promise<CacheConnection> {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    await once(socket, 'connect');
    return new CacheConnection(socket);
  }

  private constructor(socket: Socket) {
    this.#socket = socket;
    this.#chunks = socket[Symbol.asyncIterator]();
  }

  async send(commands: readonly (readonly string[])[]): Promise<(string | null)[]> {
    const replies: (string | null)[] = [];
    this.#socket.write(encodeCommands(commands), 'latin1');
    while (replies.length < commands.length) {
      const chunk = await this.#chunks.next();
      if (chunk.done === true) throw new Error('the server closed the connection');
      const cursor = { buffer: chunk.value, at: 0 };
      for (let reply = this.#reader.read(cursor); reply !== undefined; reply = this.#reader.read(cursor))
        replies.push(reply);
    }
    return replies;
  }

  /** Returns a number from `INFO`. */
  async info(field: string): Promise<number> {
    const [text] = await this.send([['INFO']]);
    const value = new RegExp(`^${field}:(\\d+)`, 'm').exec(text ?? '')?.[1];
    if (value === undefined) throw new Error(`INFO has no field ${field}`);
    return Number(value);
  }

  /** Turns eviction off, and deletes all keys. */
  async reset(): Promise<void> {
    await this.send([['CONFIG', 'SET', 'maxmemory', '0', 'maxmemory-policy', 'noeviction'], ['FLUSHALL']]);
  }

  /** Sets a quota that the present keys just fit, whatever the server counts for each of them. */
  async limitToPresentKeys(system: SystemName, policy: string): Promise<void> {
    const bytes = String(await this.info(system === 'redis' ? 'used_memory' : 'used_memory_dataset'));
    await this.send([['CONFIG', 'SET', 'maxmemory', bytes, 'maxmemory-policy', policy]]);
  }

  close(): void {
    this.#socket.destroy();
  }
}
