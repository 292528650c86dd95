/**
 * Keeps the requests of a connection from running for a client that may have left. It exists from the end of
 * the input on, and decides when to cut that input. `EndedInput` finds the place.
 */
import { LATE_POP_MS } from '../../lib/redis/late-pop.ts';
import type { ConnectionBuffers } from './connection-buffers.ts';
import { EndedInput, type Forbidden, NOT_EXECUTED } from './ended-input.ts';
import type { MoveReason } from './gateway-io.ts';
import { ELECTION_MS_MAX } from './limits.ts';
import type { RetryGuard } from './retries/retry-guard.ts';
import type { RoutedConnection } from './sharding/routed-connection.ts';
import type { Router } from './sharding/router.ts';
import type { Shards } from './shards.ts';

export const CLOSED_BY_APPLICATION = 'the application closed it';
const GIVEN_UP = 'the application has given up';

export interface DepartedConnection extends RoutedConnection {
  readonly router: Router | undefined;
  /** Whether the input waits because no replica with a quorum can take it. */
  readonly isHeld: boolean;
  /** How long no replica has served it. */
  readonly unservedMs: number;
  /** The longest time for which the application can have been waiting for its next reply. */
  readonly awaitedMs: number;
  /** Returns to the last checkpoint. If that is impossible, it ends the connection and returns false. */
  abandonStream(reason: MoveReason, detail: string): boolean;
}

export class Departure {
  /** Set if the client has waited so long before it left that none of its requests may be sent again. */
  hasTimedOut = false;
  readonly #connection: DepartedConnection;
  readonly #buffers: ConnectionBuffers;
  readonly #retries: RetryGuard;
  readonly #shards: Shards;
  readonly #ended: EndedInput;

  constructor(
    connection: DepartedConnection,
    buffers: ConnectionBuffers,
    retries: RetryGuard,
    shards: Shards,
  ) {
    this.#connection = connection;
    this.#buffers = buffers;
    this.#retries = retries;
    this.#shards = shards;
    this.#ended = new EndedInput(shards.protectsAllPops);
  }

  /** The replies that follow those to the remaining requests. */
  get refusals(): string {
    return this.#ended.refusals;
  }

  /** A client that closes a blocked connection has given up, and an element taken for it would be lost. */
  get hasGivenUp(): boolean {
    return this.#connection.checkpoint.isBlocked;
  }

  /** See `RetryGuard.hasRetryTimedOut`. */
  begin(hasRetryTimedOut: boolean): void {
    const connection = this.#connection;
    const { upstream } = connection;
    this.hasTimedOut = !this.hasGivenUp && (hasRetryTimedOut || this.#retries.waitedMs >= LATE_POP_MS);
    if (!this.hasTimedOut || (upstream.isServed && !hasRetryTimedOut)) return;
    this.#drop('unsent');
    const mayLeave = upstream.stream !== undefined && connection.obstacleToMoving() === undefined;
    if (mayLeave && !upstream.isServed) connection.abandonStream('failure', GIVEN_UP);
  }

  /** Called when the unanswered input would have to be sent again. */
  noteMove(): void {
    this.#drop(this.hasTimedOut ? 'unsent' : 'pops');
  }

  /** Drops the requests that must no longer run, and ends the connection if no replica will do so. */
  review(): void {
    const connection = this.#connection;
    const { router, upstream } = connection;
    if (connection.isHeld) {
      const mayNeedAnyShard = router?.lanes !== undefined || router?.holdsNextRequest === true;
      const outageMs = mayNeedAnyShard ? this.#shards.outageMs : upstream.shard.identity.unavailableMs;
      const isOutage = Math.max(connection.unservedMs, outageMs) >= ELECTION_MS_MAX;
      this.#drop(isOutage || this.hasTimedOut ? 'unsent' : 'pops');
    } else if (this.#mayHaveGivenUp()) this.#drop('returnedPops');
    // A replica cannot see the end of the input behind a request that is held back.
    const isStuck = router?.holdsRequest === true && this.hasGivenUp;
    if (isStuck || (!connection.hasUnanswered && connection.upstream.stream === undefined)) this.#end();
  }

  /** Ends the connection of a client that has timed out, when a replica has disowned all unanswered requests. */
  refuseUnanswered(): void {
    const { checkpoint } = this.#connection;
    const { input } = this.#buffers;
    if (!this.#connection.abandonStream('redirected', GIVEN_UP)) return;
    input.disownFrom(checkpoint.answered);
    this.#ended.cut(input, checkpoint, 'unsent');
    input.truncate(checkpoint.answered);
    this.#end();
  }

  /** Whether the elements of a pop are safer in their key than in a reply. */
  #mayHaveGivenUp(): boolean {
    const connection = this.#connection;
    if (connection.upstream.shard.replicas.preferred === undefined) return false;
    if (this.#buffers.output.isClosed) return true;
    // Cutting the input would break off a long reply that the client may still be reading.
    return (
      (connection.awaitedMs >= LATE_POP_MS || this.hasGivenUp) && connection.obstacleToMoving() === undefined
    );
  }

  #drop(forbidden: Forbidden): void {
    if (this.#ended.excludes(forbidden)) return;
    const connection = this.#connection;
    const { input } = this.#buffers;
    const lanes = connection.router?.lanes;
    const refused = forbidden === 'unsent' ? lanes?.refuseUnsent(NOT_EXECUTED) : undefined;
    if (refused !== undefined)
      this.#retries.forget((end, kind) => kind !== 'refusal' && refused.has(end + input.skippedBytes));
    if (!connection.isOpen) return;
    const progress =
      lanes === undefined ? connection.checkpoint : { replayFrom: input.start, answered: input.start };
    // Without its beginning, the input cannot be divided into requests.
    if (input.start > progress.replayFrom) {
      if (forbidden === 'unsent' && input.sentEnd < input.end) this.#end();
      return;
    }
    const end = this.#ended.cut(input, progress, forbidden);
    if (end === undefined) return;
    const detail = forbidden === 'returnedPops' ? `${GIVEN_UP} a pop` : 'it has no quorum';
    if (connection.upstream.stream !== undefined && !connection.abandonStream('failure', detail)) return;
    input.truncate(end);
    connection.router?.rescan();
  }

  #end(): void {
    this.#connection.end('application', CLOSED_BY_APPLICATION);
  }
}
