/** The transport of a client that is connected directly, with or without TLS. */
import { DirectWriter } from '../../../../lib/net/direct-writer.ts';
import { sendQueueBytes } from '../../../../lib/net/send-queues.ts';
import { readWithSharedBuffer } from '../../../../lib/net/shared-read-buffer.ts';
import { SocketProgress } from '../../../../lib/net/transfer-progress.ts';
import { DISCARDED_INPUT_MS_MAX } from '../limits.ts';
import type { ClientTransport, TransportListener } from '../output/client-transport.ts';

export class SocketTransport extends SocketProgress implements ClientTransport {
  readonly #writer = new DirectWriter(this.socket);
  writtenBytes = 0;
  /**
   * While these are false, the socket's accessors are not called. They are slow, and needed for each request.
   */
  #mayHoldOutput = false;
  #mayBePaused = true;

  override get unsentBytes(): number {
    return this.#mayHoldOutput ? this.socket.writableLength : 0;
  }

  get needsDrain(): boolean {
    return this.#mayHoldOutput && this.socket.writableNeedDrain;
  }

  get isOutputEnded(): boolean {
    return this.socket.writableEnded;
  }

  get isOutputFinished(): boolean {
    return this.socket.writableFinished;
  }

  /**
   * Input for a closed socket resets the connection, and the kernel then discards what it has not delivered.
   */
  isDelivered(): boolean {
    return (sendQueueBytes(this.socket) ?? 0) === 0;
  }

  start(listener: TransportListener): void {
    const { socket } = this;
    readWithSharedBuffer(socket, (chunk) => listener.received(chunk));
    socket.on('end', () => listener.inputEnded());
    socket.on('drain', () => listener.drained());
    // A client may disconnect at any time. The 'close' event follows and does the cleanup.
    socket.on('error', () => undefined);
    socket.on('close', () => listener.closed());
  }

  write(data: string | Buffer): void {
    this.writtenBytes += data.length;
    if (typeof data === 'string') this.#writer.write(data);
    else this.socket.write(data);
    this.#mayHoldOutput = this.socket.writableLength > 0;
  }

  pauseInput(): void {
    this.#mayBePaused = true;
    this.socket.pause();
  }

  resumeInput(): void {
    if (!this.#mayBePaused) return;
    this.#mayBePaused = false;
    if (this.socket.isPaused()) this.socket.resume();
  }

  endOutput(): void {
    this.socket.end();
  }

  /**
   * If the client may still be sending, its input would reset a closed connection, and the reset could
   * discard replies. In that case the socket is only half-closed for a while.
   */
  closeAfterOutput(maySend: boolean): void {
    const { socket } = this;
    if (socket.writableEnded) return;
    if (!maySend) return socket.destroySoon();
    socket.end();
    const timer = setTimeout(() => socket.destroy(), DISCARDED_INPUT_MS_MAX);
    socket.once('close', () => clearTimeout(timer));
  }

  destroy(): void {
    this.socket.destroy();
  }
}
