/**
 * One WebSocket between two replicas, after the handshake: frames in order, a bounded queue, and pings.
 */
import assert from 'node:assert/strict';
import type { Socket } from 'node:net';

import { WebSocket } from 'ws';
import type { RawData } from 'ws';

import type { Secret } from '../auth/secret.ts';
import { bytesOf } from '../codec/bytes.ts';
import type { ReplicaId } from '../paxos/ballot.ts';
import { unmappedAddress } from '../../lib/addresses.ts';
import { NodeError } from '../../lib/errors.ts';
import { FrameReceiver } from './frame-receiver.ts';
import { FrameSender } from './frame-sender.ts';
import { parseFirstFrame } from './hello.ts';
import type { Purpose, Refusal } from './hello.ts';
import type { LinkTiming } from './link-timing.ts';
import { encodeLocation, type Location, parseLocation } from './location.ts';
import { FRAME_BYTES_MAX } from './web-socket-options.ts';

/**
 * The bytes that may be queued on each connection, enough for two frames of the maximum size. A peer that is
 * further behind catches up from the log, which costs no memory here.
 */
export const QUEUE_BYTES_MAX = 2 * FRAME_BYTES_MAX;
/** However little memory there is, the queue holds what is in flight and the pieces of a snapshot. */
const QUEUE_BYTES_MIN = 12 * 1024 * 1024;

/** Returns the bound of the queue for a replica whose queues of log entries may hold `logBytes`. */
export function queueBytesFor(logBytes: number): number {
  return Math.min(Math.max(2 * logBytes, QUEUE_BYTES_MIN), QUEUE_BYTES_MAX);
}

const PING_BYTES = 8;
/** A pong of this length answers no ping, and carries a ticket: see `PulseLink`. */
export const TICKET_BYTES = 16;
/** The close code of RFC 6455 for data of a type that this end cannot accept. */
const CLOSE_UNSUPPORTED = 1003;

/**
 * Receives the events of a connection. One owner serves several connections, so that they need no closures.
 */
export interface ConnectionOwner {
  /** The callee takes ownership of the bytes. */
  frame(connection: Connection, bytes: Uint8Array): void;
  roundTrip(connection: Connection, durationMs: number, sentAtMs: number): void;
  ticketReceived(connection: Connection, ticket: Buffer): void;
  locationReceived(connection: Connection, location: Location): void;
  /** Called when the peer has refused this replica after the handshake. `ended` follows. */
  refused(connection: Connection, refusal: Refusal): void;
  /** Called once, as the last call for a connection. */
  ended(connection: Connection, reason: string): void;
}

export interface ConnectionFacts {
  readonly peer: ReplicaId;
  readonly purpose: Purpose;
  /** The peer's process id, from its hello. */
  readonly process: string;
  /** True if the replica with the lower id opened the connection. */
  readonly dialledByLower: boolean;
  readonly dialledHere: boolean;
  /** The cluster secrets that both ends know. Empty if none are in use. */
  readonly secrets: readonly Secret[];
}

export class Connection {
  readonly facts: ConnectionFacts;
  readonly sinceMs = performance.now();
  readonly #webSocket: WebSocket;
  readonly #socket: Socket;
  readonly #sender: FrameSender;
  readonly #owner: ConnectionOwner;
  readonly #timing: LinkTiming;
  readonly #queueBytesMax: number;
  #ended = false;
  #bytesRead = 0;
  #silentPings = 0;
  /**
   * The tick count in the peer's last pulse, and the value to which further pulses with the same tick count
   * reset `#silentPings`.
   */
  #pulseTicks: number | undefined;
  #silentPingsWhileBlocked = 0;

