/**
 * Keeps the kernel's buffers for client sockets within the free memory. cgroup v2 charges them to the memory
 * limit, and the kernel lets each socket hold megabytes. In the order in which they apply, the measures are:
 *
 * 1. The buffers shrink as the connections grow in number, so that all of them could be full.
 * 2. If they fill half of the free memory nevertheless, they shrink to a minimum. TCP slows the clients down.
 * 3. If they are about to exhaust the memory, connections are reset.
 *
 * A closed socket would keep its undelivered output out of reach. Unless all buffers together are negligible,
 * its descriptor therefore stays open until the client has that output. Only Linux provides the figures, and
 * on other systems this class does nothing.
 */
import { fstatSync } from 'node:fs';
import type { Socket } from 'node:net';
import {
  AMPLE_BUFFER_BYTES,
  FREE_BYTES_MIN,
  negligibleBytes,
  nextBufferBytes,
  socketBytesMax,
  socketsToReset,
} from '../memory/socket-plan.ts';
import { BufferedSocket, type BufferedSocketOwner } from './buffered-socket.ts';
import { descriptorOf } from './socket-handles.ts';
import { readSocketQueues, type SocketQueues } from './socket-table.ts';
import { socketTotalReader } from './socket-total.ts';

const DIRECTIONS = ['send', 'receive'] as const;
/** Buffers grow by a few MiB in this time at most, once they have shrunk to their minimum. */
const REVIEW_MS = 40;
/** A burst of closing sockets shares one reading of the total. */
const TOTAL_AGE_MS_MAX = 5;
/** Reading the table takes at most this share of the time, or the larger one while the total changes. */
const TABLE_TIME_SHARE = { steady: 1 / 100, changing: 1 / 8 };
/** However long reading the table takes, the descriptors of closed sockets are released after this time. */
const TABLE_INTERVAL_MS_MAX = 2_000;
/** Each review checks this many receive buffers for growth, at a microsecond each. */
const GROWTH_CHECKS_MAX = 128;
/** The kernel gives up a closed socket whose client reads nothing after a similar time. */
const LINGERING_STALL_MS_MAX = 120_000;

export interface SocketBuffersOptions {
  /** The memory that the process leaves, without regard to its sockets. */
  readonly freeBytes: () => number;
  /** Called for each connection that is reset to free memory. */
  readonly onReset: (address: string, why: string) => void;
}

