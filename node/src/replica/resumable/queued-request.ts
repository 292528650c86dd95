/** A request of an attached session until it is settled. It is the sink of each attempt to execute it. */
import type { SessionTag } from '../../kv/wrappers/session-tag.ts';
import type { PausedRead } from '../../kv/execution/paused-command.ts';
import type { Outcome, ReplySink, Requester } from '../replica-api.ts';
import type { WriteSink } from '../bundles/pending-writes.ts';

export interface RequestOwner {
  nowMs(): number;
  /** Receives the outcome of an attempt. */
  attempted(request: QueuedRequest, outcome: Outcome): void;
  /** The server has taken a blocked request back, and expects no outcome. */
  withdrawn(request: QueuedRequest): void;
}

export class QueuedRequest implements WriteSink {
  readonly position: number;
  readonly code: number;
  readonly args: readonly string[];
  next: QueuedRequest | undefined;
  /** Set while the current attempt goes through the log. */
  tag: SessionTag | undefined;
  isInFlight = false;
  /** Set when the log has declined to keep the reply of this read. */
  bypassesLog = false;
  /** It changes when the reply has proved too long to keep. See `AttachedSession.onLongReply`. */
  finality: 'repeatable' | 'announced' | 'final' = 'repeatable';
  /** The room that the session needs before the next attempt. */
  neededBytes = 0;
  readonly #owner: RequestOwner;
  /** Undefined once the request is over. */
  #sink: ReplySink | undefined;
  readonly #token: number;
  /** Set while the current attempt is blocked. */
  #wait: { readonly leave: () => void; readonly isTaking: (() => boolean) | undefined } | undefined;
  /** When the request first blocked, on any replica. */
  #blockedAtMs: number | undefined;

  constructor(
    owner: RequestOwner,
    position: number,
    code: number,
    args: readonly string[],
    sink: ReplySink,
    token: number,
  ) {
    this.#owner = owner;
    this.position = position;
    this.code = code;
    this.args = args;
    this.#sink = sink;
    this.#token = token;
  }

  /** Gives the server the final outcome, and ends an attempt that is still blocked. */
  deliver(outcome: Outcome): void {
    const sink = this.#sink;
    this.#end();
    sink?.settle(this.#token, outcome);
  }

  #end(): void {
    this.#sink = undefined;
    this.#wait?.leave();
    this.#wait = undefined;
  }

  settle(_token: number, outcome: Outcome): void {
    this.#wait = undefined;
    if (this.#sink !== undefined) this.#owner.attempted(this, outcome);
  }

  /** The server is told only once, however many attempts block. */
  beginWait(_token: number, leave: () => void, isTaking?: () => boolean): void {
    if (this.#sink === undefined) return leave();
    this.#wait = { leave, isTaking };
    if (this.#blockedAtMs !== undefined) return;
    this.#blockedAtMs = this.#owner.nowMs() - this.blockedMs();
    this.#sink.beginWait?.(
      this.#token,
      () => this.#withdraw(),
      () => (this.#wait === undefined ? this.isInFlight : this.#wait.isTaking?.() === true),
    );
  }

  /** Ends an attempt that is blocked in the log, unless an element may be on its way. Returns whether it has. */
  leaveWait(): boolean {
    const wait = this.#wait;
    if (wait?.isTaking?.() !== false) return false;
    this.#wait = undefined;
    wait.leave();
    return true;
  }

  #withdraw(): void {
    if (this.#sink === undefined) return;
    this.#end();
    this.#owner.withdrawn(this);
  }

  blockedMs(): number {
    if (this.#blockedAtMs !== undefined) return this.#owner.nowMs() - this.#blockedAtMs;
    return this.#sink?.blockedMs?.(this.#token) ?? 0;
  }

  noteResolved(_token: number, args: readonly string[]): void {
    this.#sink?.noteResolved?.(this.#token, args);
  }

  sessionTag(): SessionTag | undefined {
    return this.tag;
  }

  originMs(): number {
    return this.#sink?.originMs?.(this.#token) ?? Number.POSITIVE_INFINITY;
  }

  requester(): Requester | undefined {
    return this.#sink?.requester?.(this.#token);
  }

  sinceMs(): number {
    return this.#sink?.sinceMs?.(this.#token) ?? Number.POSITIVE_INFINITY;
  }

  takeSteps(_token: number, read: PausedRead): boolean {
    if (this.#sink !== undefined) return this.#sink.takeSteps?.(this.#token, read) === true;
    read.close();
    return true;
  }

  lacksRoom(): boolean {
    return this.#sink?.lacksRoom?.(this.#token) === true;
  }
}
