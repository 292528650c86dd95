/**
 * Lets the requests of Celery and RQ wait for a quorum on a direct connection, as they would in a gateway. Their
 * workers exit at any error reply, and drop the job that they were recording. The wait ends when the replica
 * closes its connections after `--quorum-loss-timeout`.
 *
 * A request is examined only when it is about to fail. It waits only if its client has sent nothing after it
 * and awaits no other reply, so a second attempt never overtakes a request of the same client.
 */
import { WAIT_RETRY_MS } from '../../../replica/limits.ts';
import { isQuorumFailure } from '../../../replica/quorum-failures.ts';
import { Failure, type Outcome, type ReplySink } from '../../../replica/replica-api.ts';
import { isCeleryRequest } from '../client/quirks/celery.ts';
import { isRqWorkerRequest } from '../client/quirks/rq.ts';
import type { PendingRequest } from '../output/reply-queue.ts';
import type { ClientAccess } from './client-access.ts';
import type { ConnectionParts } from './connection-parts.ts';
import { OUTCOME_FOLLOWS } from './request-hooks.ts';

type ClientSink = ReplySink & { readonly hasLeft: boolean };

export class QuorumWait {
  readonly #parts: ConnectionParts;
  readonly #access: ClientAccess;
  /** The last request that was passed to the replica, until it is answered. */
  #request: PendingRequest | undefined;
  #code = 0;
  /** Set only if they differ from those of the request, because storing a young object here is slow. */
  #wrappedArgs: readonly string[] | undefined;

  constructor(parts: ConnectionParts, access: ClientAccess) {
    this.#parts = parts;
    this.#access = access;
  }

  /** Must be called before the request is passed to the replica. */
  sending(code: number, args: readonly string[], request: PendingRequest): void {
    this.#request = request;
    this.#code = code;
    this.#wrappedArgs = args === request.args ? undefined : args;
  }

  /** Returns whether the request waits for a quorum. If so, later requests of the connection wait too. */
  holds(request: PendingRequest, sink: ClientSink): boolean {
    const { replies, connection, wait } = this.#parts;
    const isAlone =
      request === this.#request && replies.unsettled === 1 && (wait.reason ?? 'outcome') === 'outcome';
    if (!isAlone || this.#isAbandoned(sink) || connection.client.isResumable) return false;
    const sent = this.#wrappedArgs ?? request.args;
    if (!isCeleryRequest(request, sent) && !isRqWorkerRequest(request.name, sent)) return false;
    wait.begin('outcome');
    return true;
  }

  /** Returns the outcome that the client gets, unless the request is sent again. */
  review(request: PendingRequest, outcome: Outcome, sink: ClientSink): Outcome | typeof OUTCOME_FOLLOWS {
    if (request !== this.#request) return outcome;
    const isHeld =
      outcome instanceof Failure &&
      (outcome.kind === 'unknown' || isQuorumFailure(outcome)) &&
      this.holds(request, sink);
    if (isHeld && outcome.kind === 'notDone') {
      this.#parts.server.loop.after(WAIT_RETRY_MS, () => this.#resend(request, outcome, sink));
      return OUTCOME_FOLLOWS;
    }
    this.#request = this.#wrappedArgs = undefined;
    if (!isHeld) return outcome;
    // The outcome is unknown. Celery reconnects if it learns that from the end of its connection.
    request.silent = true;
    this.#parts.connection.endAfterReplies();
    return outcome;
  }

  #isAbandoned(sink: ClientSink): boolean {
    return sink.hasLeft || this.#parts.replies.isClosed;
  }

  #resend(request: PendingRequest, failure: Failure, sink: ClientSink): void {
    const { route, token } = request;
    const args = this.#wrappedArgs ?? request.args;
    if (this.#isAbandoned(sink)) sink.settle(token, failure);
    else this.#access.replica[route === 'read' ? 'read' : 'write'](this.#code, args, sink, token);
  }
}
