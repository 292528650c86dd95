/** A TCP connection in virtual time. Bytes arrive in order, after a delay, and split at any offset. */
import { UNSENT_BYTES_MIN } from '../../src/flow/memory/limits.ts';
import type { ClientTransport, TransportListener } from '../../src/servers/resp/output/client-transport.ts';
import type { Process } from '../runtime/process.ts';
import type { Time } from '../runtime/time.ts';
import type { Random } from '../random.ts';

const READ_BYTES_MAX = 64 * 1024;
const SPLIT_SHARE = 0.15;

export interface WireOptions {
  readonly time: Time;
  readonly random: Random;
  readonly delayMeanMs: number;
  /** Each byte travels this long before the random delay begins. */
  readonly distanceMs?: number;
}

export class WireEnd implements ClientTransport {
  readonly process: Process;
  readonly peer: WireEnd;
  receivedBytes = 0;
  writtenBytes = 0;
  needsDrain = false;
  isOutputEnded = false;
  isClosed = false;
  readonly #options: WireOptions;
  #listener: TransportListener | undefined;
  #inFlight = '';
  /** The last bytes in flight, which have not covered the distance yet. */
  #distantBytes = 0;
  #isSending = false;
  #isEndDelivered = false;
  #isPaused = false;
  #isCut = false;
  #stalledUntilMs = 0;

  /** Given the process of the other end, it creates that end too. */
  constructor(process: Process, other: Process | WireEnd, options: WireOptions) {
    this.process = process;
    this.#options = options;
    this.peer = other instanceof WireEnd ? other : new WireEnd(other, this, options);
  }

  get unsentBytes(): number {
    return this.#inFlight.length;
  }

  get isOutputFinished(): boolean {
    return this.isOutputEnded && this.isDelivered();
  }

  deliveryMark(): number {
    return this.peer.receivedBytes;
  }

  isDelivered(): boolean {
    return this.#inFlight === '';
  }

  start(listener: TransportListener): void {
    this.#listener = listener;
  }

  write(data: string | Buffer): void {
    if (this.isOutputEnded) return;
    this.writtenBytes += data.length;
    this.#inFlight += typeof data === 'string' ? data : data.latin1Slice();
    this.needsDrain ||= this.unsentBytes >= UNSENT_BYTES_MIN;
    const { time, distanceMs = 0 } = this.#options;
    if (distanceMs === 0) return this.#sendLater();
    const bytes = data.length;
    this.#distantBytes += bytes;
    time.schedule(distanceMs, () => {
      this.#distantBytes -= bytes;
      this.#sendLater();
    });
  }

  pauseInput(): void {
    this.#isPaused = true;
  }

  resumeInput(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.peer.#sendLater();
  }

  endOutput(): void {
    this.isOutputEnded = true;
    this.#sendLater();
  }

  closeAfterOutput(): void {
    this.destroy();
  }

  /** What has been written may still arrive, however late. */
  destroy(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.endOutput();
    this.process.after(0, () => this.#listener?.closed());
  }

  /** Holds up the bytes that this end sends. */
  stall(durationMs: number): void {
    this.#stalledUntilMs = this.#options.time.now + durationMs;
  }

  /** Loses all bytes in flight, in both directions. Each end notices it after its own delay. */
  cut(ownDelayMs: number, peerDelayMs: number): void {
    if (this.#isCut) return;
    this.#isCut = this.peer.#isCut = true;
    this.process.after(ownDelayMs, () => this.destroy());
    this.peer.process.after(peerDelayMs, () => this.peer.destroy());
  }

  #sendLater(): void {
    if (this.#isSending) return;
    this.#isSending = true;
    const { time, random, delayMeanMs } = this.#options;
    const delayMs = Math.max(0, this.#stalledUntilMs - time.now) + random.exponential(delayMeanMs);
    time.schedule(delayMs, () => this.peer.process.run(() => this.#deliver()));
  }

  #deliver(): void {
    const { peer } = this;
    const { time, random } = this.#options;
    this.#isSending = false;
    if (this.#isCut || peer.isClosed || peer.#isPaused) return;
    if (time.now < this.#stalledUntilMs) return this.#sendLater();
    if (this.#inFlight === '') return this.#deliverEnd();
    const most = Math.min(this.#inFlight.length - this.#distantBytes, READ_BYTES_MAX);
    if (most === 0) return;
    const chunk = Buffer.from(
      this.#inFlight.slice(0, random.chance(SPLIT_SHARE) ? random.integer(1, most) : most),
      'latin1',
    );
    this.#inFlight = this.#inFlight.slice(chunk.length);
    peer.receivedBytes += chunk.length;
    peer.#listener?.received(chunk);
    // Real sockets share one read buffer.
    chunk.fill(0);
    if (this.#inFlight !== '' || this.isOutputEnded) this.#sendLater();
    else if (this.needsDrain) this.process.run(() => this.#noteDrained());
  }

  #noteDrained(): void {
    if (this.#inFlight !== '' || this.isClosed) return;
    this.needsDrain = false;
    this.#listener?.drained();
  }

  #deliverEnd(): void {
    if (this.isClosed) return this.peer.destroy();
    if (!this.isOutputEnded || this.#isEndDelivered) return;
    this.#isEndDelivered = true;
    this.peer.#listener?.inputEnded();
  }
}
