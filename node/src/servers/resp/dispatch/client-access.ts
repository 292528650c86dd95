/**
 * Access control for one connection. Requests are checked against the users that this replica has applied.
 * Before the replica denies a request, or answers a request about users, it catches up with the cluster. A
 * request that passes is checked again where it takes effect (see `ReplicaAsUser`).
 */
import { authenticate, type ClientLogin } from '../../../auth/passwords.ts';
import { catchUp, type CheckedTarget, ReplicaAsUser, type RequestTarget } from '../../replica-as-user.ts';
import { fullName } from '../../../kv/acl/catalog.ts';
import { type Denial, type DenialContext, denialError, errorInsteadOf } from '../../../kv/acl/denial.ts';
import type { Request } from '../../../kv/acl/selector.ts';
import { ANONYMOUS, DEFAULT_USER, type User, usersOf } from '../../../kv/acl/users.ts';
import { type ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import type { Failure } from '../../../replica/replica-api.ts';
import type { ConnectionParts } from './connection-parts.ts';
import type { DispatcherOwner } from '../client/client.ts';
import { requestOf } from '../client/database-access.ts';
import type { ClientReply } from '../wire/client-reply.ts';
import type { CommandEntry } from '../commands/command-entry.ts';
import { logDenial } from '../commands/acl-log.ts';
import { refuseUnknownSubcommand } from '../commands/command-refusal.ts';
import { credentialsIn } from '../commands/handshake-commands.ts';
import type { RequestParser } from '../wire/parser.ts';
import type { ReplyQueue } from '../output/reply-queue.ts';
import type { ServerContext } from '../server-context.ts';
import type { Transaction } from '../commands/transaction/transaction.ts';

const SHOWS_USERS: ReadonlySet<string> = new Set(['acl|list', 'acl|users', 'acl|getuser', 'acl|dryrun']);

export class ClientAccess {
  /** False for `default` while that user may do everything. Only `guarded` commands need `check` then. */
  needsChecks = false;
  /** True until the connection runs its first command, or resumes an earlier login. */
  isUnused: boolean;
  /** Where the requests of this client go. */
  replica: RequestTarget;
  /** Where they go after the check of their permissions. */
  #target: CheckedTarget;
  readonly #wait: ConnectionParts['wait'];
  readonly #connection: DispatcherOwner;
  readonly #server: ServerContext;
  readonly #parser: RequestParser;
  readonly #replies: ReplyQueue;
  readonly #transaction: Transaction;
  /** The last catch-up. It covers all requests that had arrived when it began. */
  #caughtUp: { readonly arrivedMs: number; readonly failure: Failure | undefined } | undefined;
  #changesOwnUser = false;
  #wasReady = false;

  constructor({ connection, server, parser, replies, transaction, wait }: ConnectionParts) {
    this.#wait = wait;
    this.#connection = connection;
    this.#server = server;
    this.#parser = parser;
    this.#replies = replies;
    this.#transaction = transaction;
    this.replica = this.#target = server.replica;
    this.logOut();
    this.isUnused = true;
  }

  /** Replaces the way in which this client's requests enter the log. */
  writeThrough(write: RequestTarget['write']): void {
    const { replica } = this.#server;
    this.#target = {
      write,
      read: replica.read.bind(replica),
      readStale: replica.readStale.bind(replica),
      get definitions() {
        return replica.definitions;
      },
    };
    this.#setLogin(this.#connection.client.login);
  }

  logIn(login: ClientLogin): void {
    this.isUnused = false;
    this.#server.unauthenticated.admit(this.#connection, this.#parser);
    this.#setLogin(login);
  }

  /** Returns the client to the authentication state of a new connection. */
  logOut(): void {
    const { replica, passwords, unauthenticated } = this.#server;
    if (authenticate(usersOf(replica), passwords, DEFAULT_USER, undefined) !== undefined)
      return this.logIn(ANONYMOUS);
    this.#setLogin(ANONYMOUS);
    unauthenticated.requirePassword(this.#connection, this.#parser);
  }

  #setLogin(login: ClientLogin): void {
    const replica = this.#target;
    this.#connection.client.login = login;
    this.needsChecks = usersOf(replica).needsChecks(login);
    this.replica = this.needsChecks
      ? new ReplicaAsUser(replica, login, (denial) => this.#refuse(denial, 'lua'))
      : replica;
  }

  /**
   * Returns undefined if the request may proceed, and `later` if it must be checked again once the replica
   * has caught up.
   */
  check(
    entry: CommandEntry,
    args: readonly string[],
    arrivedMs: number,
  ): ErrorReply | Failure | 'later' | undefined {
    const denial = this.#denialOf(entry, args);
    const unknown = denial && (refuseUnknownSubcommand(entry, args) ?? errorInsteadOf(denial));
    if (unknown !== undefined) return unknown;
    const need = denial === undefined ? entry.guarded && this.#needOfUsers(entry, args) : 'wanted';
    // An earlier transaction of this client may change users, too.
    const isCurrent =
      this.#caughtUp?.arrivedMs === arrivedMs &&
      (this.#replies.writes === 0 || this.#caughtUp.failure !== undefined);
    if (need !== false && !isCurrent) return this.#catchUp(arrivedMs);
    if (denial !== undefined) return this.#refuse(denial, this.#transaction.open ? 'multi' : 'toplevel');
    if (need === 'required') return this.#caughtUp?.failure;
    return undefined;
  }

  #denialOf({ name, open }: CommandEntry, args: readonly string[]): Denial | undefined {
    if (open || !this.needsChecks) return undefined;
    const { client } = this.#connection;
    const database = this.#transaction.selected ?? client.database;
    const requests: Request[] = [requestOf(name, args, database)];
    if (name === 'pxkv.once')
      requests.push({ name: (args[2] as string).toLowerCase(), args: args.slice(3), database });
    // Permissions may have changed since the commands were queued.
    const isExec = requests.at(-1)?.name === 'exec';
    const all = isExec ? this.#transaction.requestsAfter(requests, client.database) : requests;
    return usersOf(this.#server.replica).denialOf(client.login, all);
  }

  /**
   * Whether the request needs up-to-date users. If they are only `wanted`, the request is still answered when
   * there is no quorum.
   */
  #needOfUsers({ name, open }: CommandEntry, args: readonly string[]): 'required' | 'wanted' | false {
    const { replica, passwords } = this.#server;
    if (open) {
      const credentials = credentialsIn(name, args);
      if (credentials === undefined) return false;
      const login = authenticate(usersOf(replica), passwords, ...credentials);
      if (login === undefined) return credentials[0] === DEFAULT_USER ? 'wanted' : 'required';
      return login.secret === undefined || usersOf(replica).needsChecks(login) ? 'wanted' : false;
    }
    if (name === 'acl') return SHOWS_USERS.has(fullName(name, args)) && 'required';
    // Pub/sub messages bypass the log, so only this check stops a replica that does not know the users yet.
    this.#wasReady ||= replica.status().ready;
    return !this.#wasReady && 'required';
  }

  #catchUp(arrivedMs: number): 'later' {
    this.#wait.begin('users');
    catchUp(this.#server.replica, this.#replies.writes > 0 ? 'write' : 'read', (failure) => {
      // A gateway can wait for a quorum, so its clients are not judged by outdated users.
      if (failure !== undefined && this.#connection.client.isResumable)
        return this.#connection.interrupt(failure.reason);
      this.#caughtUp = { arrivedMs, failure };
      this.#wait.resume('users');
    });
    return 'later';
  }

  #refuse(denial: Denial, context: DenialContext): ErrorReply {
    const { client } = this.#connection;
    logDenial({ client, server: this.#server }, client.login.user, denial, context);
    return denialError(client.login.user, denial);
  }

  /**
   * Called when the client changes a user while it has no other request in flight. The returned function
   * takes the outcome of the change. Only the outcome shows whether a change was the client's own, which must
   * not lock it out, or another client's that was applied first.
   */
  beginChange([, name = '', ...rules]: readonly string[]): (outcome: ClientReply) => ClientReply {
    const { client } = this.#connection;
    const { login } = client;
    this.#changesOwnUser = name === login.user;
    return (outcome) => {
      const user = usersOf(this.#server.replica).get(name);
      if (this.#changesOwnUser && outcome === OK && user?.accepts(login.proof) === false) {
        this.#setLogin({ ...login, proof: user.proofOfAuthor });
        if (client.isResumable)
          client.password = rules.findLast((rule) => rule.startsWith('>'))?.slice(1) ?? client.password;
      }
      this.#changesOwnUser = false;
      this.review();
      return outcome;
    };
  }

  /**
   * Checks the connection again after the users have changed, which happens in the middle of a command.
   * Returns true if the connection is closed as a result.
   */
  review(): boolean {
    const { authenticated, login, subscriber } = this.#connection.client;
    // A resumption checks the credentials itself, when the replica has caught up.
    if (!authenticated || this.#wait.reason === 'resumption') return false;
    const user = usersOf(this.#server.replica).of(login);
    // This replica may have accepted the connection before it learned of the password, so AUTH may follow.
    if (user === undefined && this.isUnused && subscriber === undefined) {
      this.logOut();
      return false;
    }
    const hadChecks = this.needsChecks;
    this.#setLogin(login);
    // Reads that were sent while the user needed no checks would otherwise never be checked.
    const hasUncheckedReads =
      !hadChecks && this.needsChecks && !this.#changesOwnUser && this.#replies.unsettled > 0;
    if (!this.#mayKeepListening(user)) this.#connection.kill();
    else if (hasUncheckedReads) this.#connection.interrupt('the permissions of the user have changed');
    else if (user === undefined && !this.#changesOwnUser) {
      this.#connection.endAfterReplies();
      this.#connection.replied();
    } else return false;
    return true;
  }

  #mayKeepListening(user: User | undefined): boolean {
    const { subscriber, endMonitor } = this.#connection.client;
    const mayMonitor = user !== undefined && user.denialOf(requestOf('monitor', [], 0)) === undefined;
    if (endMonitor !== undefined && !mayMonitor) return false;
    if (user === undefined) return subscriber === undefined && !this.#connection.usage().isWaiting;
    if (user.mayDoAll) return true;
    return (['channel', 'pattern', 'shard'] as const).every((kind) =>
      [...(subscriber?.names(kind) ?? [])].every((name) => user.mayHear(name, kind === 'pattern')),
    );
  }
}
