/**
 * Reads how many bytes the kernel still has to deliver on each TCP socket. A socket reports that it is
 * writable only after a third of its kernel buffer has been delivered, which can be more than a megabyte. The
 * length of the queue shows much sooner that a slow client is reading. Only Linux provides it.
 */
import { readlinkSync } from 'node:fs';
import type { Socket } from 'node:net';
import { descriptorOf } from './socket-handles.ts';
import { readSocketQueues, type SocketQueues, textIfReadable } from './socket-table.ts';

/** The table lists all sockets, so the calls of one synchronous sweep share one reading. */
let currentQueues: Map<number, SocketQueues> | undefined;

/** Returns the length of the socket's queue, or undefined if it is not known. */
export function sendQueueBytes(socket: Socket): number | undefined {
  if (currentQueues === undefined) {
    currentQueues = readSocketQueues();
    queueMicrotask(() => (currentQueues = undefined));
  }
  const link = textIfReadable(() => readlinkSync(`/proc/self/fd/${descriptorOf(socket)}`));
  return currentQueues.get(Number(/^socket:\[(\d+)\]$/.exec(link)?.[1]))?.send;
}
