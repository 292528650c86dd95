/** The stream of a read that learns its memory only as it runs. See `GrowingReads`. */
import type { GrowingRead } from '../../../flow/memory/growing-reads.ts';
import type { PausedRead } from '../../../kv/execution/paused-command.ts';
import type { Protocol } from '../wire/client-reply.ts';
import { ReplyStream } from '../wire/reply-stream.ts';

export class GrowingStream extends ReplyStream {
  /** The memory that the read held when it was executed. The queue counts it, and `heldBytes` the rest. */
  readonly initialBytes: number;
  readonly #growth: GrowingRead;
  #isGrowing = false;
  /** The most memory that the read has held while it produced output, or −1 before its first output. */
  #sendingBytes = -1;

  constructor(read: PausedRead, protocol: Protocol, growth: GrowingRead) {
    super(read, protocol);
    this.initialBytes = read.initialBytes;
    this.#growth = growth;
  }

  override get heldBytes(): number {
    return Math.max(0, super.heldBytes - this.initialBytes);
  }

  /** Whether `take` may be called. If not, the connection is resumed later. */
  mayContinue(): boolean {
    return !this.#isGrowing || this.#growth.mayGrow();
  }

  override take(room: number): string {
    const text = super.take(room);
    // A lazy reply grows again if it reaches a larger element than those that it has sent.
    if (text === '') this.#isGrowing ||= this.heldBytes > this.#sendingBytes;
    else {
      this.#sendingBytes = Math.max(this.#sendingBytes, this.heldBytes);
      this.#isGrowing = false;
      this.#growth.stopGrowing();
    }
    return text;
  }

  override close(): void {
    super.close();
    this.#growth.stopGrowing();
  }
}
