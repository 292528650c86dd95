/**
 * The HTTP server's interface to the replica. Each call has a callback for its outcome. Calls that the
 * replica does not admit yet wait here in order. When many wait, the server starts no further requests.
 */
import assert from 'node:assert/strict';
import { ReplicaAsUser } from '../replica-as-user.ts';
import { IMMEDIATE_BYTES_MAX } from './transport/body.ts';
import type { InputGate } from './transport/request-scheduler.ts';
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import { denialError } from '../../kv/acl/denial.ts';
import type { Request } from '../../kv/acl/selector.ts';
import { usersOf } from '../../kv/acl/users.ts';
import type { Login } from '../../kv/wrappers/as-user-command.ts';
import { codeInDatabase } from '../../kv/wrappers/in-database.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { commandByCode } from '../../kv/execution/registry.ts';
import { BODY_BYTES_MAX } from './transport/body.ts';
import type { Observer } from '../../events/replica-events.ts';
import {
  Failure,
  type Outcome,
  outcomeName,
  type ReplicaApi,
  type ReplySink,
  type Staleness,
} from '../../replica/replica-api.ts';
import type { PausedRead } from '../../kv/execution/paused-command.ts';
import type { ResponseMemory } from './transport/response-memory.ts';
import { STALL_MS_MAX } from '../../flow/limits.ts';
import { ShardRouting, UNROUTABLE } from './sharding/shard-routing.ts';

export type Answered = (outcome: Outcome) => void;

/** Receives a read that runs in steps. The outcome that follows is then empty, unless it is an error. */
export type TakeSteps = (read: PausedRead) => void;

/** With this many waiting calls, or this many bytes in them, further requests stay in their sockets. */
const CALLS_WAITING_MAX = 1024;
const CALLS_WAITING_BYTES_SOFT_MAX = 4 * 1024 * 1024;

/**
 * The hard limit, beyond which requests get status 503. It is needed because requests that have already
 * started still become calls. `BodyReader` bounds the large requests. This limit bounds the small ones, which
 * clients could leave unfinished and then complete all at once.
 */
export const CALLS_WAITING_BYTES_MAX = 16 * 1024 * 1024;

/** A call that is made within this time after the queue was full is assumed to have waited since then. */
const RESUMED_MS_MAX = 100;

/** A held call is tried again this often. The handover of a range takes a few round trips. */
const HELD_RETRY_MS = 25;

interface Call {
  readonly login: Login;
  readonly write: boolean;
  readonly code: number;
  readonly args: readonly string[];
  readonly answered: Answered;
  readonly takeSteps?: TakeSteps | undefined;
  /** The `performance.now` time at which the request had been read. */
  readonly arrivedMs: number;
  /** The earlier time since which it may have waited unread. */
  readonly sinceMs: number;
  readonly origin: RequestOrigin | undefined;
}

/** The origin of a request, for tracing. */
export interface RequestOrigin {
  /** The time at which the request's headers arrived. */
  readonly arrivedMs: number;
  readonly traceparent: string | undefined;
}

export class RequestQueue implements ReplySink, InputGate {
  onOpen: (() => void) | undefined;
  readonly routing: ShardRouting;
  readonly #replica: ReplicaApi;
  readonly #inFlight = new Map<number, Call>();
  #waiting = 0;
  #waitingBytes = 0;
  #smallBytes = 0;
  /** The beginning and the end of the last period in which the queue was full. */
  #fullFromMs = 0;
  #fullUntilMs = Number.NEGATIVE_INFINITY;
  #lastToken = 0;
  #isClosed = false;
  /** The origin of the current request. Undefined when tracing is off. */
  #origin: RequestOrigin | undefined;

  readonly #observer: Observer | undefined;
  readonly #responses: ResponseMemory | undefined;

  constructor(
    replica: ReplicaApi,
    observer: Observer | undefined,
    responses?: ResponseMemory,
    routing = new ShardRouting(),
  ) {
    this.routing = routing;
    this.#responses = responses;
    this.#replica = replica;
    this.#observer = observer;
  }

