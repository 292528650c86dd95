/**
 * Shares the memory for large request bodies. A body reserves its whole size before it is read, so that
 * half-read bodies never wait for each other. The memory has two parts:
 *
 * - Bodies take the *main* part in order of arrival. One body always has room there.
 * - The *spare* part is for bodies that fit at once, and for slow senders. While others wait, a slow sender
 *   gives up its reservation and keeps only what it has sent. It queues again if it outgrows this part.
 */

/** The spare part takes this share of the memory. */
const SPARE_SHARE = 1 / 4;
/** Bodies may grow in the spare part up to this share of it. The rest is kept for slow senders. */
const GROWTH_SHARE = 1 / 2;
/** How often the progress of the senders is checked. A pause of this process counts as one interval. */
const REVIEW_INTERVAL_MS = 250;
/** A sender is slow if it delivers fewer bytes than this in one interval. This corresponds to 1 MiB/s. */
const PROGRESS_BYTES_MIN = 256 * 1024;
/** A slow sender that does not fit the spare part may delay others for this many intervals, which is 30 s. */
const SLOW_INTERVALS_MAX = 120;

export interface LargeBody {
  /** The announced size, or else the limit. */
  readonly bytesMax: number;
  readonly receivedBytes: number;
  /** False once the body is complete. */
  readonly isArriving: boolean;
  /** True once its client is gone and the replica no longer holds it. */
  readonly isReleased: boolean;
  /** Called when a body that had to wait may be read. */
  resume(): void;
  /** Called when a slow sender has delayed the others for too long. */
  timeOut(): void;
}

interface Reservation {
  part: 'main' | 'spare';
  bytes: number;
  /** The received bytes at the last review. It is undefined during the first, incomplete interval. */
  reviewedBytes: number | undefined;
  slowIntervals: number;
}

export class BodyMemory {
  #limits: Readonly<Record<Reservation['part'], number>> = { main: 0, spare: 0 };
  readonly #reserved = { main: 0, spare: 0 };
  readonly #reservations = new Map<LargeBody, Reservation>();
  /** The bodies that wait for the main part, in order of arrival. */
  readonly #waiting = new Set<LargeBody>();
  #timer: NodeJS.Timeout | undefined;

  constructor(bytesMax: number) {
    this.resize(bytesMax);
  }

  resize(bytesMax: number): void {
    this.#limits = { main: bytesMax * (1 - SPARE_SHARE), spare: bytesMax * SPARE_SHARE };
  }

  /** Returns true if the body may hold `bytes`. Otherwise it must pause until its `resume` is called. */
  reserve(body: LargeBody, bytes: number): boolean {
    if (this.tryReserve(body, bytes)) return true;
    this.#waiting.add(body);
    return false;
  }

  /** Like `reserve`, for a body that cannot wait. */
  tryReserve(body: LargeBody, bytes: number): boolean {
    const held = this.#reservations.get(body);
    if (held !== undefined && bytes <= held.bytes) return true;
    const wholeBytes = body.isArriving ? body.bytesMax : bytes;
    const hasTurn = this.#waiting.size === 0 || held?.part === 'main';
    if (this.#fits(body, 'spare', bytes, GROWTH_SHARE)) this.#set(body, 'spare', bytes);
    else if (hasTurn && this.#fits(body, 'main', wholeBytes)) this.#set(body, 'main', wholeBytes);
    else return false;
    return true;
  }

  /** Frees what a complete body has reserved beyond its size. It may have had to wait at its last chunk. */
  complete(body: LargeBody): void {
    this.#waiting.delete(body);
    this.#set(body, this.#reservations.get(body)?.part ?? 'spare', body.receivedBytes);
    this.#admit();
  }

  release(body: LargeBody): void {
    this.#unset(body);
    this.#waiting.delete(body);
    this.#admit();
  }

  #fits(body: LargeBody, part: Reservation['part'], bytes: number, share = 1): boolean {
    const held = this.#reservations.get(body);
    const others = this.#reserved[part] - (held?.part === part ? held.bytes : 0);
    return others + bytes <= this.#limits[part] * share || (part === 'main' && others === 0);
  }

  #set(body: LargeBody, part: Reservation['part'], bytes: number): void {
    this.#unset(body);
    this.#reservations.set(body, { part, bytes, reviewedBytes: undefined, slowIntervals: 0 });
    this.#reserved[part] += bytes;
    this.#timer ??= setInterval(() => this.#review(), REVIEW_INTERVAL_MS).unref();
  }

  #unset(body: LargeBody): void {
    const held = this.#reservations.get(body);
    if (held !== undefined) this.#reserved[held.part] -= held.bytes;
    this.#reservations.delete(body);
  }

  #admit(): void {
    let isFirst = true;
    for (const body of this.#waiting) {
      if (isFirst && this.#fits(body, 'main', body.bytesMax)) this.#set(body, 'main', body.bytesMax);
      else if (this.#fits(body, 'spare', body.bytesMax, GROWTH_SHARE))
        this.#set(body, 'spare', body.bytesMax);
      else {
        isFirst = false;
        continue;
      }
      this.#waiting.delete(body);
      body.resume();
    }
  }

  #review(): void {
    // A copy is needed because a changed reservation moves to the end.
    for (const [body, held] of Array.from(this.#reservations)) {
      if (body.isReleased) this.#unset(body);
      else if (body.isArriving && !this.#waiting.has(body)) this.#reviewSender(body, held);
    }
    this.#admit();
    if (this.#reservations.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #reviewSender(body: LargeBody, held: Reservation): void {
    const { receivedBytes } = body;
    const isSlow = receivedBytes - (held.reviewedBytes ?? -Infinity) < PROGRESS_BYTES_MIN;
    held.reviewedBytes = receivedBytes;
    if (!isSlow || this.#waiting.size === 0) return;
    held.slowIntervals += 1;
    if (this.#fits(body, 'spare', receivedBytes)) this.#set(body, 'spare', receivedBytes);
    else if (held.slowIntervals >= SLOW_INTERVALS_MAX) body.timeOut();
  }
}
