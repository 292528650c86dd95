/**
 * The HTTP server's interface to the replica. Each call has a callback for its outcome. While the replica is
 * congested, calls wait here in order.
 */
import assert from 'node:assert/strict';
import { ReplicaAsUser } from '../auth/replica-as-user.ts';
import type { Login } from '../kv/wrappers/as-user-command.ts';
import { commandByCode } from '../kv/execution/registry.ts';
import { ErrorReply } from '../redis/reply.ts';
import type { Observer } from '../events/replica-events.ts';
import {
  Failure,
  type Outcome,
  type ReplicaApi,
  type ReplySink,
  type Staleness,
} from '../replica/replica-api.ts';

export type Answered = (outcome: Outcome) => void;

/**
 * The limit for waiting calls, about one second of this server's throughput. Further calls get 503
 * `not-done`.
 */
export const CALLS_WAITING_MAX = 4096;

/**
 * The limit for the keys and values of waiting calls: eight values of the maximum size, or thousands of
 * typical ones. Further calls get 503 `not-done`.
 */
export const CALLS_WAITING_BYTES_MAX = 64 * 1024 * 1024;

interface Call {
  readonly login: Login;
  readonly write: boolean;
  readonly code: number;
  readonly args: readonly string[];
  readonly answered: Answered;
  /** The `performance.now` time at which the request had been read. */
  readonly sinceMs: number;
  readonly origin: RequestOrigin | undefined;
}

/** Where a call comes from, for traces. */
export interface RequestOrigin {
  /** The time at which the request's headers arrived. */
  readonly arrivedMs: number;
  readonly traceparent: string | undefined;
}

export class RequestQueue implements ReplySink {
  readonly #replica: ReplicaApi;
  readonly #inFlight = new Map<number, Call>();
  readonly #waiting: Call[] = [];
  #waitingBytes = 0;
  #awaitsRelief = false;
  #lastToken = 0;
  /** The origin of the current request. Undefined when tracing is off. */
  #origin: RequestOrigin | undefined;

  readonly #observer: Observer | undefined;

  constructor(replica: ReplicaApi, observer: Observer | undefined) {
    this.#replica = replica;
    this.#observer = observer;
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

  readonly originMs = (token: number): number => {
    const call = this.#inFlight.get(token);
    return call?.origin?.arrivedMs ?? call?.sinceMs ?? 0;
  };

  readonly traceparent = (token: number): string | undefined =>
    this.#inFlight.get(token)?.origin?.traceparent;

  /** Puts a command into the log. */
  write(login: Login, code: number, args: readonly string[], answered: Answered): void {
    this.#submit({
      login,
      write: true,
      code,
      args,
      answered,
      sinceMs: performance.now(),
      origin: this.#origin,
    });
  }

  /** A linearizable read. */
  read(login: Login, code: number, args: readonly string[], answered: Answered): void {
    this.#submit({
      login,
      write: false,
      code,
      args,
      answered,
      sinceMs: performance.now(),
      origin: this.#origin,
    });
  }

  /**
   * Reads this replica's local data, and calls `answered` synchronously with the outcome and its staleness.
   */
  readStale(
    login: Login,
    code: number,
    args: readonly string[],
    answered: (outcome: Outcome, age: Staleness) => void,
  ): void {
    const sinceMs = performance.now();
    const answer = (outcome: Outcome): void => answered(outcome, this.#replica.staleness);
    const call = { login, write: false, code, args, answered: answer, sinceMs, origin: undefined };
    this.#answer(call, new ReplicaAsUser(this.#replica, login).readStale(code, args));
  }

  #callOf(token: number): Call {
    const call = this.#inFlight.get(token);
    assert(call !== undefined, 'settled-once: the replica answers each call once');
    return call;
  }

  settle(token: number, outcome: Outcome): void {
    const call = this.#callOf(token);
    this.#inFlight.delete(token);
    this.#answer(call, outcome);
  }

  #submit(call: Call): void {
    if (this.#waiting.length === 0 && !this.#replica.congested) {
      this.#send(call);
      return;
    }
    const bytes = bytesOf(call);
    if (this.#waiting.length >= CALLS_WAITING_MAX) {
      this.#refuse(call, `${CALLS_WAITING_MAX} requests wait already, which is the limit`);
    } else if (this.#waitingBytes + bytes > CALLS_WAITING_BYTES_MAX) {
      this.#refuse(call, `${CALLS_WAITING_BYTES_MAX} bytes of requests wait already, which is the limit`);
    } else {
      this.#waiting.push(call);
      this.#waitingBytes += bytes;
      this.#awaitRelief();
    }
  }

  #refuse(call: Call, reason: string): void {
    this.#observer?.({ kind: 'refusedForLimit', limit: 'calls' });
    this.#answer(call, new Failure('notDone', reason));
  }

  #send(call: Call): void {
    this.#lastToken += 1;
    this.#inFlight.set(this.#lastToken, call);
    const replica = new ReplicaAsUser(this.#replica, call.login);
    if (call.write) replica.write(call.code, call.args, this, this.#lastToken);
    else replica.read(call.code, call.args, this, this.#lastToken);
  }

  #answer(call: Call, outcome: Outcome): void {
    this.#observer?.({
      kind: 'commandDone',
      name: commandByCode(call.code)?.name ?? String(call.code),
      outcome: outcomeName(outcome),
      durationMs: performance.now() - call.sinceMs,
    });
    call.answered(outcome);
  }

  #awaitRelief(): void {
    if (this.#awaitsRelief) return;
    this.#awaitsRelief = true;
    this.#replica.whenRelieved(this.#relieved);
  }

  readonly #relieved = (): void => {
    this.#awaitsRelief = false;
    while (!this.#replica.congested) {
      const call = this.#waiting.shift();
      if (call === undefined) return;
      this.#waitingBytes -= bytesOf(call);
      this.#send(call);
    }
    if (this.#waiting.length > 0) this.#awaitRelief();
  };
}

function bytesOf({ args }: Call): number {
  let bytes = 0;
  for (const arg of args) bytes += arg.length;
  return bytes;
}

function outcomeName(outcome: Outcome): 'ok' | 'error' | 'notDone' | 'unknown' {
  if (outcome instanceof Failure) return outcome.kind;
  return outcome instanceof ErrorReply ? 'error' : 'ok';
}