  get isOpen(): boolean {
    return this.#waiting < CALLS_WAITING_MAX && this.#waitingBytes < CALLS_WAITING_BYTES_SOFT_MAX;
  }

  /** Refuses the calls that have not been passed to the replica yet, and all later ones. */
  close(): void {
    this.#isClosed = true;
  }

  /** Runs `act`, and attributes the calls that it makes to `origin`. */
  from(origin: RequestOrigin | undefined, act: () => void): void {
    const before = this.#origin;
    this.#origin = origin;
    try {
      act();
    } finally {
      this.#origin = before;
    }
  }

  readonly sinceMs = (token: number): number => this.#callOf(token).sinceMs;

  readonly takeSteps = (token: number, read: PausedRead): boolean =>
    offer(read, this.#callOf(token).takeSteps);

  readonly lacksRoom = (token: number): boolean => {
    const call = this.#callOf(token);
    return returnsValues(call) && this.#responses?.lacksRoom(call.write) === true;
  };

  /** HTTP requests promise no order. */
  readonly connection = (token: number): object => this.#callOf(token);

  readonly originMs = (token: number): number => {
    const call = this.#inFlight.get(token);
    return call?.origin?.arrivedMs ?? call?.arrivedMs ?? 0;
  };

  readonly traceparent = (token: number): string | undefined =>
    this.#inFlight.get(token)?.origin?.traceparent;

  /** Checks permissions that depend on the outcome of a read. Call it in the turn in which that arrives. */
  refusalOf(login: Login, requests: readonly Request[]): ErrorReply | undefined {
    const denial = usersOf(this.#replica).denialOf(login, requests);
    return denial && denialError(login.user, denial);
  }

  /** Puts a command into the log. */
  write(login: Login, code: number, args: readonly string[], answered: Answered): void {
    this.#submit(this.#newCall({ login, write: true, code, args, answered }));
  }

  /** A linearizable read. */
  read(login: Login, code: number, args: readonly string[], answered: Answered, takeSteps?: TakeSteps): void {
    this.#submit(this.#newCall({ login, write: false, code, args, answered, takeSteps }));
  }

  /**
   * Reads this replica's local data, and calls `answered` synchronously with the outcome and its staleness.
   */
  readStale(
    login: Login,
    code: number,
    args: readonly string[],
    answered: (outcome: Outcome, age: Staleness) => void,
    takeSteps?: TakeSteps,
  ): void {
    const answer = (outcome: Outcome): void => answered(outcome, this.#replica.staleness);
    const call = this.#newCall({ login, write: false, code, args, answered: answer });
    const sink: ReplySink = {
      settle: (_token, outcome) => answer(outcome),
      takeSteps: (_token, read) => offer(read, takeSteps),
    };
    const outcome =
      this.routing.intercept(code, args) ??
      new ReplicaAsUser(this.#replica, login).readStale(code, args, sink);
    this.#answer(call, this.routing.translate(outcome));
  }

  #newCall({
    login,
    write,
    code,
    args,
    answered,
    takeSteps,
  }: Omit<Call, 'arrivedMs' | 'sinceMs' | 'origin'>): Call {
    const arrivedMs = performance.now();
    const sinceMs = this.#waitingSinceMs(arrivedMs);
    return { login, write, code, args, answered, takeSteps, arrivedMs, sinceMs, origin: this.#origin };
  }

  #callOf(token: number): Call {
    const call = this.#inFlight.get(token);
    assert(call !== undefined, 'settled-once: the replica answers each call once');
    return call;
  }

  settle(token: number, outcome: Outcome): void {
    const call = this.#callOf(token);
    this.#inFlight.delete(token);
    this.#answerOrHold(call, this.routing.translate(outcome));
  }

  /** A held call counts as waiting, so the same limits bound its memory. */
  #answerOrHold(call: Call, outcome: Outcome): void {
    if (outcome !== UNROUTABLE || this.#isClosed || performance.now() - call.sinceMs >= STALL_MS_MAX)
      return this.#answer(call, outcome);
    const bytes = bytesOf(call);
    this.#count(1, bytes);
    setTimeout(() => {
      this.#submit(call);
      this.#count(-1, bytes);
    }, HELD_RETRY_MS);
  }

  #waitingSinceMs(nowMs: number): number {
    return nowMs - this.#fullUntilMs < RESUMED_MS_MAX ? this.#fullFromMs : nowMs;
  }

  /** Each call counts as a new client of the replica, so calls are admitted in their order of arrival. */
  #submit(call: Call): void {
    const bytes = bytesOf(call);
    if (this.#smallBytes + smallPart(bytes) > CALLS_WAITING_BYTES_MAX)
      return this.#refuse(
        call,
        `${CALLS_WAITING_BYTES_MAX} bytes of requests are already waiting, which is the limit`,
      );
    const intercepted = this.routing.intercept(call.code, call.args);
    if (intercepted !== undefined) return this.#answerOrHold(call, intercepted);
    const queue = this.#replica.admission[call.write ? 'writes' : 'reads'];
    const resume = (): void => {
      if (!queue.admits(share)) return;
      this.#send(call);
      this.#count(-1, bytes);
    };
    const share = queue.open(resume);
    const hasRoom = !call.write || this.#responses?.admitsWrite(returnsValues(call), resume) !== false;
    if (hasRoom && queue.admits(share)) this.#send(call);
    else this.#count(1, bytes);
  }

