/**
 * The subscriptions of one port that have been requested and wait for the replica to catch up. Some clients,
 * such as go-redis, do not wait for the confirmation before they publish on another connection. Redis
 * executes the two requests in the order of their arrival, so here the message waits for the subscription.
 */

interface Start {
  /** The monotonic time at which the request arrived. */
  readonly arrivedMs: number;
  readonly publishers: (() => void)[];
}

export class StartingSubscriptions {
  /** The oldest is first. */
  readonly #starts = new Set<Start>();

  /** The returned function must be called when the subscriber has been resumed. */
  begin(arrivedMs: number): () => void {
    const start: Start = { arrivedMs, publishers: [] };
    this.#starts.add(start);
    return () => {
      this.#starts.delete(start);
      for (const resume of start.publishers) resume();
    };
  }

  /**
   * Whether a message must wait. If so, ask again after `resume` has been called. Subscriptions that arrive
   * later never delay it.
   */
  holds(arrivedMs: number, resume: () => void): boolean {
    if (this.#starts.size === 0) return false;
    const [oldest] = this.#starts;
    if (oldest === undefined || oldest.arrivedMs > arrivedMs) return false;
    oldest.publishers.push(resume);
    return true;
  }
}
