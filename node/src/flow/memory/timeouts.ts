/**
 * Measures how long the server has waited for each client that must send or read. `TIMEOUTS` has the rules.
 */
import type { EventLoop } from '../event-loop.ts';
import type { TimeoutRule } from './limits.ts';

export interface TimedClient {
  /** A count of the bytes that it has transferred. It is needed if the rule has `progressBytes`. */
  position?(): number;
  /** True if the timeout should stop. */
  isOver?(): boolean;
  /** True while the delay is not the client's fault. Such time does not count. */
  isExcused?(): boolean;
  /** Called at each tick after the time is up, until the timeout is stopped or renewed. */
  overdue(timeout: Timeout): void;
}

export class Timeout {
  readonly rule: TimeoutRule;
  readonly #client: TimedClient;
  readonly #running: Set<Timeout>;
  /** Undefined after the first tick, of which only a part counts. */
  #startedMs: number | undefined;
  #waitedMs = 0;
  #position = 0;

  constructor(rule: TimeoutRule, client: TimedClient, running: Set<Timeout>, nowMs: number) {
    this.rule = rule;
    this.#client = client;
    this.#running = running.add(this);
    this.#startedMs = nowMs;
    this.renew();
    this.#waitedMs -= rule.graceMs ?? 0;
  }

  /** Gives the client its full time again. */
  renew(): void {
    this.#waitedMs = 0;
    this.#position = this.#client.position?.() ?? 0;
  }

  stop(): void {
    this.#running.delete(this);
  }

  tick(nowMs: number, elapsedMs: number): void {
    const client = this.#client;
    if (client.isOver?.() === true) return this.stop();
    const { limitMs, progressBytes = Infinity } = this.rule;
    const countedMs = Math.min(elapsedMs, Math.max(0, Math.ceil(nowMs - (this.#startedMs ?? -Infinity))));
    this.#startedMs = undefined;
    if (Math.abs((client.position?.() ?? 0) - this.#position) >= progressBytes) return this.renew();
    if (client.isExcused?.() === true) return;
    this.#waitedMs += countedMs;
    if (this.#waitedMs >= limitMs) client.overdue(this);
  }
}

export class Timeouts {
  readonly #running = new Set<Timeout>();
  readonly #loop: EventLoop;
  readonly #requestTick: () => void;

  constructor(loop: EventLoop, requestTick: () => void) {
    this.#loop = loop;
    this.#requestTick = requestTick;
  }

  start(rule: TimeoutRule, client: TimedClient): Timeout {
    const timeout = new Timeout(rule, client, this.#running, this.#loop.nowMs());
    this.#requestTick();
    return timeout;
  }

  tick(elapsedMs: number): void {
    const nowMs = this.#loop.nowMs();
    for (const timeout of this.#running) timeout.tick(nowMs, elapsedMs);
    if (this.#running.size > 0) this.#requestTick();
  }
}
