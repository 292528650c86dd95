/**
 * One WebSocket between two replicas, after the handshake: frames in order, a bounded queue, and pings.
 */
import assert from 'node:assert/strict';

import type { Secret } from '../auth/secret.ts';
import { bytesOf } from '../codec/bytes.ts';
import type { ReplicaId } from '../paxos/ballot.ts';
import { NodeError } from '../../lib/errors.ts';
import { parseFirstFrame } from './hello.ts';
import type { Purpose, Refusal } from './hello.ts';
import type { LinkTiming } from './link-timing.ts';
import { encodeLocation, type Location, parseLocation } from './location.ts';
import type { Channel, FrameOutput, LinkClock, Transport } from './transport.ts';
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

interface ConnectionSettings {
  readonly timing: LinkTiming;
  readonly queueBytesMax: number;
  readonly transport: Pick<Transport, 'clock'>;
}

export class Connection {
  readonly facts: ConnectionFacts;
  readonly sinceMs: number;
  readonly #channel: Channel;
  readonly #sender: FrameOutput;
  readonly #clock: LinkClock;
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
    channel: Channel,
    owner: ConnectionOwner,
    { timing, queueBytesMax, transport }: ConnectionSettings,
  ) {
    this.facts = facts;
    this.#channel = channel;
    this.#owner = owner;
    this.#timing = timing;
    this.#queueBytesMax = queueBytesMax;
    this.#clock = transport.clock;
    this.sinceMs = this.#clock.nowMs();
    this.#sender = channel.establish({
      message: (bytes, isBinary) => this.#received(bytes, isBinary),
      pong: (data) => this.#onPong(data),
      ended: (reason) => this.end(reason),
    });
  }

  get localIp(): string {
    return this.#channel.localIp;
  }

  get remoteIp(): string {
    return this.#channel.remoteIp;
  }

  get open(): boolean {
    return !this.#ended && this.#channel.isOpen;
  }

  /**
   * Returns false and drops the frame if the connection is closed or its queue is full. For `sent`, see
   * `Links.sendBulk`.
   */
  send(parts: readonly Uint8Array[], sent?: () => void): boolean {
    assert.ok(bytesOf(parts) <= FRAME_BYTES_MAX, 'a frame fits FRAME_BYTES_MAX');
    if (!this.open || this.#channel.queuedBytes > this.#queueBytesMax) return false;
    this.#sender.send(parts, sent);
    return true;
  }

  get queuedBytes(): number {
    return this.#channel.queuedBytes;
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
    const bytesRead = this.#channel.bytesRead;
    this.#silentPings = bytesRead === this.#bytesRead ? this.#silentPings + 1 : 0;
    if (this.#silentPings === 0) this.#silentPingsWhileBlocked = 0;
    this.#bytesRead = bytesRead;
    if (this.#silentPings * this.#timing.pingIntervalMs >= this.#timing.silenceMsMax) {
      this.end(`no data for ${this.#timing.silenceMsMax} ms`);
      return;
    }
    const sentMs = Buffer.allocUnsafe(PING_BYTES);
    sentMs.writeDoubleLE(this.#clock.nowMs());
    this.#channel.ping(sentMs);
  }

  sendLocation(location: Location): void {
    if (this.open) this.#channel.pong(encodeLocation(location));
  }

  sendTicket(ticket: Buffer): void {
    if (this.open) this.#channel.pong(ticket);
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
    this.#channel.discard();
    this.#owner.ended(this, reason);
  }

  #received(bytes: Buffer, isBinary: boolean): void {
    if (this.#ended) return;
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
    this.#channel.discard('a text frame after the hello');
    this.end('the peer sent a text frame after its hello');
  }

  #onPong(data: Buffer): void {
    if (this.#ended) return;
    if (data.length === TICKET_BYTES) return this.#owner.ticketReceived(this, data);
    const location = parseLocation(data.toString('latin1'));
    if (location !== undefined) return this.#owner.locationReceived(this, location);
    if (data.length !== PING_BYTES) return;
    const sentAtMs = data.readDoubleLE(0);
    const durationMs = this.#clock.nowMs() - sentAtMs;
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
