/**
 * Ends a connection gracefully when its replica shuts down. If a connection breaks after a request, the
 * client cannot know whether the request was executed, so the connection stays open a little longer. A
 * request that still arrives is refused as definitely not executed, and the connection closes after that
 * reply. An idle connection closes after a short delay. A client that waits for each reply and reconnects
 * after a refusal therefore always knows the outcome. A client that immediately sends another request on the
 * same connection may still find it closed.
 */
import type { Socket } from 'node:net';
import { ACTIVE_LINGER_MS, DISCARDED_INPUT_MS_MAX, LAST_REPLIES_DELAY_MS, LINGER_MS } from '../limits.ts';

export class Linger {
  #stage: 'none' | 'begun' | 'lastReplies' = 'none';
  #lingersMs = 0;
  #idleMs = 0;
  #isDelaying = false;
  /** True if the connection closes after the replies that are being sent now. */
  isLast = false;
  readonly #resume: () => void;

  /** `resume` is called when the last replies may go out. */
  constructor(resume: () => void) {
    this.#resume = resume;
  }

  /**
   * `quietMs` is the time since the last request. An active client will soon send another, so it gets more
   * time.
   */
  begin(quietMs: number): void {
    this.#stage = 'begun';
    this.#lingersMs = quietMs < ACTIVE_LINGER_MS ? ACTIVE_LINGER_MS : LINGER_MS;
  }

  /** Called when a request arrives. */
  received(): void {
    if (this.#stage !== 'none') this.#stage = 'lastReplies';
  }

  /**
   * Returns true while the last replies are delayed. The connection closes after them, so they wait for any
   * requests that were pipelined with the first refused one.
   */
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

  /** Call this every `LINGER_MS`. Returns true once the connection has been idle for long enough. */
  isOver(isIdle: boolean): boolean {
    this.#idleMs = isIdle ? this.#idleMs + LINGER_MS : 0;
    return this.#idleMs > this.#lingersMs;
  }
}

/**
 * Closes a connection after its last reply. After a protocol error the client may be in the middle of a long
 * request, and closing immediately would give it a broken pipe instead of the error. In that case the server
 * discards the client's input for a while.
 */
export function endSocket(socket: Socket, isSending: boolean): void {
  if (socket.writableEnded) return;
  if (!isSending) return socket.destroySoon();
  socket.end();
  const timer = setTimeout(() => socket.destroy(), DISCARDED_INPUT_MS_MAX);
  socket.once('close', () => clearTimeout(timer));
}
