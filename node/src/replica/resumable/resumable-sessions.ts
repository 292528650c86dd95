/** The sessions that are attached to this process. `kv/state/gateways.ts` has their replicated state. */
import type { CloseNote } from '../../../lib/gateway-protocol/frames.ts';
import { SESSION_MOVED } from '../../kv/commands/internal/gateways.ts';
import { NO_HANDLE } from '../../kv/state/gateways.ts';
import type { Store } from '../../kv/store.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { Failure, type Outcome, type ReplicaApi } from '../replica-api.ts';
import { Confirmations, CONFIRMED_SESSIONS_MAX } from './confirmations.ts';
import { LocalSession, lossOf, type SessionHost } from './local-session.ts';
import type {
  AttachedSession,
  Attachment,
  ConnectionRange,
  SessionLoss,
  SessionsApi,
  StoredSession,
} from './sessions-api.ts';

export interface ResumableSessionsOptions {
  /** Takes the requests of clients. */
  readonly requests: Pick<ReplicaApi, 'write' | 'read'>;
  /** Takes the replica's own commands, which are not charged to any client. */
  readonly bookkeeping: Pick<ReplicaApi, 'write'>;
  readonly nowMs: () => number;
  /** Has `work` called soon. */
  readonly wake: () => void;
}

export class ResumableSessions implements SessionsApi, SessionHost {
  store: Store;
  /** A process that traces requests replaces it with its wrapper. */
  requests: SessionHost['requests'];
  readonly #options: ResumableSessionsOptions;
  readonly #confirmations = new Confirmations(this);
  readonly #byHandle = new Map<number, LocalSession>();
  readonly #scheduled = new Set<LocalSession>();
  /** The sessions whose handles have become invalid. They are told after the log has been applied. */
  readonly #fenced = new Set<LocalSession>();
  /** Links are not subject to flow control, so a gateway has at most one command of each kind in flight. */
  readonly #inFlight = new Set<string>();

  constructor(store: Store, options: ResumableSessionsOptions) {
    this.#options = options;
    this.requests = options.requests;
    this.store = store;
    this.useStore(store);
  }

  // --- Called by the server ---------------------------------------------------------------------

  attach(attachment: Attachment, done: (outcome: AttachedSession | SessionLoss | Failure) => void): void {
    const { gateway, connection, attempt, user, clientId, timeoutMs, sessionId = 0, answered } = attachment;
    const [code, ...rest] =
      attachment.mode === 'open'
        ? ([INTERNAL.openConnection, clientId, timeoutMs] as const)
        : ([INTERNAL.resumeConnection, sessionId, answered] as const);
    this.log(code, [gateway, connection, attempt, user, ...rest], (outcome) => {
      if (outcome instanceof Failure) return done(outcome);
      if (outcome instanceof ErrorReply) return done(lossOf(outcome));
      const stored = this.store.state.gateways.byHandle(outcome as number);
      if (stored === undefined) return done(lossOf(SESSION_MOVED));
      const session = new LocalSession(this, stored, answered);
      this.#byHandle.set(session.handle, session);
      done(session);
    });
  }

  find(gateway: string, connection: number): StoredSession | undefined {
    const session = this.store.state.gateways.sessionOf(gateway, connection);
    if (session === undefined) return undefined;
    const { id, user, clientId, handle } = session;
    return { id, user, clientId, isKilled: handle === NO_HANDLE };
  }

  confirm(gateway: string, answers: Parameters<SessionsApi['confirm']>[1]): void {
    const confirmations = answers.flatMap(([connection, answered]) => {
      const session = this.store.state.gateways.sessionOf(gateway, connection);
      return session?.oldest !== undefined && session.oldest.position <= answered
        ? [[session.handle, answered]]
        : [];
    });
    if (confirmations.length > 0)
      this.#logFor(gateway, INTERNAL.confirmReplies, confirmations.slice(0, CONFIRMED_SESSIONS_MAX).flat());
  }

  renew(gateway: string, highestConnection: number, liveRanges: readonly ConnectionRange[]): void {
    this.#logFor(gateway, INTERNAL.renewGateway, [gateway, highestConnection, ...liveRanges.flat()]);
  }

