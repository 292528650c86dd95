/**
 * A session that is attached to this process. Its requests form a chain: each names the one before it, and is
 * executed only directly after that one. If the log declines a request, it therefore declines all that are in
 * flight behind it. The session waits for their outcomes, and then sends them again.
 */
import assert from 'node:assert/strict';
import { ALL_SLOTS } from '../../../lib/sharding/ownership.ts';
import { SESSION_GONE, SESSION_MOVED } from '../../kv/commands/internal/gateways.ts';
import {
  FENCED,
  NoRoom,
  OUT_OF_TURN,
  TOO_LONG_TO_KEEP,
  UNKEPT_READ,
} from '../../kv/execution/session-request.ts';
import { keptReplyBytesMax } from '../../kv/state/gateway-limits.ts';
import { type KeptReply, keptReplies, NO_HANDLE, type ResumableSession } from '../../kv/state/gateways.ts';
import { returnsUnconfirmedPops } from '../../kv/state/unconfirmed-pops.ts';
import type { Store } from '../../kv/store.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import { VERSION_TOO_LOW } from '../../paxos/cluster-version.ts';
import { Failure, failureReply, type Outcome, type ReplicaApi, type ReplySink } from '../replica-api.ts';
import { isSpaceFailure } from '../space-failures.ts';
import { QueuedRequest, type RequestOwner } from './queued-request.ts';
import { type AttachedSession, SessionLoss } from './sessions-api.ts';
import { packedOfText } from '../../kv/replies/reply-packer.ts';

/** What all sessions of a process share. */
export interface SessionHost {
  readonly store: Store;
  readonly requests: Pick<ReplicaApi, 'write' | 'read'>;
  nowMs(): number;
  /** Logs a command on the replica's own behalf. */
  log(code: number, args: readonly (string | number)[], done?: (outcome: Outcome) => void): void;
  /** Has `advance` called in every turn until it returns true. */
  schedule(session: LocalSession): void;
  noteConfirmation(session: LocalSession): void;
  forget(session: LocalSession): void;
}

const CLOSED = new Failure('unknown', 'the connection has left this replica');
const BROKEN_CHAIN = new Failure('unknown', 'an earlier request of the connection has an unknown outcome');
const MISMATCH = new SessionLoss('ended', 'the repeated requests do not match the session of the connection');

export class LocalSession implements AttachedSession, RequestOwner {
  readonly id: number;
  readonly handle: number;
  readonly clientId: number;
  readonly executed: number;
  readonly keptPositions: readonly number[];
  onLost: ((loss: SessionLoss) => void) | undefined;
  onLongReply: ((position: number) => void) | undefined;
  /** The gateway has the replies up to this position. */
  confirmed: number;
  readonly #host: SessionHost;
  readonly #gateway: string;
  readonly #connection: number;
  readonly #holder: string;
  /** The kept replies that have not been requested again, newest first. */
  readonly #replay: KeptReply[];
  /** The unsettled requests, in order. */
  #first: QueuedRequest | undefined;
  #last: QueuedRequest | undefined;
  #firstUnsent: QueuedRequest | undefined;
  #inFlight = 0;
  /**
   * The most requests in flight. It restarts at 1 when the log declines one, and grows with each success, so
   * that a long pipeline is not logged again and again.
   */
  #window = Number.POSITIVE_INFINITY;
  /** Set while the requests in flight are bound to be declined, or must not be followed by others. */
  #isDraining = false;
  #lastSent: number;
  #lastKept: number;
  /** The last request whose outcome was not kept. Nothing is sent until the gateway has confirmed it. */
  #lastUnkept = 0;
  #failure: Failure | undefined;
  /** Set while a blocked request is out of the log, because its gateway is silent. */
  #isSuspended = false;

  constructor(host: SessionHost, session: ResumableSession, answered: number) {
    const kept = keptReplies(session);
    this.id = session.id;
    this.handle = session.handle;
    this.clientId = session.clientId;
    this.executed = Math.max(session.executed, answered);
    this.keptPositions = kept.map(({ position }) => position);
    this.confirmed = answered;
    this.#host = host;
    this.#gateway = session.gateway.id;
    this.#connection = session.connection;
    this.#holder = session.holder;
    this.#replay = kept.toReversed();
    this.#lastSent = this.#lastKept = session.executed;
  }

  /** The replicated session, unless it has moved or ended. */
  get stored(): ResumableSession | undefined {
    return this.#host.store.state.gateways.byHandle(this.handle);
  }

