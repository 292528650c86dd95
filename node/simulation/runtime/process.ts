/**
 * One run of a replica's process, from start to exit. Every call into the replica (a frame, a disk
 * completion, a tick) goes through `run`. While the process is paused, these calls wait, as they do when a
 * real process receives SIGSTOP or its main thread is blocked. After the process exits, they are dropped. A
 * restart creates a new `Process`, so no call for the old process can reach the new one.
 */
import type { Run, Scheduled, Time } from './time.ts';

export class Process {
  #time: Time;
  #isEnded = false;
  #isFrozen = false;
  #isBlocked = false;
  #waiting: Run[] = [];
  #timersWaiting: Run[] = [];

  constructor(time: Time) {
    this.#time = time;
  }

  get ended(): boolean {
    return this.#isEnded;
  }

  /** True while the main thread handles no events, for either of the two reasons below. */
  get paused(): boolean {
    return this.#isFrozen || this.#isBlocked;
  }

  /** True while no thread runs. */
  get frozen(): boolean {
    return this.#isFrozen;
  }

  /** True while the main thread is busy or hangs. */
  get blocked(): boolean {
    return this.#isBlocked;
  }

  /** Runs `call` immediately, or later if the process is paused, or never if it has exited. */
  run(call: Run): void {
    if (this.paused) this.#waiting.push(call);
    else if (!this.#isEnded) call();
  }

  /** Sets a timer for `delayMs` of virtual time. A pause delays the call, and an exit cancels it. */
  after(delayMs: number, call: Run): Scheduled {
    return this.#time.schedule(delayMs, () => {
      if (this.paused) this.#timersWaiting.push(call);
      else this.run(call);
    });
  }

  /** Like `after`, but returns a function that cancels the call, even while a pause delays it. */
  readonly startTimer = (delayMs: number, call: Run): (() => void) => {
    let isCancelled = false;
    this.after(delayMs, () => {
      if (!isCancelled) call();
    });
    return () => void (isCancelled = true);
  };

  pause(): void {
    this.#isFrozen = !this.#isEnded;
  }

  block(): void {
    this.#isBlocked = !this.#isEnded;
  }

  /**
   * Runs all deferred calls in order: first external events, then timers. A real process behaves this way
   * when it was stopped while waiting for its sockets.
   */
  resume(): void {
    if (!this.#isFrozen) return;
    this.#isFrozen = false;
    this.#runWaiting([...this.#waiting, ...this.#timersWaiting]);
  }

  /** After a long turn the event loop runs its timers first, before it has heard from any peer. */
  unblock(): void {
    this.#isBlocked = false;
    this.#runWaiting([...this.#timersWaiting, ...this.#waiting]);
  }

  #runWaiting(calls: readonly Run[]): void {
    if (this.paused) return;
    this.#waiting = [];
    this.#timersWaiting = [];
    // A call may pause or terminate the process. The remaining calls are then deferred again or dropped.
    for (const call of calls) this.run(call);
  }

  end(): void {
    this.#isEnded = true;
    this.#isFrozen = false;
    this.#isBlocked = false;
    this.#waiting = [];
    this.#timersWaiting = [];
  }
}
