/**
 * What one connection may do. Requests are judged by the users that this replica has applied. Before it refuses one, or answers one
 * about users, it catches up with the cluster; what it lets pass is judged again where it takes effect (`ReplicaAsUser`).
 */
import { authenticate, type ClientLogin } from '../../auth/passwords.ts';
import { catchUp, ReplicaAsUser, type RequestTarget } from '../../auth/replica-as-user.ts';
import { fullName } from '../../kv/acl/catalog.ts';
import { type Denial, type DenialContext, denialError } from '../../kv/acl/denial.ts';
import type { Request } from '../../kv/acl/selector.ts';
import { ANONYMOUS, DEFAULT_USER, type User, usersOf } from '../../kv/acl/users.ts';
import { type ErrorReply, OK } from '../../redis/reply.ts';
import type { Failure } from '../../replica/replica-api.ts';
import type { DispatcherOwner } from './client.ts';
import type { ClientReply } from '../wire/client-reply.ts';
import type { CommandEntry } from '../dispatch/command-entry.ts';
import { logDenial } from '../commands/acl-log.ts';
import { credentialsIn } from '../commands/handshake-commands.ts';
import type { RequestParser } from '../wire/parser.ts';
import type { ReplyQueue } from '../connection/reply-queue.ts';
import type { ServerContext } from '../server-context.ts';
import type { Transaction } from '../dispatch/transaction.ts';

const SHOWS_USERS: ReadonlySet<string> = new Set(['acl|list', 'acl|users', 'acl|getuser', 'acl|dryrun']);

export class ClientAccess {
  /** False for `default` while it may do everything: then only `guarded` commands need `judge`. */
  needsChecks = false;
  /** Where the requests of this client go. */
  replica: RequestTarget;
  /** The present request waits for that. */
  isCatchingUp = false;
  readonly #connection: DispatcherOwner;
  readonly #server: ServerContext;
  readonly #parser: RequestParser;
  readonly #replies: ReplyQueue;
  readonly #transaction: Transaction;
  /** One round serves all requests that had arrived when it began. */
  #caughtUp: { readonly arrivedMs: number; readonly failure: Failure | undefined } | undefined;
  #changesOwnUser = false;
  #wasReady = false;

  constructor(
    connection: DispatcherOwner,
    server: ServerContext,
    parser: RequestParser,
    replies: ReplyQueue,
    transaction: Transaction,
  ) {
    this.#connection = connection;
    this.#server = server;
    this.#parser = parser;
    this.#replies = replies;
    this.#transaction = transaction;
    this.replica = server.replica;
    this.logOut();
  }

  logIn(login: ClientLogin): void {
    this.#server.unauthenticated.admit(this.#connection, this.#parser);
    this.#become(login);
  }

  /** The client is as a new one. */
  logOut(): void {
    const { replica, passwords, unauthenticated } = this.#server;
    if (authenticate(usersOf(replica), passwords, DEFAULT_USER, undefined) !== undefined)
      return this.logIn(ANONYMOUS);
    this.#become(ANONYMOUS);
    unauthenticated.requirePassword(this.#connection, this.#parser);
  }

  #become(login: ClientLogin): void {
    const { replica } = this.#server;
    this.#connection.client.login = login;
    this.needsChecks = usersOf(replica).needsChecks(login);
    this.replica = this.needsChecks
      ? new ReplicaAsUser(replica, login, (denial) => this.#refuse(denial, 'lua'))
      : replica;
  }

  /** Undefined if the request may go on; `later` if it must be judged again when `isCatchingUp` is over. */
  judge(
    entry: CommandEntry,
    args: readonly string[],
    arrivedMs: number,
  ): ErrorReply | Failure | 'later' | undefined {
    const denial = this.#denialOf(entry, args);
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
    let requests: Request[] = [{ name, args }];
    if (name === 'pxkv.once') requests.push({ name: (args[2] as string).toLowerCase(), args: args.slice(3) });
    // Permissions may have changed since the commands were queued.
    if (requests.at(-1)?.name === 'exec') requests = requests.concat(this.#transaction.requests);
    return usersOf(this.#server.replica).denialOf(this.#connection.client.login, requests);
  }

  /** Whether the request needs the newest users. What is only `wanted` is answered without them when there is no quorum. */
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
    // Messages pass by the log, so that nothing else would stop a replica that does not know the users yet.
    this.#wasReady ||= replica.status().ready;
    return !this.#wasReady && 'required';
  }

  #catchUp(arrivedMs: number): 'later' {
    this.isCatchingUp = true;
    catchUp(this.#server.replica, this.#replies.writes > 0 ? 'write' : 'read', (failure) => {
      this.isCatchingUp = false;
      this.#caughtUp = { arrivedMs, failure };
      this.#connection.replied();
    });
    return 'later';
  }

  #refuse(denial: Denial, context: DenialContext): ErrorReply {
    const { client } = this.#connection;
    logDenial({ client, server: this.#server }, client.login.user, denial, context);
    return denialError(client.login.user, denial);
  }

  /**
   * The client changes a user, and has no other request under way. The result takes the outcome. Only that tells whether a change was this
   * client's own, by which it is not locked out, or another's that came first.
   */
  beginChange(name: string): (outcome: ClientReply) => ClientReply {
    const { login } = this.#connection.client;
    this.#changesOwnUser = name === login.user;
    return (outcome) => {
      const user = usersOf(this.#server.replica).get(name);
      if (this.#changesOwnUser && outcome === OK && user?.accepts(login.proof) === false)
        this.#become({ ...login, proof: user.proofOfAuthor });
      this.#changesOwnUser = false;
      this.review();
      return outcome;
    };
  }

  /** The users have changed, in the middle of a command. True if the connection is closed for that. */
  review(): boolean {
    const { authenticated, login } = this.#connection.client;
    if (!authenticated) return false;
    const user = usersOf(this.#server.replica).of(login);
    const hadChecks = this.needsChecks;
    this.#become(login);
    // Nobody would judge the reads that were sent while there was nothing to check.
    const hasUnjudged =
      !hadChecks && this.needsChecks && !this.#changesOwnUser && this.#replies.unsettled > 0;
    if (hasUnjudged || !this.#mayKeepListening(user)) this.#connection.kill();
    else if (user === undefined && !this.#changesOwnUser) {
      this.#connection.endAfterReplies();
      this.#connection.replied();
    } else return false;
    return true;
  }

  #mayKeepListening(user: User | undefined): boolean {
    const { subscriber, endMonitor } = this.#connection.client;
    const mayMonitor = user !== undefined && user.denialOf({ name: 'monitor', args: [] }) === undefined;
    if (endMonitor !== undefined && !mayMonitor) return false;
    if (user === undefined) return subscriber === undefined && !this.#connection.usage().isWaiting;
    if (user.mayDoAll) return true;
    return (['channel', 'pattern', 'shard'] as const).every((kind) =>
      [...(subscriber?.names(kind) ?? [])].every((name) => user.mayHear(name, kind === 'pattern')),
    );
  }
}
