/** Executes transactions exactly once, through any reachable replica. */
import { ErrorReply, type Reply } from '../../lib/redis/reply.ts';
import { REQUEST_BYTES_MAX } from '../../src/replica/request-limits.ts';
import type { ClientEndpoint } from '../client/client-endpoint.ts';
import type { Connections } from '../client/connections.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { NO_SUCH_DATABASE } from '../../src/kv/error-replies.ts';
import { commandIn, type DatabaseCommand, withSelects } from './database-commands.ts';
import { bytesOf } from './command-batch.ts';
import { type RedisCommand, RedisConnection, WRONG_PASSWORD } from './redis-connection.ts';
import type { RetryingClient } from '../client/retrying-client.ts';
import { hostAndPort } from '../../lib/addresses.ts';

/** Errors after which the same request may succeed. */
export const TRANSIENT = /^(?:CLUSTERDOWN|UNKNOWNOUTCOME|TRYAGAIN|LOADING) /;
export const PASSWORD_HINT = 'pass the password with --password-file';

/** Replies to `EXEC` which say that nothing was executed. */
const ABORTED =
  /^(?:EXECABORT |ERR this request was not executed, because it needs |ERR a transaction has at most |ERR the different scripts of a transaction )/;
/** The causes of an abort that do not depend on the size of the transaction. */
const NOT_ABOUT_SIZE = /^(?:EXECABORT .*because of: )?(?:OOM|MISCONF|NOPERM|NOAUTH|READONLY) /;

/** The transaction changed nothing. A smaller one may succeed. */
export class TransactionAborted extends CommandFailure {
  /** The cluster's error. */
  readonly reason: string;

  constructor(reason: string) {
    super(EXIT.refused, `the cluster refused a transaction: ${reason}`);
    this.reason = reason;
  }
}

export interface ShardAccess {
  /** Throws if the hash slot has left the shard. Otherwise, the shard has merely changed its leader. */
  explainRedirection(): Promise<void>;
}

export class RedisSession {
  readonly #connections: Connections;
  readonly #client: RetryingClient;
  readonly #shard: ShardAccess | undefined;
  #current: { readonly endpoint: ClientEndpoint; readonly connection: RedisConnection } | undefined;
  #id: string | undefined;
  #sequence = 0;

  /** With `shard`, the session uses the cluster port, and so only database 0. */
  constructor(connections: Connections, client: RetryingClient, shard?: ShardAccess) {
    this.#shard = shard;
    this.#connections = connections;
    this.#client = client;
  }

  /** Opens the session, unless it is open. */
  async id(): Promise<string> {
    this.#id ??= (await this.repeatable(['PXKV.SESSION', 'OPEN'])) as string;
    return this.#id;
  }

  /** Executes a command that is safe to repeat. Throws `CommandFailure` if its reply is an error. */
  async repeatable(command: DatabaseCommand): Promise<Reply> {
    return await this.#ask([command], command.database);
  }

  /** Whether a database exists. */
  async hasDatabase(database: number): Promise<boolean> {
    try {
      await this.repeatable(commandIn(database, ['DBSIZE']));
    } catch (error) {
      if (error instanceof CommandFailure && error.message.endsWith(NO_SUCH_DATABASE.message)) return false;
      throw error;
    }
    return true;
  }