  constructor(
    facts: ConnectionFacts,
    webSocket: WebSocket,
    socket: Socket,
    owner: ConnectionOwner,
    { timing, queueBytesMax }: { readonly timing: LinkTiming; readonly queueBytesMax: number },
  ) {
    this.facts = facts;
    this.#webSocket = webSocket;
    this.#socket = socket;
    this.#sender = new FrameSender(webSocket, socket, facts.dialledHere);
    this.#owner = owner;
    this.#timing = timing;
    this.#queueBytesMax = queueBytesMax;
    new FrameReceiver(webSocket, socket, facts.dialledHere, (frame) => this.#received(frame, true)).start();
    webSocket.on('message', (data, isBinary) => {
      this.#received(data, isBinary);
    });
    webSocket.on('pong', (data) => {
      this.#onPong(data);
    });
    webSocket.on('error', (error) => {
      this.end(error.message);
    });
    webSocket.on('close', () => {
      this.end('the connection was closed');
    });
    // A killed process sends FIN or RST at once. `ws` would first finish writing, and delay an election.
    socket.on('error', (error) => {
      this.end(error.message);
    });
    socket.on('end', () => {
      this.end('the peer closed the connection');
    });
  }

  get localIp(): string {
    return unmappedAddress(this.#socket.localAddress ?? '');
  }

  get remoteIp(): string {
    return unmappedAddress(this.#socket.remoteAddress ?? '');
  }

  get open(): boolean {
    return !this.#ended && this.#webSocket.readyState === WebSocket.OPEN;
  }

  /**
   * Returns false and drops the frame if the connection is closed or its queue is full. For `sent`, see
   * `Links.sendBulk`.
   */
  send(parts: readonly Uint8Array[], sent?: () => void): boolean {
    assert.ok(bytesOf(parts) <= FRAME_BYTES_MAX, 'a frame fits FRAME_BYTES_MAX');
    if (!this.open || this.#webSocket.bufferedAmount > this.#queueBytesMax) return false;
    this.#sender.send(parts, sent);
    return true;
  }

  get queuedBytes(): number {
    return this.#webSocket.bufferedAmount;
  }

  flush(): void {
    this.#sender.flush();
  }

  /**
   * Sends a ping and checks for silence. Call this every `pingIntervalMs`. Silence is measured in calls
   * rather than by the clock. After a stall of this process, the data that arrived in the meantime is read
   * before the next call, so a local stall disconnects no peer. Any received byte counts as activity.
   */
  ping(): void {
    if (!this.open) return;
    const bytesRead = this.#socket.bytesRead;
    this.#silentPings = bytesRead === this.#bytesRead ? this.#silentPings + 1 : 0;
    if (this.#silentPings === 0) this.#silentPingsWhileBlocked = 0;
    this.#bytesRead = bytesRead;
    if (this.#silentPings * this.#timing.pingIntervalMs >= this.#timing.silenceMsMax) {
      this.end(`no data for ${this.#timing.silenceMsMax} ms`);
      return;
    }
    const sentMs = Buffer.allocUnsafe(PING_BYTES);
    sentMs.writeDoubleLE(performance.now());
    this.#webSocket.ping(sentMs);
  }

  sendLocation(location: Location): void {
    if (this.open) this.#webSocket.pong(encodeLocation(location));
  }

  sendTicket(ticket: Buffer): void {
    if (this.open) this.#webSocket.pong(ticket);
  }

  /**
   * A peer whose event loop is blocked cannot send on this connection, so each of its long commands counts as
   * at most one silent ping. The peer does send pings between two commands. If those never arrive, only the
   * pulse connection still works, and this connection must be replaced.
   */
  notePulse(ticks: number): void {
    if (ticks !== this.#pulseTicks) this.#silentPingsWhileBlocked = this.#silentPings + 1;
    this.#pulseTicks = ticks;
    this.#silentPings = Math.min(this.#silentPings, this.#silentPingsWhileBlocked);
  }

  /** Closes the connection, and calls `ended` before it returns. */
  end(reason: string): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#webSocket.terminate();
    this.#owner.ended(this, reason);
  }

  #received(data: RawData, isBinary: boolean): void {
    if (this.#ended) return;
    // With the default `binaryType`, `ws` always passes a Buffer.
    const bytes = data as Buffer;
    if (isBinary) this.#owner.frame(this, bytes);
    else this.#receivedText(bytes.toString('utf8'));
  }

  /** After the hello, the only valid text frame is a refusal. */
  #receivedText(text: string): void {
    const refusal = refusalIn(text);
    if (refusal !== undefined) {
      this.#owner.refused(this, refusal);
      return this.end(`refused by the peer: ${refusal.reason}`);
    }
    this.#webSocket.close(CLOSE_UNSUPPORTED, 'a text frame after the hello');
    // The close frame is already in the kernel's buffer, so it is sent before the socket is destroyed.
    this.end('the peer sent a text frame after its hello');
  }

  #onPong(data: Buffer): void {
    if (this.#ended) return;
    if (data.length === TICKET_BYTES) return this.#owner.ticketReceived(this, data);
    const location = parseLocation(data.toString('latin1'));
    if (location !== undefined) return this.#owner.locationReceived(this, location);
    if (data.length !== PING_BYTES) return;
    const sentAtMs = data.readDoubleLE(0);
    const durationMs = performance.now() - sentAtMs;
    // The payload comes from the network, so an implausible value is ignored.
    if (durationMs >= 0 && durationMs < Number.MAX_SAFE_INTEGER)
      this.#owner.roundTrip(this, durationMs, sentAtMs);
  }
}

function refusalIn(text: string): Refusal | undefined {
  try {
    const frame = parseFirstFrame(text);
    return frame.kind === 'refused' ? frame : undefined;
  } catch (error) {
    if (error instanceof NodeError) return undefined;
    throw error;
  }
}
