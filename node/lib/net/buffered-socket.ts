/** The kernel's buffers of one accepted socket, from its start until the kernel holds nothing for it. */
import { fstatSync } from 'node:fs';
import type { Socket } from 'node:net';
import { hostAndPort, unmappedAddress } from '../addresses.ts';
import { AMPLE_BUFFER_BYTES, type SocketUsage } from '../memory/socket-plan.ts';
import { BufferSizes, type Direction } from './buffer-sizes.ts';
import { type CloseControl, interceptClose, writeQueueBytes } from './socket-handles.ts';
import type { SocketQueues } from './socket-table.ts';

const EMPTY: SocketQueues = { send: 0, receive: 0 };
/** No TLS record that ends a connection is longer. */
const CLOSING_RECORD_BYTES_MAX = 128;

export interface BufferedSocketOwner {
  /** Whether the output of a socket that closes now may be left to the kernel, where nothing counts it. */
  mayAbandon(): boolean;
  /** The socket has been destroyed, but its descriptor stays open until `close` or `reset` is called. */
  lingers(socket: BufferedSocket): void;
  closed(socket: BufferedSocket): void;
}

export class BufferedSocket implements SocketUsage {
  queues = EMPTY;
  stalledMs = 0;
  readonly #socket: Socket;
  readonly #descriptor: number;
  readonly #owner: BufferedSocketOwner;
  readonly #sizes: BufferSizes | undefined;
  /** The sizes that have been set. They are 0 while the kernel tunes the buffer. */
  readonly #limits = { send: 0, receive: 0 };
  #inode: number | undefined;
  #position = '';
  #mustReset = false;
  #lingering: CloseControl | undefined;

  constructor(socket: Socket, descriptor: number, owner: BufferedSocketOwner) {
    this.#socket = socket;
    this.#descriptor = descriptor;
    this.#owner = owner;
    this.#sizes = BufferSizes.of(socket);
    interceptClose(socket, (control, isReset, done) => {
      this.#mustReset ||= isReset;
      this.#closing(control, done);
    });
  }

  get heldBytes(): number {
    return this.#mustReset ? 0 : this.queues.send + this.queues.receive;
  }

  get address(): string {
    const { remoteAddress, remotePort } = this.#socket;
    return remoteAddress === undefined ? '?:0' : hostAndPort(unmappedAddress(remoteAddress), remotePort ?? 0);
  }

  /**
   * A fixed receive buffer also fixes the largest window that TCP offers, at its current value. That buffer
   * is therefore left to the kernel until one more doubling would take it above the limit.
   */
  limit(direction: Direction, bytes: number): void {
    const limitBytes = this.#limits[direction];
    if (bytes === limitBytes || (limitBytes === 0 && bytes === AMPLE_BUFFER_BYTES)) return;
    if (limitBytes === 0 && direction === 'receive' && 2 * (this.#sizes?.get(direction) ?? 0) < bytes) return;
    this.#sizes?.set(direction, bytes);
    this.#limits[direction] = bytes;
  }

  /** `elapsedMs` is the time since the previous table was read. */
  measure(table: ReadonlyMap<number, SocketQueues>, elapsedMs: number): void {
    this.queues = table.get((this.#inode ??= fstatSync(this.#descriptor).ino)) ?? EMPTY;
    const { send } = this.queues;
    const position =
      send === 0 ? '' : `${send} ${this.#socket.bytesWritten} ${writeQueueBytes(this.#socket)}`;
    this.stalledMs = send > 0 && position === this.#position ? this.stalledMs + elapsedMs : 0;
    this.#position = position;
  }

  /** Leaves a lingering socket to the kernel. */
  close(): void {
    this.#lingering?.close();
    this.#owner.closed(this);
  }

  /** Ends the connection, and discards its buffers. */
  reset(): void {
    this.#mustReset = true;
    if (this.#lingering === undefined) return void this.#socket.destroy();
    this.#lingering.reset();
    this.#owner.closed(this);
  }

  #closing(control: CloseControl, done: () => void): void {
    if (!this.#mustReset && this.#owner.mayAbandon()) {
      control.close(done);
      return this.#owner.closed(this);
    }
    // The writes and the shutdown that the kernel has already accepted must complete first.
    setImmediate(() => {
      const unwrittenBytes = control.writeQueueSize;
      if (unwrittenBytes === 0 && !this.#mustReset) {
        this.#lingering = control;
        control.unref();
        this.#owner.lingers(this);
        return done();
      }
      // The output is cut short in any case. A reset fails while TLS waits to shut the socket down.
      if (unwrittenBytes > 0 && unwrittenBytes <= CLOSING_RECORD_BYTES_MAX) control.close(done);
      else control.reset(done);
      this.#owner.closed(this);
    });
  }
}
