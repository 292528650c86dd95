/**
 * Shares the memory for large requests of one protocol. A request reserves its whole size before it is read,
 * so that half-read requests never wait for each other. The memory has two parts:
 *
 * - Requests take the *main* part in order of arrival. One request always has room there.
 * - The *spare* part is for requests that fit at once, and for slow senders. While others wait, a slow sender
 *   gives up its reservation and keeps only what it has sent. It queues again if it outgrows this part.
 */
import { type ReservationPolicy, SLOW_SENDER_MS_MAX } from './limits.ts';
import type { Timeout, Timeouts } from './timeouts.ts';

/** Requests may grow in the spare part up to this share of it. The rest is kept for slow senders. */
const GROWTH_SHARE = 1 / 2;

export interface LargeRequest {
  /** The announced size, or else the limit. */
  readonly bytesMax: number;
  readonly receivedBytes: number;
  /** False once the request is complete. */
  readonly isArriving: boolean;
  /** True while the server does not read it for reasons of its own. */
  readonly waitsForServer?: boolean;
  /** True once its client is gone and the replica no longer holds it. */
  readonly isReleased?: boolean;
  /** Called when a request that had to wait may be read. */
  admitted(): void;
  /** Called when a slow sender has delayed the others for too long. */
  timeOut(): void;
}

interface Reservation {
  part: 'main' | 'spare';
  bytes: number;
  readonly timeout: Timeout;
  /** How long its sender has been slow while others waited. */
  slowMs: number;
}

export class Reservations {
  #limits: Readonly<Record<Reservation['part'], number>> = { main: 0, spare: 0 };
  readonly #reserved = { main: 0, spare: 0 };
  readonly #reservations = new Map<LargeRequest, Reservation>();
  /** The requests that wait for the main part, in order of arrival. */
  readonly #waiting = new Set<LargeRequest>();
  readonly #policy: ReservationPolicy;
  readonly #timeouts: Timeouts;

  constructor(bytesMax: number, policy: ReservationPolicy, timeouts: Timeouts) {
    this.#policy = policy;
    this.#timeouts = timeouts;
    this.resize(bytesMax);
  }

  resize(bytesMax: number): void {
    const { spareShare } = this.#policy;
    this.#limits = { main: bytesMax * (1 - spareShare), spare: bytesMax * spareShare };
  }

  /** Returns true if the request may hold `bytes`. Otherwise it must pause until its `admitted` is called. */
  reserve(request: LargeRequest, bytes: number): boolean {
    if (this.tryReserve(request, bytes)) return true;
    this.#waiting.add(request);
    return false;
  }

  /** Like `reserve`, for a request that cannot wait. */
  tryReserve(request: LargeRequest, bytes: number): boolean {
    const held = this.#reservations.get(request);
    if (held !== undefined && bytes <= held.bytes) return true;
    const wholeBytes = request.isArriving ? request.bytesMax : bytes;
    const hasTurn = this.#waiting.size === 0 || held?.part === 'main';
    if (this.#fits(request, 'spare', bytes, GROWTH_SHARE)) this.#set(request, 'spare', bytes);
    else if (hasTurn && this.#fits(request, 'main', wholeBytes)) this.#set(request, 'main', wholeBytes);
    else return false;
    return true;
  }

  /**
   * Frees what a complete request has reserved beyond its size. It may have had to wait at its last chunk.
   */
  complete(request: LargeRequest): void {
    this.#waiting.delete(request);
    this.#set(request, this.#reservations.get(request)?.part ?? 'spare', request.receivedBytes);
    this.#admit();
  }

  release(request: LargeRequest): void {
    if (!this.#waiting.delete(request) && !this.#reservations.has(request)) return;
    this.#unset(request);
    this.#admit();
  }

  tick(): void {
    for (const request of this.#reservations.keys()) if (request.isReleased === true) this.#unset(request);
    this.#admit();
  }

  #fits(request: LargeRequest, part: Reservation['part'], bytes: number, share = 1): boolean {
    const held = this.#reservations.get(request);
    if (part === 'spare' && this.#policy.spareShare === 0) return false;
    if (held === undefined && this.#reservations.size >= this.#policy.countMax) return false;
    const others = this.#reserved[part] - (held?.part === part ? held.bytes : 0);
    return others + bytes <= this.#limits[part] * share || (part === 'main' && others === 0);
  }

  #set(request: LargeRequest, part: Reservation['part'], bytes: number): void {
    this.#unset(request);
    const timeout = this.#timeouts.start(this.#policy.pace, {
      position: () => request.receivedBytes,
      isExcused: () => !request.isArriving || request.waitsForServer === true || this.#waiting.has(request),
      overdue: () => this.#judgeSlowSender(request, held),
    });
    const held: Reservation = { part, bytes, timeout, slowMs: 0 };
    this.#reservations.set(request, held);
    this.#reserved[part] += bytes;
  }

  #unset(request: LargeRequest): void {
    const held = this.#reservations.get(request);
    if (held === undefined) return;
    held.timeout.stop();
    this.#reserved[held.part] -= held.bytes;
    this.#reservations.delete(request);
  }

  #admit(): void {
    let isFirst = true;
    for (const request of this.#waiting) {
      if (isFirst && this.#fits(request, 'main', request.bytesMax))
        this.#set(request, 'main', request.bytesMax);
      else if (this.#fits(request, 'spare', request.bytesMax, GROWTH_SHARE))
        this.#set(request, 'spare', request.bytesMax);
      else {
        isFirst = false;
        continue;
      }
      this.#waiting.delete(request);
      request.admitted();
    }
  }

  #judgeSlowSender(request: LargeRequest, held: Reservation): void {
    if (this.#waiting.size === 0) return;
    held.timeout.renew();
    held.slowMs += this.#policy.pace.limitMs;
    if (this.#fits(request, 'spare', request.receivedBytes))
      this.#set(request, 'spare', request.receivedBytes);
    else if (held.slowMs >= SLOW_SENDER_MS_MAX) request.timeOut();
  }
}