  get needsPromptConfirmation(): boolean {
    const { state } = this.#host.store;
    return state.deliveries.some(this.#holder, ({ database }) => returnsUnconfirmedPops(state, database));
  }

  // --- Called by the server ---------------------------------------------------------------------

  write(position: number, code: number, args: readonly string[], sink: ReplySink, token: number): void {
    if (this.#failure !== undefined) return sink.settle(token, this.#failure);
    const request = new QueuedRequest(this, position, code, args, sink, token);
    if (this.#last === undefined) this.#first = request;
    else this.#last.next = request;
    this.#last = request;
    this.#firstUnsent ??= request;
    if (!this.advance()) this.#host.schedule(this);
  }

  makeFinal(): void {
    if (this.#first?.finality !== 'announced') return;
    this.#first.finality = 'final';
    this.#host.schedule(this);
  }

  isKept(position: number): boolean {
    return position <= this.#lastKept && position !== this.#lastUnkept && this.#failure === undefined;
  }

  lastHashSlotAt(position: number): number | undefined {
    const { stored } = this;
    return stored?.executed === position ? (stored.lastHashSlot ?? ALL_SLOTS.last) : undefined;
  }

  confirm(position: number): void {
    if (position <= this.confirmed) return;
    const freesReplies = this.confirmed < this.#lastKept;
    this.confirmed = position;
    if (freesReplies) this.#host.noteConfirmation(this);
    if (this.#firstUnsent !== undefined) this.#host.schedule(this);
  }

  noteSilence(isSilent: boolean): void {
    const request = this.#first;
    if (isSilent && request?.leaveWait() === true) {
      this.#isSuspended = true;
      this.#endAttempt(request, false);
    } else if (!isSilent && this.#isSuspended) {
      this.#isSuspended = false;
      this.#host.schedule(this);
    }
  }

  end(done?: (failure: Failure | undefined) => void): void {
    this.detach();
    // The end of the session would keep a later confirmation from reaching its deliveries.
    if (this.#host.store.state.deliveries.some(this.#holder, ({ number }) => number <= this.confirmed))
      this.#host.log(INTERNAL.confirmReplies, [this.handle, this.confirmed]);
    const args = [this.#gateway, this.#connection, this.handle, Number(done !== undefined)];
    this.#host.log(INTERNAL.endConnection, args, (outcome) =>
      done?.(outcome instanceof Failure ? outcome : undefined),
    );
  }

  detach(): void {
    this.onLost = undefined;
    this.#host.forget(this);
    this.fail(CLOSED);
  }

  // --- Sending ----------------------------------------------------------------------------------

  /** Sends what may be sent. Returns false if the next request waits for memory, which must be polled. */
  advance(): boolean {
    if (this.#isSuspended) return true;
    for (let request = this.#firstUnsent; request !== undefined; request = this.#firstUnsent) {
      if (request.position <= this.executed || this.#replay.length > 0) {
        if (request.lacksRoom()) return false;
        this.#repeatReply(request);
      } else if (this.#isDraining || this.#inFlight >= this.#window || this.confirmed < this.#lastUnkept)
        break;
      else if (request.finality === 'announced') break;
      else if (request.neededBytes > 0 && !this.#hasRoom(request.neededBytes)) return false;
      else this.#send(request);
    }
    return true;
  }

  #repeatReply(request: QueuedRequest): void {
    const kept = this.#replay.pop();
    if (kept?.position !== request.position) return this.#lose(MISMATCH);
    this.#dequeue(request);
    request.deliver(packedOfText(kept.text));
  }

  /** A lower budget may have made the reply too large, which the next attempt reports. */
  #hasRoom(bytes: number): boolean {
    const { state, account, rules } = this.#host.store;
    const { stored } = this;
    const neededBytes = Math.min(bytes, keptReplyBytesMax(account));
    return (
      stored === undefined || state.gateways.roomFor(stored, account, rules.gatewayFairShare) >= neededBytes
    );
  }

  #send(request: QueuedRequest): void {
    const { position, code, args } = request;
    this.#firstUnsent = request.next;
    this.#inFlight += 1;
    request.isInFlight = true;
    if (request.bypassesLog) {
      this.#isDraining = true;
      request.tag = undefined;
      return this.#host.requests.read(code, args, request, 0);
    }
    request.tag = {
      handle: this.handle,
      position,
      previous: this.#lastSent,
      confirmed: this.confirmed,
      isFinal: request.finality === 'final',
    };
    this.#lastSent = position;
    this.#host.requests.write(code, args, request, 0);
  }

  // --- Outcomes ---------------------------------------------------------------------------------

  nowMs(): number {
    return this.#host.nowMs();
  }

  attempted(request: QueuedRequest, outcome: Outcome): void {
    const { stored } = this;
    const isFirst = request === this.#first;
    if (stored === undefined || outcome === FENCED) return this.noteFenced();
    // Resuming the connection would not help, so the client gets the error of a direct connection.
    if (outcome instanceof Failure && (isSpaceFailure(outcome) || isVersionFailure(outcome)))
      return this.attempted(request, failureReply(outcome));
    if (outcome instanceof Failure)
      return this.fail(isFirst ? outcome : new Failure('unknown', outcome.reason));
    if (outcome === OUT_OF_TURN && isFirst && !this.#isDraining) return this.fail(BROKEN_CHAIN);
    const isKept = stored.executed >= request.position;
    if (isKept) {
      assert(isFirst, 'SessionsInOrder: a request is executed after all earlier ones of its connection');
      this.#lastKept = request.position;
      this.#window += 1;
    } else if (!isFirst || isDeclined(outcome)) {
      // This includes a local refusal that has overtaken earlier requests.
      request.bypassesLog = outcome === UNKEPT_READ;
      request.neededBytes = outcome instanceof NoRoom ? outcome.neededBytes : 0;
      this.#window = 1;
      this.#endAttempt(request, false);
      if (outcome !== TOO_LONG_TO_KEEP || !isFirst) return;
      request.finality = 'announced';
      return this.onLongReply?.(request.position);
    } else this.#lastUnkept = request.position;
    this.#dequeue(request);
    this.#endAttempt(request, isKept);
    request.deliver(outcome);
  }

  withdrawn(request: QueuedRequest): void {
    // A command blocks behind unanswered requests only if there is no quorum.
    if (request !== this.#first) return this.fail(BROKEN_CHAIN);
    this.#lastUnkept = request.position;
    this.#dequeue(request);
    if (request.isInFlight) this.#endAttempt(request, false);
  }

  #endAttempt(request: QueuedRequest, wasExecuted: boolean): void {
    request.isInFlight = false;
    this.#inFlight -= 1;
    this.#isDraining ||= !wasExecuted;
    if (this.#isDraining && this.#inFlight === 0) {
      this.#isDraining = false;
      this.#firstUnsent = this.#first;
      this.#lastSent = this.#lastKept;
    }
    if (this.#firstUnsent !== undefined) this.#host.schedule(this);
  }

  #dequeue(first: QueuedRequest): void {
    this.#first = first.next;
    if (this.#firstUnsent === first) this.#firstUnsent = first.next;
    if (this.#last === first) this.#last = undefined;
    first.next = undefined;
  }

  /** Called when the handle is no longer valid. */
  noteFenced(): void {
    const successor = this.#host.store.state.gateways.sessionOf(this.#gateway, this.#connection);
    this.#lose(
      lossOf(successor === undefined || successor.handle === NO_HANDLE ? SESSION_GONE : SESSION_MOVED),
    );
  }

  #lose(loss: SessionLoss): void {
    const { onLost } = this;
    this.onLost = undefined;
    this.#host.forget(this);
    onLost?.(loss);
    this.fail(new Failure('unknown', loss.reason));
  }

  /** Fails all present and future requests. */
  fail(failure: Failure): void {
    this.#failure ??= failure;
    this.#replay.length = 0;
    this.#firstUnsent = undefined;
    for (let request = this.#first; request !== undefined; request = this.#first) {
      this.#dequeue(request);
      request.deliver(this.#failure);
    }
  }
}

function isDeclined(outcome: Outcome): boolean {
  return (
    outcome === OUT_OF_TURN ||
    outcome === UNKEPT_READ ||
    outcome === TOO_LONG_TO_KEEP ||
    outcome instanceof NoRoom
  );
}

function isVersionFailure({ kind, reason }: Failure): boolean {
  return kind === 'notDone' && reason === VERSION_TOO_LOW;
}

export function lossOf(error: ErrorReply): SessionLoss {
  return new SessionLoss(error === SESSION_MOVED ? 'moved' : 'ended', error.message);
}