export class SocketBuffers {
  readonly #options: SocketBuffersOptions;
  readonly #readTotalBytes = socketTotalReader();
  readonly #sockets = new Set<BufferedSocket>();
  readonly #lingering = new Set<BufferedSocket>();
  readonly #links = new Set<Socket>();
  #linkBytes = 0;
  #unchecked = this.#sockets.values();
  readonly #bufferBytes = { send: AMPLE_BUFFER_BYTES, receive: AMPLE_BUFFER_BYTES };
  #held = { send: 0, receive: 0 };
  #freeBytes = FREE_BYTES_MIN;
  #reviewedAtMs = -Infinity;
  #total = { bytes: 0, atMs: -Infinity };
  #table = { totalBytes: 0, atMs: 0, tookMs: 0 };
  readonly #owner: BufferedSocketOwner = {
    mayAbandon: () => this.#totalBytes() <= negligibleBytes(this.#freeBytes),
    lingers: (socket) => this.#lingering.add(socket),
    closed: (socket) => {
      this.#sockets.delete(socket);
      this.#lingering.delete(socket);
    },
  };

  constructor(options: SocketBuffersOptions) {
    this.#options = options;
  }

  /** The bytes in the buffers at the last measurement. It is 0 while they are negligible. */
  get heldBytes(): number {
    return this.#held.send + this.#held.receive;
  }

  get count(): number {
    return this.#sockets.size;
  }

  /** The number of closed connections that still have a descriptor. */
  get closingCount(): number {
    return this.#lingering.size;
  }

  /** Takes a TCP socket that has just been accepted, before TLS or HTTP takes it over. */
  add(socket: Socket): void {
    const descriptor = descriptorOf(socket);
    if (this.#readTotalBytes === undefined || descriptor === undefined) return;
    const added = new BufferedSocket(socket, descriptor, this.#owner);
    this.#sockets.add(added);
    this.review();
    this.#resize();
    for (const direction of DIRECTIONS) added.limit(direction, this.#bufferBytes[direction]);
  }

  /** Counts the buffers of a connection that all clients depend on. It is never slowed down or reset. */
  addLink(socket: Socket): void {
    this.#links.add(socket);
    socket.once('close', () => this.#links.delete(socket));
  }

  /** Call this at least every 100 ms, and more often while the process is busy. */
  review(): void {
    const nowMs = performance.now();
    if (nowMs - this.#reviewedAtMs < REVIEW_MS || this.#sockets.size + this.heldBytes === 0) return;
    this.#reviewedAtMs = nowMs;
    this.#freeBytes = Math.max(this.#options.freeBytes() - this.#linkBytes, FREE_BYTES_MIN);
    if (this.#owner.mayAbandon()) this.#forgetTable(nowMs);
    else if (this.#isTableDue(nowMs)) this.#readTable(nowMs);
    this.#resize();
    this.#checkGrowth();
  }

  /** Without a free descriptor, the total cannot be read, and the previous one is used. */
  #totalBytes(): number {
    const atMs = performance.now();
    if (atMs - this.#total.atMs < TOTAL_AGE_MS_MAX) return this.#total.bytes;
    const bytes = this.#readTotalBytes?.() ?? 0;
    if (!Number.isNaN(bytes)) this.#total = { bytes, atMs };
    return this.#total.bytes;
  }

  #forgetTable(nowMs: number): void {
    this.#held = { send: 0, receive: 0 };
    this.#linkBytes = 0;
    this.#table = { totalBytes: 0, atMs: nowMs, tookMs: 0 };
    for (const socket of this.#lingering) socket.close();
  }

  #isTableDue(nowMs: number): boolean {
    const { totalBytes, atMs, tookMs } = this.#table;
    const isChanging =
      Math.abs(this.#total.bytes - totalBytes) > negligibleBytes(this.#freeBytes) ||
      this.heldBytes > socketBytesMax(this.#freeBytes);
    const intervalMs = tookMs / TABLE_TIME_SHARE[isChanging ? 'changing' : 'steady'];
    return nowMs - atMs >= Math.min(intervalMs, TABLE_INTERVAL_MS_MAX);
  }

  #readTable(nowMs: number): void {
    const table = readSocketQueues();
    // Without a free descriptor, the table cannot be read.
    if (table.size === 0) return;
    this.#linkBytes = this.#links.values().reduce((sum, link) => sum + heldBytesOf(link, table), 0);
    for (const socket of this.#sockets) socket.measure(table, nowMs - this.#table.atMs);
    for (const socket of this.#lingering) {
      // The kernel resets a closed socket that has unread input.
      if (socket.queues.send === 0 || socket.queues.receive > 0) socket.close();
      else if (socket.stalledMs > LINGERING_STALL_MS_MAX) socket.reset();
    }
    this.#sumQueues();
    this.#resetExcess();
    this.#table = { totalBytes: this.#total.bytes, atMs: nowMs, tookMs: performance.now() - nowMs };
  }

  #sumQueues(): void {
    this.#held = { send: 0, receive: 0 };
    for (const { heldBytes, queues } of this.#sockets) {
      if (heldBytes === 0) continue;
      for (const direction of DIRECTIONS) this.#held[direction] += queues[direction];
    }
  }

  #resetExcess(): void {
    const limitBytes = Math.floor(socketBytesMax(this.#freeBytes));
    if (this.heldBytes <= limitBytes) return;
    for (const socket of socketsToReset([...this.#sockets], this.heldBytes - limitBytes)) {
      this.#options.onReset(
        socket.address,
        `the socket buffers of all clients hold more than the ${limitBytes} bytes that are free, and ` +
          `${socket.heldBytes} bytes are this client's: use fewer connections, read the replies, or add memory`,
      );
      socket.reset();
    }
    this.#sumQueues();
  }

  #resize(): void {
    const sockets = this.#sockets.size - this.#lingering.size;
    for (const direction of DIRECTIONS) {
      const bufferBytes = this.#bufferBytes[direction];
      const bytes = nextBufferBytes(this.#freeBytes, {
        sockets,
        heldBytes: this.#held[direction],
        bufferBytes,
      });
      if (bytes === bufferBytes) continue;
      this.#bufferBytes[direction] = bytes;
      for (const socket of this.#sockets) socket.limit(direction, bytes);
    }
  }

  #checkGrowth(): void {
    for (let checks = 0; checks < GROWTH_CHECKS_MAX; checks++) {
      const { value: socket } = this.#unchecked.next();
      if (socket === undefined) {
        this.#unchecked = this.#sockets.values();
        return;
      }
      socket.limit('receive', this.#bufferBytes.receive);
    }
  }
}

function heldBytesOf(socket: Socket, table: ReadonlyMap<number, SocketQueues>): number {
  const descriptor = descriptorOf(socket);
  const queues = descriptor === undefined ? undefined : table.get(fstatSync(descriptor).ino);
  return queues === undefined ? 0 : queues.send + queues.receive;
}
