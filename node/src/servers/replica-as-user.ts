/**
 * A view of the replica that enforces one user's permissions. A request is checked against the permissions at
 * the moment when it takes effect, even if this replica lags. A write carries the login into the log, and a
 * read is checked after it has been executed.
 */
import { type Denial, denialError } from '../kv/acl/denial.ts';
import { encodeAsUser } from '../kv/wrappers/as-user-command.ts';
import { requestsIn } from '../kv/acl/logged-requests.ts';
import { withoutDenials } from '../kv/acl/script-permissions.ts';
import { usersOf } from '../kv/acl/users.ts';
import type { Login } from '../kv/wrappers/as-user-command.ts';
import { knownCommand } from '../kv/execution/registry.ts';
import { codeInDatabase } from '../kv/wrappers/in-database.ts';
import { INTERNAL, isTransaction, runsScript } from '../kv/wrappers/internal-codes.ts';
import type { QueuedCommand } from '../kv/wrappers/multi-exec.ts';
import type { PausedRead } from '../kv/execution/paused-command.ts';
import {
  connectionOf,
  Failure,
  type Outcome,
  type ReplicaApi,
  type ReplySink,
  type PopReceipt,
  type Requester,
} from '../replica/replica-api.ts';

export type RequestTarget = Pick<ReplicaApi, 'read' | 'write' | 'readStale'>;

/** A target whose users are known. */
export type CheckedTarget = RequestTarget & Pick<ReplicaApi, 'definitions'>;

export class ReplicaAsUser implements RequestTarget {
  readonly #replica: CheckedTarget;
  readonly #login: Login;
  readonly #deniedInScript: (denial: Denial) => void;

  constructor(
    replica: CheckedTarget,
    login: Login,
    deniedInScript: (denial: Denial) => void = () => undefined,
  ) {
    this.#replica = replica;
    this.#login = login;
    this.#deniedInScript = deniedInScript;
  }

  write(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    const sent = this.#withLogin(code, args);
    this.#replica.write(
      sent.code,
      sent.args,
      new JudgedSink(sink, (outcome) => this.#judge(code, args, outcome)),
      token,
    );
  }

  read(code: number, args: readonly string[], sink: ReplySink, token: number): void {
    const sent = this.#withLogin(code, args);
    this.#replica.read(
      sent.code,
      sent.args,
      new JudgedSink(sink, (outcome) => this.#judge(code, args, outcome)),
      token,
    );
  }

  readStale(code: number, args: readonly string[], sink?: ReplySink, token?: number): Outcome {
    const sent = this.#withLogin(code, args);
    const judge = (outcome: Outcome): Outcome => this.#judge(code, args, outcome);
    return judge(this.#replica.readStale(sent.code, sent.args, sink && new JudgedSink(sink, judge), token));
  }

  #withLogin(code: number, args: readonly string[]): QueuedCommand {
    if (!usersOf(this.#replica).needsChecks(this.#login)) return { code, args };
    const { access } = knownCommand(code);
    const innerCode = codeInDatabase(code, args);
    // Only the store knows the keys that a script or a search reads, and a transaction may contain either.
    const needsLogin =
      runsScript(innerCode) || isTransaction(innerCode) || knownCommand(innerCode).usesIndexes;
    if (access === 'read' && !needsLogin) return { code, args };
    return {
      code: access === 'read' ? INTERNAL.readAsUser : INTERNAL.asUser,
      args: encodeAsUser(this.#login, code, args),
    };
  }

  #judge(code: number, args: readonly string[], outcome: Outcome): Outcome {
    if (outcome instanceof Failure) return outcome;
    const users = usersOf(this.#replica);
    if (knownCommand(code).access === 'read' && users.needsChecks(this.#login)) {
      const denial = users.denialOf(this.#login, requestsIn(knownCommand, { code, args }));
      if (denial !== undefined) return denialError(this.#login.user, denial);
    }
    return withoutDenials(outcome, this.#deniedInScript);
  }
}

class JudgedSink implements Required<ReplySink> {
  readonly #sink: ReplySink;
  readonly #judge: (outcome: Outcome) => Outcome;

  constructor(sink: ReplySink, judge: (outcome: Outcome) => Outcome) {
    this.#sink = sink;
    this.#judge = judge;
  }

  settle(token: number, outcome: Outcome): void {
    this.#sink.settle(token, this.#judge(outcome));
  }

  sinceMs(token: number): number {
    return this.#sink.sinceMs?.(token) ?? Number.POSITIVE_INFINITY;
  }

  awaitsOutcome(token: number): boolean {
    return this.#sink.awaitsOutcome?.(token) === true;
  }

  originMs(token: number): number {
    return this.#sink.originMs?.(token) ?? performance.now();
  }

  beginWait(token: number, leave: () => void, isTaking?: () => boolean): void {
    this.#sink.beginWait?.(token, leave, isTaking);
  }

  takeReceipt(token: number, receipt: PopReceipt): boolean {
    return this.#sink.takeReceipt?.(token, receipt) === true;
  }

  holdLater(token: number): void {
    this.#sink.holdLater?.(token);
  }

  blockedMs(token: number): number {
    return this.#sink.blockedMs?.(token) ?? 0;
  }

  noteResolved(token: number, args: readonly string[]): void {
    this.#sink.noteResolved?.(token, args);
  }

  /** A long read is checked before the server receives any part of it. */
  takeSteps(token: number, read: PausedRead): boolean {
    return this.#judge(null) === null && this.#sink.takeSteps?.(token, read) === true;
  }

  lacksRoom(token: number): boolean {
    return this.#sink.lacksRoom?.(token) === true;
  }

  connection(token: number): object {
    return connectionOf(this.#sink, token);
  }

  requester(token: number): Requester | undefined {
    return this.#sink.requester?.(token);
  }

  traceparent(token: number): string | undefined {
    return this.#sink.traceparent?.(token);
  }
}

/**
 * Calls back when the replica has applied everything that was acknowledged before this call. If it goes
 * through the log, it also waits for earlier writes. Unlike other requests, it works in a standby cluster.
 */
export function catchUp(
  replica: RequestTarget,
  way: 'read' | 'write',
  done: (failure: Failure | undefined) => void,
): void {
  replica[way](
    INTERNAL.nop,
    [],
    { settle: (_, outcome) => done(outcome instanceof Failure ? outcome : undefined) },
    0,
  );
}
