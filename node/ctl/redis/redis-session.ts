/** Executes transactions exactly once, at any replica that answers. */
import { ROLLBACK_ON_ERROR } from '../../src/kv/commands/internal/exec.ts';
import { ErrorReply, type Reply } from '../../src/redis/reply.ts';
import { OLDER_RELEASE } from '../../src/paxos/cluster-version.ts';
import { REQUEST_BYTES_MAX } from '../../src/replica/request-limits.ts';
import type { ClientEndpoint } from '../client/client-endpoint.ts';
import type { Connections } from '../client/connections.ts';
import { EXIT } from '../../src/cli/exit-code.ts';
import { CommandFailure } from '../../src/cli/failure.ts';
import { bytesOf } from '../import/key-commands.ts';
import { type RedisCommand, RedisConnection, WRONG_PASSWORD } from './redis-connection.ts';
import type { RetryingClient } from '../client/retrying-client.ts';

/** Errors after which the same request may succeed. */
const TRANSIENT = /^(?:CLUSTERDOWN|UNKNOWNOUTCOME|TRYAGAIN|LOADING) /;
const PASSWORD_HINT = 'pass the password by --password-file';

/** Replies to `EXEC` which say that nothing was executed. */
const ABORTED =
  /^(?:EXECABORT |ERR this request was not executed, because it needs |ERR a transaction has at most |ERR the different scripts of a transaction )/;
/** The causes of an abort that do not depend on the size of the transaction. */
const NOT_ABOUT_SIZE = /^(?:EXECABORT .*because of: )?(?:OOM|MISCONF|NOPERM|NOAUTH) /;

/** The transaction changed nothing. A smaller one may succeed. */
export class TransactionAborted extends CommandFailure {
  /** The cluster's error. */
  readonly reason: string;

  constructor(reason: string) {
    super(EXIT.refused, `the cluster refused a transaction: ${reason}`);
    this.reason = reason;
  }
}

export class RedisSession {
  readonly #connections: Connections;
  readonly #client: RetryingClient;
  #current: { readonly endpoint: ClientEndpoint; readonly connection: RedisConnection } | undefined;
  #id: string | undefined;
  #sequence = 0;
  #canRollBack = false;

  constructor(connections: Connections, client: RetryingClient) {
    this.#connections = connections;
    this.#client = client;
  }

  /** Opens the session, unless it is open. */
  async id(): Promise<string> {
    this.#id ??= (await this.repeatable(['PXKV.SESSION', 'OPEN'])) as string;
    return this.#id;
  }

  /** Executes a command that is safe to repeat. Throws `CommandFailure` if its reply is an error. */
  async repeatable(command: RedisCommand): Promise<Reply> {
    return await this.#ask([command]);
  }

