/**
 * How a connection ends when its replica shuts down. A client whose connection breaks behind a request does not know whether the request
 * was executed. So the connection stays open a little longer. A request that still comes is refused, as surely not executed, and the
 * connection closes behind that reply; without requests it closes after a moment. A client that waits for each reply and reconnects after
 * a refusal never has to guess. One that sends its next request on the same connection at once may still meet the end.
 */
import type { Socket } from 'node:net';
import { ACTIVE_LINGER_MS, DISCARDED_INPUT_MS_MAX, LAST_REPLIES_DELAY_MS, LINGER_MS } from '../limits.ts';

export class Linger {
  #stage: 'none' | 'begun' | 'lastReplies' = 'none';
  #lingersMs = 0;
  #idleMs = 0;
  #isDelaying = false;
  /** The replies that go out now are the last. */
  isLast = false;
  readonly #resume: () => void;

  /** `resume` is called when the last replies may go out. */
  constructor(resume: () => void) {
    this.#resume = resume;
  }

  /** `quietMs`: how long ago the last request came. A busy client will soon send another, and gets more time. */
  begin(quietMs: number): void {
    this.#stage = 'begun';
    this.#lingersMs = quietMs < ACTIVE_LINGER_MS ? ACTIVE_LINGER_MS : LINGER_MS;
  }

  /** A request has come. */
  received(): void {
    if (this.#stage !== 'none') this.#stage = 'lastReplies';
  }

  /** True while the last replies wait for requests that were sent together with the first one: the connection closes behind them. */
  holdsBack(): boolean {
    if (this.#stage !== 'lastReplies' || this.isLast) return false;
    if (this.#isDelaying) return true;
    this.#isDelaying = true;
    setTimeout(() => {
      this.isLast = true;
      this.#resume();
    }, LAST_REPLIES_DELAY_MS);
    return true;
  }

  /** To be called every `LINGER_MS`: true when the connection has been idle for long enough. */
  isOver(isIdle: boolean): boolean {
    this.#idleMs = isIdle ? this.#idleMs + LINGER_MS : 0;
    return this.#idleMs > this.#lingersMs;
  }
}

/**
 * Closes a connection behind its last reply. After a protocol error the client may be in the middle of a long request: if the connection
 * closed now, it would see a broken pipe instead of the error. So the server discards what the client sends, for a while.
 */
export function endSocket(socket: Socket, isSending: boolean): void {
  if (socket.writableEnded) return;
  if (!isSending) return socket.destroySoon();
  socket.end();
  const timer = setTimeout(() => socket.destroy(), DISCARDED_INPUT_MS_MAX);
  socket.once('close', () => clearTimeout(timer));
}
