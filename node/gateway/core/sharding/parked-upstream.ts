/**
 * Keeps a connection's stream at a shard that has answered all its requests, and passes its pushes on. A lost
 * stream is replaced at once only if the client expects pushes from the shard, or if it has a name and
 * this is shard 0, which answers `CLIENT LIST`.
 */
import { backoffMs } from '../../../lib/retry/backoff.ts';
import type { Checkpoint, Reentry } from '../../../lib/gateway-protocol/frames.ts';
import type { CarriedState } from '../carried-state.ts';
import { RESUME_BACKOFF, SETTLE_MS, STRANDED_MS_MAX, WINDOW_BYTES_MIN } from '../limits.ts';
import type { ResumableStream } from '../resumable-stream.ts';
import type { StreamOwner } from '../stream.ts';
import type { RoutingParts } from './routed-connection.ts';

export class ParkedUpstream implements StreamOwner {
  readonly upstream: ResumableStream;
  /** How long the client has been without the pushes that it expects from the shard. */
  waitedMs = 0;
  readonly #parts: RoutingParts;
  readonly #answered: number;
  /** The beginning of a push. */
  #incomplete: string;
  #shortStreams = 0;
  /** The time since the upstream was parked, or since its stream was opened. */
  #ageMs = 0;
  #strandedMs = 0;

  constructor(upstream: ResumableStream, answered: number, parts: RoutingParts, incomplete = '') {
    this.#incomplete = incomplete;
    this.upstream = upstream;
    this.#answered = answered;
    this.#parts = parts;
    upstream.stream?.park(this);
  }

  get heldBytes(): number {
    return this.upstream.state.text.length + this.#incomplete.length;
  }

  get isWaiting(): boolean {
    return this.upstream.state.expectsPushes && !this.upstream.isServed;
  }

  /** Gives up the stream if the login, the protocol or the tracking has changed at another shard. */
  follow(latest: CarriedState): void {
    if (this.upstream.state.canBecome(latest)) return;
    this.move();
    this.upstream.forgetReplica();
    this.upstream.state = this.upstream.state.updatedFrom(latest, this.#answered);
  }

  /**
   * Passes the upstream to the connection or to a lane, which opens a stream if there is none. Returns the
   * output after the last checkpoint.
   */
  enter(owner: StreamOwner, latest: CarriedState, reentry: Omit<Reentry, 'state'>): string {
    const { upstream } = this;
    if (!upstream.isServed || !upstream.state.canBecome(latest)) this.move();
    upstream.enter(owner, latest, reentry);
    return this.#incomplete;
  }

  tick(elapsedMs: number): void {
    const { upstream } = this;
    this.#ageMs += elapsedMs;
    this.waitedMs = this.isWaiting ? this.waitedMs + elapsedMs : 0;
    if (upstream.stream === undefined) return this.#reopen();
    if (this.#ageMs >= SETTLE_MS) {
      this.#shortStreams = 0;
      if (upstream.stream.windowBytes > WINDOW_BYTES_MIN) upstream.stream.reclaimOutputCredit();
    }
    this.#grant();
    this.#strandedMs = upstream.isStranded ? this.#strandedMs + elapsedMs : 0;
    if (this.#strandedMs >= STRANDED_MS_MAX) this.move();
  }

  receiveOutput(bytes: string, checkpoint: Checkpoint | undefined): void {
    const { connection, buffers, budget } = this.#parts;
    this.#incomplete += bytes;
    if (!budget.mayKeep(this.#incomplete.length))
      return connection.end(
        'memory',
        `a push from shard ${this.upstream.shard.number} does not fit in the buffers`,
      );
    if (checkpoint !== undefined) {
      buffers.output.insert(this.#incomplete);
      this.#incomplete = '';
      if (!checkpoint.isResumable) return this.endedByReplica('its stream can no longer be resumed');
      this.upstream.adopt(checkpoint);
      this.upstream.confirm();
    }
    this.#grant();
    buffers.applyBackpressure();
  }

  sendInput(): void {
    // A parked stream has no input.
  }

  move(): void {
    this.upstream.abandon();
    this.#incomplete = '';
    this.#strandedMs = 0;
  }

  redirected(): void {
    this.move();
  }

  forwardInvalidation(keys: readonly string[] | null): void {
    this.#parts.connection.forwardInvalidation(keys);
  }

  endedByReplica(detail: string): void {
    this.#parts.connection.end('replica', `${detail} (shard ${this.upstream.shard.number})`);
  }

  #grant(): void {
    if (!this.#parts.buffers.output.isBacklogged && this.upstream.stream?.needsCredit === true)
      this.upstream.stream.grant(WINDOW_BYTES_MIN);
  }

  #reopen(): void {
    const { upstream } = this;
    const isNeeded =
      upstream.state.expectsPushes ||
      (upstream.shard.number === 0 && upstream.state.isAuthenticated && upstream.state.isNamed);
    if (!isNeeded || this.#ageMs < backoffMs(this.#shortStreams, RESUME_BACKOFF)) return;
    if (!upstream.shard.isAvailable) return;
    this.#shortStreams += 1;
    this.#ageMs = 0;
    const answered = this.#answered;
    upstream.forgetSession();
    upstream.resume(this, { replayFrom: answered, answered, blockedMs: 0, isSettled: false });
    upstream.stream?.park(this);
  }
}
