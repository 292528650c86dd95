/** Remembers how the recent moves of a connection went, and decides from that when it may move again. */
import { backoffMs } from '../../lib/retry/backoff.ts';
import { FAILED_ATTEMPTS_MAX, RESUME_BACKOFF, SETTLE_MS, STAY_BACKOFF, STRANDED_MS_MAX } from './limits.ts';

/** The reason for closing a connection whose backoff is exhausted. */
export function exhaustionText(lastFailure: string): string {
  return `a request failed ${FAILED_ATTEMPTS_MAX} times in a row (${lastFailure})`;
}

export class ReconnectBackoff {
  /** The time since a stream was opened or lost. */
  #sinceChangeMs = 0;
  /** The streams in a row that ended before `SETTLE_MS`. */
  #shortStreams = 0;
  /** The longer streams that replicas have detached since the last reply, for example for lack of memory. */
  #failedAttempts = 0;
  /** The attempts in a row to move to the preferred replica, which may be refusing connections. */
  #pursuits = 0;
  /** How long the replica has been unusable while another was usable. */
  #strandedMs = 0;

  get isSettled(): boolean {
    return this.#sinceChangeMs >= SETTLE_MS;
  }

  get mayResume(): boolean {
    return this.#shortStreams < 2 || this.#sinceChangeMs >= backoffMs(this.#shortStreams - 2, RESUME_BACKOFF);
  }

  get mayFollowPreferred(): boolean {
    return this.#sinceChangeMs >= backoffMs(this.#pursuits, STAY_BACKOFF);
  }

  get mustLeave(): boolean {
    return this.#strandedMs >= STRANDED_MS_MAX;
  }

  /** Whether the first unanswered request would fail at every replica. */
  get isExhausted(): boolean {
    return this.#failedAttempts >= FAILED_ATTEMPTS_MAX;
  }

  tick(elapsedMs: number, isStranded: boolean): void {
    this.#sinceChangeMs += elapsedMs;
    this.#strandedMs = isStranded ? this.#strandedMs + elapsedMs : 0;
  }

  streamOpened(): void {
    this.#sinceChangeMs = 0;
    this.#strandedMs = 0;
  }

  streamLost(): void {
    this.#shortStreams = this.isSettled ? 0 : this.#shortStreams + 1;
    this.#sinceChangeMs = 0;
  }

  /** A replica has detached the stream while it was executing a request. */
  attemptFailed(): void {
    if (this.isSettled) this.#failedAttempts += 1;
  }

  answered(): void {
    this.#failedAttempts = 0;
  }

  preferredFollowed(): void {
    this.#pursuits += 1;
  }

  preferredReached(): void {
    this.#pursuits = 0;
  }
}