  /**
   * Returns the reply of each command, including errors. Calls must not overlap. Throws `CommandFailure` if
   * the transaction is refused.
   */
  async transaction(commands: readonly DatabaseCommand[]): Promise<readonly Reply[]> {
    // It could be too long for one string, and the cluster would refuse it anyway.
    const bytes = commands.reduce((sum, words) => sum + bytesOf(words), 0);
    if (bytes > REQUEST_BYTES_MAX)
      throw new TransactionAborted(`it has ${bytes} bytes, and the limit is ${REQUEST_BYTES_MAX}`);
    this.#sequence += 1;
    const execute = ['PXKV.ONCE', await this.id(), String(this.#sequence), 'EXEC'];
    const { sent, positions } = withSelects(commands);
    const replies = (await this.#ask([['MULTI'], ...sent, execute])) as readonly Reply[];
    if (sent.length === commands.length) return replies;
    const failed = replies.find(
      (reply, index) => reply instanceof ErrorReply && sent[index]?.[0] === 'SELECT',
    );
    if (failed instanceof ErrorReply)
      throw new CommandFailure(
        EXIT.unknown,
        `SELECT failed in a transaction, so keys may have been written to another database: ${failed.message}`,
        'check CONFIG GET databases, which has changed during the import',
      );
    return positions.map((position) => replies[position] as Reply);
  }

  /**
   * Executes a command outside of the session, as any client would, and returns its reply, which may be an
   * error. If the command may already have been executed, this throws `CommandFailure` instead of resending
   * it.
   */
  async atMostOnce(command: DatabaseCommand): Promise<Reply> {
    return await this.#client.repeat(async (endpoint) => {
      const { connection, address, isOpen } = await this.#connectTo(endpoint, command.database);
      if (!isOpen) return new CommandFailure(EXIT.unreachable, `${address} does not respond`);
      const [reply] = (await connection.send([command])) ?? [];
      const message = reply instanceof ErrorReply ? reply.message : '';
      if (reply === undefined || message.startsWith('UNKNOWNOUTCOME '))
        throw new CommandFailure(
          EXIT.unknown,
          `${address} did not report whether it executed ${command[0]}, which is too large to be repeated safely`,
        );
      return (await this.#isTransient(message))
        ? new CommandFailure(EXIT.unknown, `${address} replied: ${message}`)
        : reply;
    });
  }

  /**
   * Sends final commands and ends the session if it is still connected. Otherwise the cluster eventually
   * evicts the session.
   */
  async close(commands: readonly DatabaseCommand[]): Promise<void> {
    const connection = this.#current?.connection;
    if (this.#id !== undefined) {
      const reset = (connection?.database ?? 0) === 0 ? [] : [['SELECT', '0']];
      await connection?.send([...reset, ...withSelects(commands).sent, ['PXKV.SESSION', 'END', this.#id]]);
    }
    connection?.close();
  }

  async #isTransient(message: string): Promise<boolean> {
    if (this.#shard === undefined || !message.startsWith('MOVED ')) return TRANSIENT.test(message);
    await this.#shard.explainRedirection();
    return true;
  }

  async #connectTo(
    endpoint: ClientEndpoint,
    database = 0,
  ): Promise<{ connection: RedisConnection; address: string; isOpen: boolean }> {
    const { host, redisPort, clusterPort } = endpoint.addresses;
    const port = this.#shard === undefined ? redisPort : clusterPort;
    if (this.#current?.endpoint !== endpoint) {
      this.#current?.connection.close();
      this.#current = { endpoint, connection: new RedisConnection(this.#connections, endpoint, port) };
    }
    const { connection } = this.#current;
    const address = `the ${this.#shard === undefined ? 'Redis' : 'cluster'} port ${hostAndPort(host, port)}`;
    const reason = await connection.open();
    if (reason === WRONG_PASSWORD)
      throw new CommandFailure(EXIT.refused, `${address} refused: ${reason}`, PASSWORD_HINT);
    if (reason === undefined && connection.database !== database) {
      // `SELECT` is not pipelined with the request. If it failed, the request would run in the wrong
      // database.
      const [reply] = (await connection.send([['SELECT', String(database)]])) ?? [];
      if (reply === undefined) throw new CommandFailure(EXIT.unreachable, `${address} does not respond`);
      if (reply instanceof ErrorReply)
        throw new CommandFailure(
          TRANSIENT.test(reply.message) ? EXIT.unreachable : EXIT.refused,
          `${address} refused SELECT ${database}: ${reply.message}`,
          reply.message.startsWith('NOAUTH ') ? PASSWORD_HINT : undefined,
        );
      connection.database = database;
    }
    return { connection, address, isOpen: reason === undefined };
  }

  /** Returns the reply of the last command. */
  async #ask(commands: readonly RedisCommand[], database = 0): Promise<Reply> {
    return await this.#client.repeat(async (endpoint) => {
      const { connection, address } = await this.#connectTo(endpoint, database);
      const replies = await connection.send(commands);
      if (replies === undefined) return new CommandFailure(EXIT.unreachable, `${address} does not respond`);
      const message = replies.find((reply) => reply instanceof ErrorReply)?.message;
      if (message === undefined) return replies.at(-1) as Reply;
      if (await this.#isTransient(message))
        return new CommandFailure(EXIT.unknown, `${address} replied: ${message}`);
      const last = replies.at(-1);
      if (last instanceof ErrorReply && ABORTED.test(last.message) && !NOT_ABOUT_SIZE.test(message))
        throw new TransactionAborted(message);
      const [problem = ''] = message.split(' ');
      if (problem === 'REPLYNOTKEPT')
        throw new CommandFailure(EXIT.unknown, `${address} replied: ${message}`, undefined, { problem });
      const hint = problem === 'NOAUTH' ? PASSWORD_HINT : undefined;
      throw new CommandFailure(EXIT.refused, `${address} refused: ${message}`, hint, { problem });
    });
  }
}
