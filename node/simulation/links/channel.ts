/** One end of a simulated WebSocket. Like TCP, it delays what it sends, but keeps the order. */
import { encodeRefusal, type Refusal } from '../../src/link/hello.ts';
import type { Channel, ChannelListener, FrameOutput, HandshakeInput } from '../../src/link/transport.ts';
import { joined } from '../network/network.ts';
import type { Process } from '../runtime/process.ts';
import type { Time } from '../runtime/time.ts';

type Segment =
  | { readonly kind: 'text' | 'binary' | 'ping' | 'pong'; readonly bytes: Buffer }
  | { readonly kind: 'close' };

/** The network, as one connection sees it. */
export interface Medium {
  readonly time: Time;
  delayMs(): number;
  isCut(fromIp: string, toIp: string): boolean;
}

export interface End {
  readonly ip: string;
  readonly process: Process;
}

export class SimulatedChannel implements Channel {
  isOpen = true;
  readonly isEncrypted = false;
  bytesRead = 0;
  readonly queuedBytes = 0;
  readonly process: Process;
  readonly localIp: string;
  readonly #medium: Medium;
  #other: SimulatedChannel = this;
  #lastArrivalMs = 0;
  /** Once a segment is lost, no later one arrives. */
  #isBroken = false;
  #next: ((input: HandshakeInput) => void) | undefined;
  #listener: ChannelListener | undefined;

  private constructor(medium: Medium, { ip, process }: End) {
    this.#medium = medium;
    this.localIp = ip;
    this.process = process;
  }

  static pair(medium: Medium, near: End, far: End): [SimulatedChannel, SimulatedChannel] {
    const [one, other] = [new SimulatedChannel(medium, near), new SimulatedChannel(medium, far)];
    one.#other = other;
    other.#other = one;
    return [one, other];
  }

  get remoteIp(): string {
    return this.#other.localIp;
  }

  binding(): Uint8Array {
    return new Uint8Array(0);
  }

  sendText(text: string): void {
    this.#send({ kind: 'text', bytes: Buffer.from(text) });
  }

  receiveNext(done: (input: HandshakeInput) => void): void {
    this.#next = done;
  }

  establish(listener: ChannelListener): FrameOutput {
    this.#listener = listener;
    return {
      send: (parts, sent) => {
        this.#send({ kind: 'binary', bytes: Buffer.from(joined(parts)) });
        if (sent !== undefined) this.process.after(0, sent);
      },
      // Nothing is queued here.
      flush: () => undefined,
    };
  }

  ping(bytes: Buffer): void {
    this.#send({ kind: 'ping', bytes });
  }

  pong(data: string | Buffer): void {
    this.#send({ kind: 'pong', bytes: Buffer.from(data) });
  }

  refuse(refusal: Refusal): void {
    this.sendText(encodeRefusal(refusal));
    this.discard();
  }

  discard(): void {
    if (!this.isOpen) return;
    this.#send({ kind: 'close' });
    this.isOpen = false;
    this.process.after(0, () => this.#deliverEnd('the connection was closed'));
  }

  #send(segment: Segment): void {
    if (!this.isOpen) return;
    const medium = this.#medium;
    this.#isBroken ||= medium.isCut(this.localIp, this.remoteIp);
    if (this.#isBroken) return;
    const { now } = medium.time;
    const other = this.#other;
    // The increment keeps the order in spite of rounding.
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs + 1e-6, now + medium.delayMs());
    medium.time.schedule(this.#lastArrivalMs - now, () => other.process.run(() => other.#receive(segment)));
  }

  #receive(segment: Segment): void {
    if (!this.isOpen) return;
    if (segment.kind === 'close') {
      this.isOpen = false;
      return this.#deliverEnd('the peer closed the connection');
    }
    const { kind, bytes } = segment;
    this.bytesRead += bytes.length;
    if (kind === 'ping') this.pong(bytes);
    else if (kind === 'pong') this.#listener?.pong(bytes);
    else if (this.#listener === undefined)
      this.#settle({ kind: 'message', bytes, isBinary: kind === 'binary' });
    else this.#listener.message(bytes, kind === 'binary');
  }

  #deliverEnd(reason: string): void {
    this.#settle({ kind: 'ended' });
    this.#listener?.ended(reason);
  }

  #settle(input: HandshakeInput): void {
    const next = this.#next;
    this.#next = undefined;
    next?.(input);
  }
}
