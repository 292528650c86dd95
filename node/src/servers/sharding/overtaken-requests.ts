/**
 * Handles the requests of one connection that a split has overtaken on their way through the replica, or
 * while they were blocked. A gateway does this itself for its clients.
 */
import { NotOwned, SPLIT_PENDING } from '../../kv/sharding/refusals.ts';
import type { Outcome, ReplySink } from '../../replica/replica-api.ts';
import type { ConnectionParts } from '../resp/dispatch/connection-parts.ts';
import type { PendingRequest } from '../resp/output/reply-queue.ts';
import { unknownOwner } from '../resp/cluster/port-refusals.ts';
import { HOLD_MS_MAX, type PortShards } from '../resp/cluster/port-shards.ts';

export class OvertakenRequests {
  readonly #parts: ConnectionParts;
  readonly #shards: PortShards;
  /** The last request that was sent again. All its attempts share one deadline. */
  #resent: { readonly token: number; readonly deadlineMs: number } | undefined;

  constructor(parts: ConnectionParts, shards: PortShards) {
    this.#parts = parts;
    this.#shards = shards;
  }

  /** If it returns true, `sink` gets another outcome for the request. */
  holds(request: PendingRequest, outcome: Outcome, sink: ReplySink): boolean {
    if (outcome instanceof NotOwned) this.#redirect(request, outcome, sink);
    else if (outcome === SPLIT_PENDING && request.resend !== undefined) this.#resend(request, sink);
    else return false;
    return true;
  }

  #resend(request: PendingRequest, sink: ReplySink): void {
    const { server, replies } = this.#parts;
    const { token } = request;
    if (this.#resent?.token !== token)
      this.#resent = { token, deadlineMs: server.loop.nowMs() + HOLD_MS_MAX };
    this.#tryUntil(this.#resent.deadlineMs, (isLast) => {
      if (isLast || replies.isClosed) {
        request.resend = undefined;
        sink.settle(token, SPLIT_PENDING);
      } else if (this.#shards.replication.isSplitPending) return false;
      else request.resend?.();
      return true;
    });
  }

  /** Answers with the error that sends the client to the owner of the hash slot. */
  #redirect(request: PendingRequest, refusal: NotOwned, sink: ReplySink): void {
    const { server } = this.#parts;
    const { slot } = refusal;
    // A transaction must see the refusal itself, which tells it that its `WATCH` was redirected.
    request.finish?.(refusal);
    request.finish = undefined;
    this.#tryUntil(server.loop.nowMs() + HOLD_MS_MAX, (isLast) => {
      const error =
        server.mode === 'plain' ? this.#shards.redisPortRefusal() : this.#shards.redirectionTo(slot);
      if (error === undefined && !isLast) return false;
      sink.settle(request.token, error ?? unknownOwner(slot));
      return true;
    });
  }

  /**
   * Calls `attempt` after each change, until it returns true, as it must after the deadline. The first call
   * follows this turn, because the map shows a step only when its slot of the log is complete.
   */
  #tryUntil(deadlineMs: number, attempt: (isLast: boolean) => boolean): void {
    const { loop } = this.#parts.server;
    const next = (): void => {
      if (!attempt(loop.nowMs() >= deadlineMs)) this.#shards.whenChanged(deadlineMs, next);
    };
    loop.defer(next);
  }
}
