/**
 * Attaches the session of a resumable connection when a request needs it, and leaves or ends it when the
 * stream is over.
 */
import { authenticate } from '../../../auth/passwords.ts';
import { catchUp } from '../../replica-as-user.ts';
import { SESSION_GONE } from '../../../kv/commands/internal/gateways.ts';
import { usersOf } from '../../../kv/acl/users.ts';
import type { ErrorReply } from '../../../../lib/redis/reply.ts';
import { Failure, failureReply } from '../../../replica/replica-api.ts';
import {
  type AttachedSession,
  type Attachment,
  SessionLoss,
  type SessionsApi,
  type StoredSession,
} from '../../../replica/resumable/sessions-api.ts';
import { isSpaceFailure } from '../../../replica/space-failures.ts';
import type { ClientHandle } from '../../resp/client/client.ts';
import type { Caller } from '../../resp/client/caller.ts';
import { logIn } from '../../resp/commands/handshake-commands.ts';
import { type GatewayStream, mayResume } from '../link/gateway-stream.ts';
import type { SavedState } from './connection-state.ts';

/** `CLIENT KILL` also works without a quorum, and a peer that passes it on waits only for a second. */
const KILL_WAIT_MS = 800;

/** How long a connection goes without a session after the log had no space for one. */
const REOPEN_DELAY_MS = 1000;

/** What a connection through a gateway needs beyond a direct one. */
export interface StreamSetup {
  readonly stream: GatewayStream;
  readonly sessions: Pick<SessionsApi, 'attach' | 'find'>;
  /** Gives a resumed connection its earlier id, unless another client has it. */
  renumber(connection: ClientHandle, id: number): void;
}

export class SessionHolder {
  /** Both are undefined while no session is attached. */
  session: AttachedSession | undefined;
  user: string | undefined;
  /** Set while the log has no space for a session. It is the reply to every request that needs one. */
  refusal: ErrorReply | undefined;
  readonly #setup: StreamSetup;
  readonly #stream: GatewayStream;
  readonly #caller: Caller;
  readonly #onLongReply: (position: number) => void;
  /** The session that the connection had at an earlier replica, until a request needs it here. */
  #unattached: StoredSession | undefined;
  #isAttaching = false;
  #isKilled = false;
  /** Set once the stream is over, and called when its session has been left or ended. */
  #released: (() => void) | undefined;

  constructor(setup: StreamSetup, caller: Caller, onLongReply: (position: number) => void) {
    this.#onLongReply = onLongReply;
    this.#setup = setup;
    this.#stream = setup.stream;
    this.#caller = caller;
  }

  get isOver(): boolean {
    return this.#stream.ending !== undefined;
  }

  /** The user of the connection's session, whether or not it is attached. */
  get owner(): string | undefined {
    return this.user ?? this.#unattached?.user;
  }

