/**
 * Shuts down a replica in steps, so that no request is lost:
 *
 * 1. Become unready and transfer the leadership.
 * 2. Keep serving until the drain time is over.
 * 3. Close the servers for clients, which finish the requests in flight and cancel the blocked ones.
 * 4. Wait until those cancellations are in the log.
 * 5. Take a last snapshot, if that shortens the next start.
 * 6. Stop the replica.
 * 7. Close the admin port, the links and the log.
 *
 * Each step has a time limit. Steps 1 and 3 wait longer while a replica is busy, but only as long as a
 * supervisor can be expected to wait. A second signal skips the waiting.
 */
import { startRealTimer, type StartTimer } from '../../lib/net/pausable-timer.ts';
import { TICK_MS } from '../replica/limits.ts';
import { CLOSING_SERVICE_MS_MAX } from '../servers/resp/limits.ts';

/**
 * The time for steps 3 and 4. The last request gets longer than an election takes, so if it has not finished
 * by then, it will not finish on this replica. Time in which a replica is busy does not count.
 */
export const IN_FLIGHT_MS_MAX = CLOSING_SERVICE_MS_MAX + 2_000;

/**
 * Steps 1 and 5 end at the latest this long after the drain time, in real time. Under sustained load some
 * replica may always be busy, and supervisors are told to send SIGKILL 10 s after the drain time.
 */
const LEAVE_OVERTIME_MS_MAX = 3_000;
const STOP_OVERTIME_MS_MAX = 7_000;

type Close = (done: () => void) => void;

export interface ShutdownParts {
  readonly drainMs: number;
  /** Makes the replica unready; completes when the leadership is transferred, or can't be. */
  readonly leave: Close;
  /** Times the requests in flight. */
  readonly startTimer: StartTimer;
  /** Completes when all responses are sent. */
  readonly closeServers: Close;
  readonly isCancellingWaits: () => boolean;
  /** Completes when the last snapshot is durable, has failed, or is not needed. */
  readonly prepareRestart: Close;
  /** Stops the replica; open requests get an error. */
  readonly stop: () => void;
  readonly closeRest: Close;
  readonly notice: (text: string) => void;
  readonly exit: (code: number) => void;
}

export class Shutdown {
  readonly #parts: ShutdownParts;
  #stage: 'running' | 'leaving' | 'closing' | 'saving' | 'stopped' = 'running';
  #code = 0;
  #isHalted = false;
  #hasClosedServers = false;
  #cancelTimer: (() => void) | undefined;
  #cancelDeadline: (() => void) | undefined;

  constructor(parts: ShutdownParts) {
    this.#parts = parts;
  }

  /** Called when a signal arrives or the parent process has exited. */
  request(): void {
    if (this.#stage === 'running') return this.#isHalted ? this.#close() : this.#leave();
    if (this.#stage === 'stopped') return;
    this.#parts.notice('shutting down immediately after a second signal');
    if (this.#stage === 'leaving') this.#close();
    this.#stop();
  }

  /** Called when the replica has stopped permanently, so that there is no leadership to transfer. */
  end(code: number): void {
    this.#code = code;
    if (this.#stage === 'running' || this.#stage === 'leaving') this.#close();
    this.#stop();
  }

  /**
   * The replica has halted. The process runs until a signal comes, but has no leadership to transfer and no
   * clients to drain.
   */
  noteHalt(): void {
    this.#isHalted = true;
    if (this.#stage === 'leaving') this.#close();
    else if (this.#stage === 'saving') this.#stop();
  }

  #leave(): void {
    this.#stage = 'leaving';
    const { drainMs, leave, notice } = this.#parts;
    const sinceMs = performance.now();
    this.#cancelDeadline = startRealTimer(() => {
      const awaited = this.#stage === 'saving' ? 'the last snapshot' : 'the requests in flight';
      notice(`shutting down: no time is left to wait for ${awaited}`);
      this.#stop();
    }, drainMs + STOP_OVERTIME_MS_MAX);
    this.#cancelTimer = startRealTimer(() => {
      notice('shutting down: no time is left to transfer the leadership');
      this.#close();
    }, drainMs + LEAVE_OVERTIME_MS_MAX);
    leave(() => {
      if (this.#stage !== 'leaving') return;
      this.#cancelTimer?.();
      const leftMs = drainMs - (performance.now() - sinceMs);
      if (leftMs <= 0) return this.#close();
      notice(`shutting down: serving clients for ${(leftMs / 1_000).toFixed(1)} s more`);
      this.#cancelTimer = startRealTimer(() => this.#close(), leftMs);
    });
  }

  #close(): void {
    this.#cancelTimer?.();
    this.#stage = 'closing';
    const { startTimer, closeServers } = this.#parts;
    this.#cancelTimer = startTimer(() => this.#stop(), IN_FLIGHT_MS_MAX);
    closeServers(() => this.#finish());
  }

  #finish(): void {
    const { isCancellingWaits, prepareRestart } = this.#parts;
    const isWorking = this.#stage === 'closing' && !this.#isHalted;
    if (isWorking && isCancellingWaits()) {
      startRealTimer(() => this.#finish(), TICK_MS);
      return;
    }
    this.#hasClosedServers = true;
    if (this.#stage === 'stopped') return this.#closeRest();
    if (!isWorking) return this.#stop();
    this.#cancelTimer?.();
    this.#stage = 'saving';
    prepareRestart(() => this.#stop());
  }

  #closeRest(): void {
    const { closeRest, exit } = this.#parts;
    closeRest(() => exit(this.#code));
  }

  #stop(): void {
    if (this.#stage === 'stopped') return;
    this.#cancelTimer?.();
    this.#cancelDeadline?.();
    this.#stage = 'stopped';
    this.#parts.stop();
    if (this.#hasClosedServers) this.#closeRest();
  }
}
