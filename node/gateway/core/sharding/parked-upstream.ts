/**
 * Keeps a connection's stream at a shard that has answered all its requests, and passes its pushes on. A lost
 * stream is replaced at once only if the client expects pushes from the shard, or if it has a name and
 * this is shard 0, which answers `CLIENT LIST`.
 */
import { backoffMs } from '../../../lib/retry/backoff.ts';
import type { Checkpoint } from '../../../lib/gateway-protocol/frames.ts';
import { CarriedState } from '../carried-state.ts';
import { isServed, isStranded, leaveStream, type Leg } from '../upstream.ts';
import { RESUME_BACKOFF, SETTLE_MS, STRANDED_MS_MAX, WINDOW_BYTES_MIN } from '../limits.ts';
import type { StreamOwner } from '../stream.ts';
import type { RoutingParts } from './routed-connection.ts';

export class ParkedLeg implements StreamOwner {
  readonly leg: Leg;
  /** How long the client has been without the pushes that it expects from the shard. */
  waitedMs = 0;
  readonly #parts: RoutingParts;
  readonly #answered: number;
  /** The beginning of a push. */
  #incomplete = '';
  #shortStreams = 0;
  /** The time since the leg was parked, or since its stream was opened. */
  #ageMs = 0;
  #strandedMs = 0;

  constructor(leg: Leg, answered: number, parts: RoutingParts) {
    this.leg = leg;
    this.#answered = answered;
    this.#parts = parts;
    leg.stream?.park(this);
  }

  get heldBytes(): number {
    return this.leg.state.text.length + this.#incomplete.length;
  }

  get isWaiting(): boolean {
    return this.leg.state.expectsPushes && !isServed(this.leg);
  }

  /** Gives up the stream if the login, the protocol or the tracking has changed at another shard. */
  follow(latest: CarriedState): void {
    if (this.leg.state.canBecome(latest)) return;
    this.move();
    this.leg.link = undefined;
    this.leg.state = this.leg.state.updatedFrom(latest, this.#answered);
  }

  /** Makes this the connection's current leg. Without a stream, the connection opens one. */
  enter(keepsWatches: boolean): void {
    const { leg } = this;
    const { connection, buffers } = this.#parts;
    const { replayFrom, answered } = connection.checkpoint;
    const before = leg.state;
    if (!isServed(leg) || !before.canBecome(connection.leg.state)) this.move();
    leg.state = before.updatedFrom(connection.leg.state, answered);
    connection.leg = leg;
    if (leg.stream === undefined) {
      leg.state = leg.state.withoutSession();
      // The last replica need not have failed, so the new stream does not avoid it.
      leg.link = undefined;
    }
    const state = leg.state === before ? '' : leg.state.text;
    leg.stream?.enter(connection, {
      replayFrom,
      answered,
      blockedMs: connection.blockedMs,
      keepsWatches,
      state,
    });
    buffers.output.add(this.#incomplete);
  }

  tick(elapsedMs: number): void {
    const { leg } = this;
    this.#ageMs += elapsedMs;
    this.waitedMs = this.isWaiting ? this.waitedMs + elapsedMs : 0;
    if (leg.stream === undefined) return this.#reopen();
    if (this.#ageMs >= SETTLE_MS) {
      this.#shortStreams = 0;
      if (leg.stream.windowBytes > WINDOW_BYTES_MIN) leg.stream.reclaimOutputCredit();
    }
    this.#grant();
    this.#strandedMs = isStranded(leg) ? this.#strandedMs + elapsedMs : 0;
    if (this.#strandedMs >= STRANDED_MS_MAX) this.move();
  }

  receiveOutput(bytes: string, checkpoint: Checkpoint | undefined): void {
    const { connection, buffers, budget } = this.#parts;
    this.#incomplete += bytes;
    if (!budget.mayKeep(this.#incomplete.length))
      return connection.end(
        'memory',
        `a push from shard ${this.leg.shard.number} does not fit in the buffers`,
      );
    if (checkpoint !== undefined) {
      buffers.output.insert(this.#incomplete);
      this.#incomplete = '';
      if (!checkpoint.isResumable) return this.endedByReplica('its stream can no longer be resumed');
      if (checkpoint.state !== undefined) this.leg.state = new CarriedState(checkpoint.state);
      this.leg.stream?.confirm();
    }
    this.#grant();
    buffers.regulate();
  }

  sendInput(): void {
    // A parked stream has no input.
  }

  move(): void {
    leaveStream(this.leg, 'abandon');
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
    this.#parts.connection.end('replica', `${detail} (shard ${this.leg.shard.number})`);
  }

  #grant(): void {
    if (!this.#parts.buffers.output.isBacklogged && this.leg.stream?.needsCredit === true)
      this.leg.stream.grant(WINDOW_BYTES_MIN);
  }

  #reopen(): void {
    const { leg } = this;
    const mayBeDormant = !leg.state.isNamed && leg.shard.replicas.preferred?.allowsDormancy === true;
    const isNeeded =
      leg.state.expectsPushes || (leg.shard.number === 0 && leg.state.isAuthenticated && !mayBeDormant);
    if (!isNeeded || this.#ageMs < backoffMs(this.#shortStreams, RESUME_BACKOFF)) return;
    const link = leg.shard.replicas.choose(leg.link);
    if (link === undefined) return;
    this.#shortStreams += 1;
    this.#ageMs = 0;
    leg.state = leg.state.withoutSession();
    const start = { replayFrom: this.#answered, answered: this.#answered, blockedMs: 0 };
    this.#parts.connection.openStream(leg, link, this, start).park(this);
  }
}