  #count(change: 1 | -1, bytes: number): void {
    const wasOpen = this.isOpen;
    this.#waiting += change;
    this.#waitingBytes += change * bytes;
    this.#smallBytes += change * smallPart(bytes);
    if (this.isOpen === wasOpen) return;
    if (wasOpen) this.#fullFromMs = this.#waitingSinceMs(performance.now());
    this.#fullUntilMs = wasOpen ? Number.POSITIVE_INFINITY : performance.now();
    if (!wasOpen) this.onOpen?.();
  }

  #refuse(call: Call, reason: string): void {
    this.#observer?.({ kind: 'refusedForLimit', limit: 'calls' });
    this.#answer(call, new Failure('notDone', reason));
  }

  #send(call: Call): void {
    if (this.#isClosed) return this.#answer(call, new Failure('notDone', 'this replica is shutting down'));
    this.#lastToken += 1;
    this.#inFlight.set(this.#lastToken, call);
    const replica = new ReplicaAsUser(this.#replica, call.login);
    if (call.write) replica.write(call.code, call.args, this, this.#lastToken);
    else replica.read(call.code, call.args, this, this.#lastToken);
  }

  #answer(call: Call, outcome: Outcome): void {
    const code = codeInDatabase(call.code, call.args);
    this.#observer?.({
      kind: 'commandDone',
      name: commandByCode(code)?.name ?? String(code),
      outcome: outcomeName(outcome),
      durationMs: performance.now() - call.arrivedMs,
    });
    call.answered(outcome);
  }
}

/** Whether the response may be long. Of the writes, only a transaction reads, possibly within a session. */
function returnsValues({ write, code, args }: Call): boolean {
  return !write || codeInDatabase(code, args) === INTERNAL.txn || code === INTERNAL.once;
}

function offer(read: PausedRead, takeSteps: TakeSteps | undefined): boolean {
  takeSteps?.(read);
  return takeSteps !== undefined;
}

/** `BodyReader` bounds the memory of longer values, which must not cause other calls to be refused. */
function smallPart(bytes: number): number {
  return bytes <= IMMEDIATE_BYTES_MAX ? bytes : 0;
}

function bytesOf({ args }: Call): number {
  let bytes = 0;
  for (const arg of args) bytes += arg.length;
  return Math.min(bytes, BODY_BYTES_MAX);
}
