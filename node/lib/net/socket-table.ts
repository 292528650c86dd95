/** Reads the kernel's table of TCP sockets. Only Linux has it, and reading it takes milliseconds. */
import { readFileSync } from 'node:fs';

const TABLES = ['/proc/self/net/tcp', '/proc/self/net/tcp6'];
/** A row has the queue lengths in its fifth column, and the inode of the socket in its tenth. */
const ROW = /^ *(?:\S+ +){4}([0-9A-F]+):([0-9A-F]+) +(?:\S+ +){4}(\d+) /gm;

/** The bytes that the kernel holds for a socket. */
export interface SocketQueues {
  /** The output that the other side has not acknowledged. */
  readonly send: number;
  /** The input that this side has not read. */
  readonly receive: number;
}

/** Returns the queues by the inode of their socket. */
export function readSocketQueues(): Map<number, SocketQueues> {
  const byInode = new Map<number, SocketQueues>();
  for (const table of TABLES) {
    const rows = textIfReadable(() => readFileSync(table, 'latin1')).matchAll(ROW);
    for (const [, send = '', receive = '', inode] of rows)
      byInode.set(Number(inode), { send: Number.parseInt(send, 16), receive: Number.parseInt(receive, 16) });
  }
  return byInode;
}

/** The files are missing on other systems, without IPv6, and for a socket that has just been closed. */
export function textIfReadable(read: () => string): string {
  try {
    return read();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    return '';
  }
}