  /**
   * Whether the cluster accepts `PXKV.ROLLBACKONERROR`. It is asked until it does, since its version may rise
   * but never falls. The question has a transaction of its own: a refusal of a real one would not prove that
   * an earlier attempt, at another replica, was refused too.
   */
  async canRollBack(): Promise<boolean> {
    this.#canRollBack ||= await this.#client.repeat<boolean>(async (endpoint) => {
      const { connection, address } = await this.#connectTo(endpoint);
      const replies = await connection.send([['MULTI'], [ROLLBACK_ON_ERROR.name], ['EXEC']]);
      if (replies === undefined) return new CommandFailure(EXIT.unreachable, `${address} does not answer`);
      const message = replies.find((reply) => reply instanceof ErrorReply)?.message;
      if (message === undefined) return true;
      if (!TRANSIENT.test(message) || message.includes(OLDER_RELEASE)) return false;
      return new CommandFailure(EXIT.unknown, `${address} answered: ${message}`);
    });
    return this.#canRollBack;
  }

  /**
   * Returns the reply of each command, including errors. Calls must not overlap. Throws `CommandFailure` if
   * the transaction is refused.
   */
  async transaction(commands: readonly RedisCommand[]): Promise<readonly Reply[]> {
    // It could be too long for one string, and the cluster would refuse it anyway.
    const bytes = commands.reduce((sum, words) => sum + bytesOf(words), 0);
    if (bytes > REQUEST_BYTES_MAX)
      throw new TransactionAborted(`it has ${bytes} bytes, and the limit is ${REQUEST_BYTES_MAX}`);
    this.#sequence += 1;
    const execute = ['PXKV.ONCE', await this.id(), String(this.#sequence), 'EXEC'];
    return (await this.#ask([['MULTI'], ...commands, execute])) as readonly Reply[];
  }

  /**
   * Executes a command outside of the session, as any client would, and returns its reply, which may be an
   * error. It is never sent a second time if it may have been executed. Throws `CommandFailure` then.
   */
  async atMostOnce(command: RedisCommand): Promise<Reply> {
    return await this.#client.repeat(async (endpoint) => {
      const { connection, address, isOpen } = await this.#connectTo(endpoint);
      if (!isOpen) return new CommandFailure(EXIT.unreachable, `${address} does not answer`);
      const [reply] = (await connection.send([command])) ?? [];
      const message = reply instanceof ErrorReply ? reply.message : '';
      if (reply === undefined || message.startsWith('UNKNOWNOUTCOME '))
        throw new CommandFailure(
          EXIT.unknown,
          `${address} did not say whether it executed ${command[0]}, which is too large to be repeated safely`,
        );
      return TRANSIENT.test(message)
        ? new CommandFailure(EXIT.unknown, `${address} answered: ${message}`)
        : reply;
    });
  }

  /**
   * Sends some last commands and ends the session, if it is still connected; otherwise the cluster evicts the
   * session in time.
   */
  async close(commands: readonly RedisCommand[]): Promise<void> {
    const connection = this.#current?.connection;
    if (this.#id !== undefined) await connection?.send([...commands, ['PXKV.SESSION', 'END', this.#id]]);
    connection?.close();
  }

  async #connectTo(
    endpoint: ClientEndpoint,
  ): Promise<{ connection: RedisConnection; address: string; isOpen: boolean }> {
    if (this.#current?.endpoint !== endpoint) {
      this.#current?.connection.close();
      this.#current = { endpoint, connection: new RedisConnection(this.#connections, endpoint) };
    }
    const { connection } = this.#current;
    const address = `the Redis port ${endpoint.addresses.host}:${endpoint.addresses.redisPort}`;
    const reason = await connection.open();
    if (reason === WRONG_PASSWORD)
      throw new CommandFailure(EXIT.refused, `${address} refused: ${reason}`, PASSWORD_HINT);
    return { connection, address, isOpen: reason === undefined };
  }

  /** Returns the reply of the last command. */
  async #ask(commands: readonly RedisCommand[]): Promise<Reply> {
    return await this.#client.repeat(async (endpoint) => {
      const { connection, address } = await this.#connectTo(endpoint);
      const replies = await connection.send(commands);
      if (replies === undefined) return new CommandFailure(EXIT.unreachable, `${address} does not answer`);
      const message = replies.find((reply) => reply instanceof ErrorReply)?.message;
      if (message === undefined) return replies.at(-1) as Reply;
      if (TRANSIENT.test(message)) return new CommandFailure(EXIT.unknown, `${address} answered: ${message}`);
      const last = replies.at(-1);
      if (last instanceof ErrorReply && ABORTED.test(last.message) && !NOT_ABOUT_SIZE.test(message))
        throw new TransactionAborted(message);
      const [problem = ''] = message.split(' ');
      if (problem === 'REPLYNOTKEPT')
        throw new CommandFailure(EXIT.unknown, `${address} answered: ${message}`, undefined, { problem });
      const hint = problem === 'NOAUTH' ? PASSWORD_HINT : undefined;
      throw new CommandFailure(EXIT.refused, `${address} refused: ${message}`, hint, { problem });
    });
  }
}
