/**
 * Handles the requests of one connection that a split has overtaken on their way through the replica, or
 * while they were blocked. A gateway does this itself for its clients.
 */
import { SPLIT_PENDING } from '../../kv/sharding/refusals.ts';
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import type { Outcome, ReplySink } from '../../replica/replica-api.ts';
import type { ConnectionParts } from '../resp/dispatch/connection-parts.ts';
import { unknownOwner } from '../resp/cluster/port-refusals.ts';
import { HOLD_MS_MAX, type PortShards } from '../resp/cluster/port-shards.ts';

interface Repeatable {
  readonly token: number;
  readonly send: () => void;
  /** Set when the request is first held. */
  deadlineMs: number | undefined;
}

export class OvertakenRequests {
  readonly #parts: ConnectionParts;
  readonly #shards: PortShards;
  #repeatable: Repeatable | undefined;

  constructor(parts: ConnectionParts, shards: PortShards) {
    this.#parts = parts;
    this.#shards = shards;
  }

  /** Calls `send` now, and again if a pending split refuses the request. Later requests wait for it. */
  sendRepeatable(token: number, send: () => void): void {
    this.#repeatable = { token, send, deadlineMs: undefined };
    this.#parts.wait.begin('outcome');
    send();
  }

  /** Must be called with each outcome. If it returns true, `sink` gets another outcome for the request. */
  holds(token: number, outcome: Outcome, sink: ReplySink): boolean {
    const request = this.#repeatable;
    if (request?.token !== token) return false;
    this.#repeatable = undefined;
    if (outcome !== SPLIT_PENDING) return false;
    this.#repeat(request, sink);
    return true;
  }

  #repeat(request: Repeatable, sink: ReplySink): void {
    const { server, replies } = this.#parts;
    request.deadlineMs ??= server.loop.nowMs() + HOLD_MS_MAX;
    this.#tryUntil(request.deadlineMs, (isLast) => {
      if (isLast || replies.isClosed) sink.settle(request.token, SPLIT_PENDING);
      else if (this.#shards.replication.isSplitPending) return false;
      else {
        this.#repeatable = request;
        request.send();
      }
      return true;
    });
  }

  /** Calls `reply` with the error that sends the client to the owner of a hash slot. */
  redirect(slot: number, reply: (error: ErrorReply) => void): void {
    const { server, connection } = this.#parts;
    this.#tryUntil(server.loop.nowMs() + HOLD_MS_MAX, (isLast) => {
      const error =
        server.mode === 'plain' ? this.#shards.redisPortRefusal() : this.#shards.redirectionTo(slot);
      if (error === undefined && !isLast) return false;
      reply(error ?? unknownOwner(slot));
      connection.replied();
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