  sessionIdOf(user: string | null): number | null {
    return user === this.owner ? ((this.session ?? this.#unattached)?.id ?? null) : null;
  }

  /**
   * Authenticates a connection that has moved here. Its session is attached at once only if it may have run
   * unanswered requests. `done` is called only on success, once this replica has caught up with the cluster.
   */
  resume({ user, password, sessionId }: SavedState, done: () => void): void {
    if (user === null) return this.catchUp(done);
    const { replica, passwords } = this.#caller.server;
    const given = password ?? undefined;
    // The users may change while this replica catches up.
    const finish = (): void => {
      if (this.#logIn(user, given)) done();
    };
    const attach = (): void => {
      if (!this.#logIn(user, given)) return;
      const { answered, isSettled = false } = this.#stream.opening;
      if (sessionId === null || isSettled) return this.catchUp(() => this.#recall(sessionId, user, finish));
      this.#attach(sessionId, user, answered, () => {
        this.#setup.renumber(this.#caller.connection, (this.session as AttachedSession).clientId);
        finish();
      });
    };
    if (authenticate(usersOf(replica), passwords, user, given) === undefined) this.catchUp(attach);
    else attach();
  }

  /**
   * Attaches the session of this user, or opens one. It does nothing during another attachment. `done` is
   * called when there is a session or a `refusal`.
   */
  acquire(user: string, answered: number, done: () => void): void {
    if (this.#isAttaching || this.isOver || this.refusal !== undefined) return;
    if (this.#unattached?.user !== user) this.#unattached = undefined;
    this.#attach(this.#unattached?.id ?? null, user, answered, done);
  }

  /** Checks the session as an attachment would, but without a write to the log. */
  #recall(sessionId: number | null, user: string, done: () => void): void {
    const { gateway, connection } = this.#stream.opening;
    const stored = this.#setup.sessions.find(gateway, connection);
    const isOwn = stored?.id === sessionId && stored.user === user;
    if (stored?.isKilled === true || (sessionId !== null && !isOwn)) return this.end(SESSION_GONE.message);
    if (stored !== undefined) this.#setup.renumber(this.#caller.connection, stored.clientId);
    if (isOwn) this.#unattached = stored;
    done();
  }

  #attach(sessionId: number | null, user: string, answered: number, done: () => void): void {
    const isSettled = sessionId === null || this.#unattached !== undefined;
    this.#isAttaching = true;
    this.session?.detach();
    this.session = this.user = undefined;
    const { gateway, connection, attempt, timeoutMs } = this.#stream.opening;
    const { client } = this.#caller;
    const attachment: Attachment = {
      gateway,
      connection,
      attempt,
      timeoutMs,
      user,
      clientId: client.id,
      answered,
      ...(sessionId === null ? { mode: 'open' } : { mode: 'resume', sessionId }),
    };
    this.#setup.sessions.attach(attachment, (outcome) => {
      this.#isAttaching = false;
      if (isSettled && outcome instanceof Failure && isSpaceFailure(outcome)) this.#refuse(outcome);
      else if (outcome instanceof Failure || outcome instanceof SessionLoss) this.#lose(outcome);
      else {
        this.session = outcome;
        this.user = user;
        this.#unattached = undefined;
        outcome.onLongReply = this.#onLongReply;
        outcome.onLost = (loss) => this.#lose(loss);
      }
      if (this.#released !== undefined) this.#letGo(this.#released);
      else if (!this.isOver) done();
    });
  }

  /** Calls `done` once this replica has caught up with the cluster, unless the stream ends first. */
  catchUp(done: () => void): void {
    catchUp(this.#caller.server.replica, 'read', (failure) => {
      if (failure !== undefined) this.detach(failure.reason);
      else if (!this.isOver) done();
    });
  }

  /** Lets the gateway resume the connection elsewhere or later. */
  detach(reason: string): void {
    if (this.isOver) return;
    this.#stream.detach(reason);
    this.#caller.connection.kill();
  }

  /** Closes the application's connection. */
  end(reason: string): void {
    if (this.isOver) return;
    const { server, client, connection } = this.#caller;
    const text = `closed the connection of Redis client ${client.remoteAddress} at its gateway: ${reason}`;
    server.observer?.({ kind: 'notice', name: 'closing-client', text });
    this.#stream.end(reason);
    connection.kill();
  }

  /** Called when the stream is over. Ends the session, unless the connection may resume. */
  release(done: () => void = () => undefined): void {
    if (this.#released !== undefined) return done();
    this.#released = done;
    if (!this.#isAttaching) this.#letGo(done);
  }

  /** Ends the session of a killed connection. `done` is called after `KILL_WAIT_MS` at the latest. */
  endForKill(done: () => void): void {
    let isDone = false;
    const finish = (): void => {
      if (isDone) return;
      isDone = true;
      cancel();
      done();
    };
    const cancel = this.#caller.server.loop.after(KILL_WAIT_MS, finish);
    this.#isKilled = true;
    // Only a session can record that the connection must not resume.
    const { authenticated, login } = this.#caller.client;
    if (authenticated && this.session === undefined && !this.#isAttaching && this.#released === undefined)
      this.#attach(
        this.#unattached?.id ?? null,
        this.owner ?? login.user,
        this.#stream.opening.answered,
        ignore,
      );
    this.release(finish);
  }

  #logIn(user: string, password: string | undefined): boolean {
    if (logIn(this.#caller, user, password)) return true;
    this.end('the credentials of the connection are no longer valid');
    return false;
  }

  #letGo(done: () => void): void {
    if (this.#isKilled && this.session !== undefined) return this.session.end(done);
    // If the end fails, the gateway's next renewal or its expiry removes the session.
    if (mayResume(this.#stream.ending)) this.session?.detach();
    else this.session?.end();
    done();
  }

  /** Moving would not help, and reads need no session. */
  #refuse(failure: Failure): void {
    this.refusal = failureReply(failure);
    this.#caller.server.loop.after(REOPEN_DELAY_MS, () => (this.refusal = undefined));
  }

  #lose({ kind, reason }: Failure | SessionLoss): void {
    if (kind === 'ended') this.end(reason);
    else this.detach(reason);
  }
}

function ignore(): void {}
