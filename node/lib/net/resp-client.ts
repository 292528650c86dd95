/** Sends Redis commands over a connected socket, and reads their replies. Strings hold one byte per character. */
import type { Socket } from 'node:net';
import { encodeCommands } from '../redis/encode-commands.ts';
import { InvalidResp, RespReader, type ValueBuilder } from '../redis/resp-reader.ts';

export class RespClient<Reply> {
  readonly socket: Socket;
  readonly #reader: RespReader<Reply>;
  readonly #unread: Reply[] = [];
  #failure: Error | undefined;
  #wake: (() => void) | undefined;

  constructor(socket: Socket, replies: ValueBuilder<Reply>) {
    this.socket = socket;
    this.#reader = new RespReader(replies);
    socket.on('data', this.#receive);
    socket.on('error', (error) => (this.#failure ??= error));
    socket.once('close', () => {
      this.#failure ??= new Error('the connection was closed');
      this.#wake?.();
    });
  }

  get isOpen(): boolean {
    return this.socket.writable && this.socket.readable;
  }

  /** Returns the number of bytes. */
  write(commands: readonly (readonly string[])[]): number {
    const text = encodeCommands(commands);
    this.socket.write(text, 'latin1');
    return text.length;
  }

  /**
   * Waits for the next `count` replies. Only one call may wait at a time. If the connection closes first,
   * throws the reason, which is an `InvalidResp` if the server does not speak the protocol.
   */
  async read(count: number): Promise<Reply[]> {
    while (this.#unread.length < count) {
      if (this.#failure !== undefined) throw this.#failure;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    return this.#unread.splice(0, count);
  }

  /** Hands the socket over to a caller that reads other data than replies. */
  detach(): Socket {
    return this.socket.pause().off('data', this.#receive);
  }

  close(): void {
    this.socket.destroy();
  }

  readonly #receive = (chunk: Buffer): void => {
    const cursor = { buffer: chunk, at: 0 };
    try {
      for (let reply = this.#reader.read(cursor); reply !== undefined; reply = this.#reader.read(cursor))
        this.#unread.push(reply);
    } catch (error) {
      if (!(error instanceof InvalidResp)) throw error;
      this.#failure ??= error;
      this.close();
    }
    this.#wake?.();
  };
}