  /** Most sessions have already ended with their streams, so a replica that has caught up needs no log entry. */
  closeConnections(gateway: string, notes: readonly CloseNote[], done: () => void): void {
    const key = `${INTERNAL.closeConnections} ${gateway}`;
    if (this.#inFlight.has(key)) return;
    this.#inFlight.add(key);
    const finish = (outcome: Outcome): void => {
      this.#inFlight.delete(key);
      if (!(outcome instanceof Failure)) done();
    };
    const settle = (_token: number, outcome: Outcome): void => {
      if (outcome instanceof Failure || !this.#logNotes(gateway, notes, finish)) finish(outcome);
    };
    this.#options.requests.read(INTERNAL.nop, [], { settle }, 0);
  }

  /** Returns false if none of the connections has a session here. */
  #logNotes(gateway: string, notes: readonly CloseNote[], done?: (outcome: Outcome) => void): boolean {
    const { gateways } = this.store.state;
    const args = notes
      .filter(({ connection }) => gateways.sessionOf(gateway, connection) !== undefined)
      .flatMap(({ connection, written, isUncertain }) => [connection, written, Number(isUncertain)]);
    if (args.length > 0) this.log(INTERNAL.closeConnections, [gateway, ...args], done);
    return args.length > 0;
  }

  endGateway(gateway: string, notes: readonly CloseNote[] = []): void {
    if (notes.length > 0) this.#logNotes(gateway, notes);
    // All replies of a connection without a note were written, which only a renewal can say.
    else if (this.store.state.deliveries.size > 0)
      this.log(INTERNAL.renewGateway, [gateway, Number.MAX_SAFE_INTEGER]);
    this.#logFor(gateway, INTERNAL.dropGateway, [gateway, 0]);
  }

  /** If the command is lost, the next renewal or the expiry of the gateway makes up for it. */
  #logFor(gateway: string, code: number, args: readonly (string | number)[]): void {
    const key = `${code} ${gateway}`;
    if (this.store.state.gateways.get(gateway) === undefined || this.#inFlight.has(key)) return;
    this.#inFlight.add(key);
    this.log(code, args, () => this.#inFlight.delete(key));
  }

  // --- Called by the loop -----------------------------------------------------------------------

  /** Called in every turn, after applying. It is cheap when idle. */
  work(): void {
    if (this.#fenced.size > 0) for (const session of this.#fenced) session.noteFenced();
    if (this.#scheduled.size > 0)
      for (const session of this.#scheduled) if (session.advance()) this.#scheduled.delete(session);
    this.#confirmations.work(this.#scheduled.size > 0);
  }

  /** Switches to the store of a snapshot. */
  useStore(store: Store): void {
    this.store = store;
    store.state.gateways.onFenced = (handle) => {
      const session = this.#byHandle.get(handle);
      if (session === undefined) return;
      this.#fenced.add(session);
      this.#options.wake();
    };
    for (const session of this.#byHandle.values())
      if (session.stored === undefined) this.#fenced.add(session);
  }

  /** Fails the requests that wait here, because the replica has stopped. */
  close(reason: string): void {
    for (const session of this.#byHandle.values()) session.fail(new Failure('unknown', reason));
  }

  // --- Called by the sessions -------------------------------------------------------------------

  nowMs(): number {
    return this.#options.nowMs();
  }

  log(code: number, args: readonly (string | number)[], done?: (outcome: Outcome) => void): void {
    this.#options.bookkeeping.write(
      code,
      args.map(String),
      { settle: (_token, outcome) => done?.(outcome) },
      0,
    );
  }

  schedule(session: LocalSession): void {
    this.#scheduled.add(session);
    this.#options.wake();
  }

  noteConfirmation(session: LocalSession): void {
    this.#confirmations.add(session);
    if (this.#scheduled.size > 0 || this.#confirmations.isUrgent) this.#options.wake();
  }

  forget(session: LocalSession): void {
    this.#byHandle.delete(session.handle);
    this.#fenced.delete(session);
  }
}
