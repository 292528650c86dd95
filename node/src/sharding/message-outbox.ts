/**
 * The messages that wait for one other shard. Only one batch is in flight, which keeps them in order, and no
 * batch is sent twice (invariant MessagesAtMostOnce). A slow shard loses messages and delays no publisher.
 */
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';

/** Further messages are dropped. The outboxes share the buffers of their messages. */
export const OUTBOX_BYTES_MAX = 8 * 1024 * 1024;
/** The receiver handles a batch in one turn. A larger message travels alone. */
const BATCH_BYTES_MAX = 256 * 1024;
/** The approximate memory of a queued message, excluding its bytes. */
const ENTRY_BYTES = 128;
export const BATCH_MESSAGES_MAX = BATCH_BYTES_MAX / ENTRY_BYTES;
/** Messages wait for an unreachable shard for longer than an election takes, but not until they are stale. */
const CONNECT_WAIT_MS = 5_000;
const CONNECT_CHECK_MS = 50;

export interface OutboxOptions {
  readonly isConnected: () => boolean;
  readonly send: (body: Buffer) => Promise<unknown>;
  readonly lost: (count: number, reason: string) => void;
}

export class MessageOutbox {
  readonly #options: OutboxOptions;
  readonly #queue: Buffer[] = [];
  #bytes = 0;
  #isSending = false;

  constructor(options: OutboxOptions) {
    this.#options = options;
  }

  add(message: Buffer): void {
    if (this.#bytes >= OUTBOX_BYTES_MAX)
      return this.#options.lost(1, 'they are published faster than it accepts them');
    this.#queue.push(message);
    this.#bytes += ENTRY_BYTES + message.length;
    if (!this.#isSending) void this.#sendAll();
  }

  async #sendAll(): Promise<void> {
    const { isConnected, send, lost } = this.#options;
    this.#isSending = true;
    await nextTurn();
    while (this.#queue.length > 0) {
      const deadlineMs = performance.now() + CONNECT_WAIT_MS;
      while (!isConnected() && performance.now() < deadlineMs)
        await delay(CONNECT_CHECK_MS, undefined, { ref: false });
      if (isConnected()) {
        const batch = this.#take(BATCH_BYTES_MAX);
        const body = batch.length === 1 ? (batch[0] as Buffer) : Buffer.concat(batch);
        await send(body).catch((error: unknown) => lost(batch.length, (error as Error).message));
      } else lost(this.#take(Number.POSITIVE_INFINITY).length, 'none of its replicas responds');
    }
    this.#isSending = false;
  }

  #take(bytesMax: number): Buffer[] {
    let [count, bytes] = [0, 0];
    for (const { length } of this.#queue) {
      if (count > 0 && bytes + ENTRY_BYTES + length > bytesMax) break;
      count += 1;
      bytes += ENTRY_BYTES + length;
    }
    this.#bytes -= bytes;
    return this.#queue.splice(0, count);
  }
}
