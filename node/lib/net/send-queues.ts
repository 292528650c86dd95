/**
 * Reads how many bytes the kernel still has to deliver on each TCP socket. A socket reports that it is
 * writable only after a third of its kernel buffer has been delivered, which can be more than a megabyte. The
 * length of the queue shows much sooner that a slow client is reading. Only Linux provides it.
 */
import { readFileSync, readlinkSync } from 'node:fs';
import type { Socket } from 'node:net';
import { descriptorOf } from './socket-handles.ts';

const TABLES = ['/proc/self/net/tcp', '/proc/self/net/tcp6'];
/** A row has the queue lengths in its fifth column, and the inode of the socket in its tenth. */
const ROW = /^ *(?:\S+ +){4}([0-9A-F]+):\S+ +(?:\S+ +){4}(\d+) /gm;

/** The tables list all sockets, so the calls of one synchronous sweep share one reading. */
let currentQueues: Map<string, number> | undefined;

/** Returns the length of the socket's queue, or undefined if it is not known. */
export function sendQueueBytes(socket: Socket): number | undefined {
  if (currentQueues === undefined) {
    currentQueues = readQueues();
    queueMicrotask(() => (currentQueues = undefined));
  }
  return currentQueues.get(textIfReadable(() => readlinkSync(`/proc/self/fd/${descriptorOf(socket)}`)));
}

function readQueues(): Map<string, number> {
  const byInode = new Map<string, number>();
  for (const table of TABLES) {
    for (const [, bytes = '', inode] of textIfReadable(() => readFileSync(table, 'latin1')).matchAll(ROW))
      byInode.set(`socket:[${inode}]`, Number.parseInt(bytes, 16));
  }
  return byInode;
}

/** The files are missing on other systems, without IPv6, and for a socket that has just been closed. */
function textIfReadable(read: () => string): string {
  try {
    return read();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    return '';
  }
}
