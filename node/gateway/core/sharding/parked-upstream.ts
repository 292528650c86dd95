/**
 * Keeps a connection's stream at a shard that has answered all its requests, and passes its pushes on. A lost
 * stream is replaced at once only if the client expects pushes from the shard, or if it has a name and
 * this is shard 0, which answers `CLIENT LIST`.
 */
import { backoffMs } from '../../../lib/retry/backoff.ts';
import type { Checkpoint, Reentry } from '../../../lib/gateway-protocol/frames.ts';
import { CarriedState } from '../carried-state.ts';
import { isServed, isStranded, leaveStream, type Upstream } from '../upstream.ts';
import { RESUME_BACKOFF, SETTLE_MS, STRANDED_MS_MAX, WINDOW_BYTES_MIN } from '../limits.ts';
import type { StreamOwner } from '../stream.ts';
import type { RoutingParts } from './routed-connection.ts';

export class ParkedUpstream implements StreamOwner {
  readonly upstream: Upstream;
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

  constructor(upstream: Upstream, answered: number, parts: RoutingParts, incomplete = '') {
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
    return this.upstream.state.expectsPushes && !isServed(this.upstream);
  }

  /** Gives up the stream if the login, the protocol or the tracking has changed at another shard. */
  follow(latest: CarriedState): void {
    if (this.upstream.state.canBecome(latest)) return;
    this.move();
    this.upstream.link = undefined;
    this.upstream.state = this.upstream.state.updatedFrom(latest, this.#answered);
  }

  /**
   * Passes the upstream to the connection or to a lane, which opens a stream if there is none. Returns the
   * output after the last checkpoint.
   */
  enter(owner: StreamOwner, latest: CarriedState, reentry: Omit<Reentry, 'state'>): string {
    const { upstream } = this;
    const before = upstream.state;
    if (!isServed(upstream) || !before.canBecome(latest)) this.move();
    upstream.state = before.updatedFrom(latest, reentry.answered);
    if (upstream.stream === undefined) {
      upstream.state = upstream.state.withoutSession();
      // The last replica need not have failed, so the new stream does not avoid it.
      upstream.link = undefined;
    }
    upstream.stream?.enter(owner, {
      ...reentry,
      state: upstream.state === before ? '' : upstream.state.text,
    });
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
    this.#strandedMs = isStranded(upstream) ? this.#strandedMs + elapsedMs : 0;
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
      if (checkpoint.state !== undefined) this.upstream.state = new CarriedState(checkpoint.state);
      this.upstream.stream?.confirm();
    }
    this.#grant();
    buffers.regulate();
  }

  sendInput(): void {
    // A parked stream has no input.
  }

  move(): void {
    leaveStream(this.upstream, 'abandon');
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
    const mayBeDormant =
      !upstream.state.isNamed && upstream.shard.replicas.preferred?.allowsDormancy === true;
    const isNeeded =
      upstream.state.expectsPushes ||
      (upstream.shard.number === 0 && upstream.state.isAuthenticated && !mayBeDormant);
    if (!isNeeded || this.#ageMs < backoffMs(this.#shortStreams, RESUME_BACKOFF)) return;
    const link = upstream.shard.replicas.choose(upstream.link);
    if (link === undefined) return;
    this.#shortStreams += 1;
    this.#ageMs = 0;
    upstream.state = upstream.state.withoutSession();
    const start = { replayFrom: this.#answered, answered: this.#answered, blockedMs: 0 };
    this.#parts.connection.openStream(upstream, link, this, start).park(this);
  }
}
