/**
 * The responder of a client that no gateway carries. It handles the requests that a split has overtaken on
 * their way through the replica, or while they were blocked.
 */
import { STALL_MS_MAX } from '../../flow/limits.ts';
import { NotOwned, SPLIT_PENDING } from '../../kv/sharding/refusals.ts';
import type { Outcome } from '../../replica/replica-api.ts';
import type { PendingReply } from '../connection/reply-queue.ts';
import type { ConnectionParts } from '../dispatch/connection-parts.ts';
import { Responder } from '../dispatch/responder.ts';
import type { CommandResult } from '../wire/client-reply.ts';
import { unknownOwner } from './port-refusals.ts';
import type { PortShards } from './port-shards.ts';

interface Repeatable {
  readonly token: number;
  readonly send: () => void;
  /** Set when the request is first held. */
  deadlineMs: number | undefined;
}

export class RedirectingResponder extends Responder {
  readonly #parts: ConnectionParts;
  readonly #shards: PortShards;
  #repeatable: Repeatable | undefined;

  constructor(parts: ConnectionParts, shards: PortShards) {
    super(parts, undefined);
    this.#parts = parts;
    this.#shards = shards;
  }

  /** Calls `send` now, and again if a pending split refuses the request. Later requests wait for it. */
  sendRepeatable(token: number, send: () => void): void {
    this.#repeatable = { token, send, deadlineMs: undefined };
    this.#parts.wait.begin('outcome');
    send();
  }

  override settle(token: number, outcome: Outcome, endMs?: number): void {
    if (this.#repeatable?.token === token) {
      if (outcome === SPLIT_PENDING && this.#holds(this.#repeatable)) return;
      this.#repeatable = undefined;
    }
    super.settle(token, outcome, endMs);
  }

  override settleExecuted(reply: PendingReply, value: CommandResult, endMs?: number): void {
    if (value instanceof NotOwned) this.#redirectLater(reply, value.slot);
    else super.settleExecuted(reply, value, endMs);
  }

  #holds(request: Repeatable): boolean {
    const { server, replies } = this.#parts;
    const deadlineMs = (request.deadlineMs ??= server.loop.nowMs() + STALL_MS_MAX);
    if (server.loop.nowMs() >= deadlineMs) return false;
    server.loop.defer(() =>
      this.#tryUntil(deadlineMs, (isLast) => {
        if (isLast || replies.isClosed) {
          this.#repeatable = undefined;
          super.settle(request.token, SPLIT_PENDING);
        } else if (this.#shards.replication.isSplitPending) return false;
        else request.send();
        return true;
      }),
    );
    return true;
  }

  /** The map shows a step only after its slot of the log, in which the refusal may have been made. */
  #redirectLater(reply: PendingReply, slot: number): void {
    const { server, connection } = this.#parts;
    server.loop.defer(() =>
      this.#tryUntil(server.loop.nowMs() + STALL_MS_MAX, (isLast) => {
        const error =
          server.mode === 'plain' ? this.#shards.redisPortRefusal() : this.#shards.redirectionTo(slot);
        if (error === undefined && !isLast) return false;
        super.settleExecuted(reply, error ?? unknownOwner(slot));
        connection.replied();
        return true;
      }),
    );
  }

  /** Calls `attempt` now and after each change, until it returns true, as it must after the deadline. */
  #tryUntil(deadlineMs: number, attempt: (isLast: boolean) => boolean): void {
    if (attempt(this.#parts.server.loop.nowMs() >= deadlineMs)) return;
    this.#shards.whenChanged(deadlineMs, () => this.#tryUntil(deadlineMs, attempt));
  }
}
