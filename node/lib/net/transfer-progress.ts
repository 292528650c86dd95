/** Shows whether the other side of a connection is sending and reading. */
import type { Socket } from 'node:net';
import { sendQueueBytes } from './send-queues.ts';
import { writeQueueBytes } from './socket-handles.ts';

export interface TransferProgress {
  readonly receivedBytes: number;
  /** The output that this process still holds. */
  readonly unsentBytes: number;
  /** Returns a value that changes whenever the other side accepts output. The call may be expensive. */
  deliveryMark(): string | number;
}

export class SocketProgress implements TransferProgress {
  protected readonly socket: Socket;

  constructor(socket: Socket) {
    this.socket = socket;
  }

  get receivedBytes(): number {
    return this.socket.bytesRead;
  }

  get unsentBytes(): number {
    return this.socket.writableLength;
  }

  deliveryMark(): string {
    const { socket } = this;
    return `${socket.bytesWritten - socket.writableLength} ${writeQueueBytes(socket)} ${sendQueueBytes(socket)}`;
  }
}
