/** Sends the frames of one link with one write per turn, and shares the link among its streams. */
import { ReplicaFrameWriter } from '../../../../lib/gateway-protocol/frame-writer.ts';
import type { ClientTransport } from '../../resp/output/client-transport.ts';
import type { LinkHost } from './link-host.ts';
import type { LinkMemory } from './link-memory.ts';
import type { LinkStream, StreamCarrier } from './link-stream.ts';

export interface OutputListener {
  flushed(): void;
  removed(stream: LinkStream): void;
}

export class LinkOutput implements StreamCarrier {
  readonly frames = new ReplicaFrameWriter(() => this.flushLater());
  readonly memory: LinkMemory;
  readonly #transport: ClientTransport;
  readonly #host: LinkHost;
  readonly #listener: OutputListener;
  #due: LinkStream[] = [];
  /** The streams that have output and credit, in the order in which they get room. */
  readonly #waiting = new Set<LinkStream>();
  #isScheduled = false;
  #isClosed = false;
  /** What the transport held when it was last asked. */
  #unsentBytes = 0;

  constructor(transport: ClientTransport, host: LinkHost, memory: LinkMemory, listener: OutputListener) {
    this.#transport = transport;
    this.#host = host;
    this.memory = memory;
    this.#listener = listener;
  }

  get roomBytes(): number {
    return this.memory.unsentBytesMax - this.#unsentBytes - this.frames.pendingBytes;
  }

  schedule(stream: LinkStream): void {
    this.#due.push(stream);
    this.flushLater();
  }

  awaitRoom(stream: LinkStream): void {
    this.#waiting.add(stream);
  }

  remove(stream: LinkStream): void {
    this.#waiting.delete(stream);
    this.#listener.removed(stream);
  }

  flushLater(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#host.atEndOfTurn(this.#flush);
  }

  /** Writes the pending frames, and nothing after them. */
  close(): void {
    this.#write();
    this.#isClosed = true;
  }

  readonly #flush = (): void => {
    if (this.#isClosed) return;
    this.#unsentBytes = this.#transport.unsentBytes;
    for (const stream of this.#waiting) {
      if (this.roomBytes <= 0) break;
      this.#waiting.delete(stream);
      stream.sendOutput();
    }
    const due = this.#due;
    this.#due = [];
    for (const stream of due) stream.work();
    this.#write();
    // Further output waits for the next turn, so that a long reply does not keep the replica from its input.
    this.#isScheduled = this.#due.length > 0 || (this.#waiting.size > 0 && this.roomBytes > 0);
    if (this.#isScheduled) this.#host.loop.defer(this.#flush);
    this.#listener.flushed();
  };

  #write(): void {
    const text = this.frames.take();
    if (text !== '' && !this.#isClosed) this.#transport.write(text);
    this.#unsentBytes = this.#transport.unsentBytes;
  }
}
