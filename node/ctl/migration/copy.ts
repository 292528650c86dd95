/**
 * The cluster's copy of a Redis server. Each transaction stores the replication position together with its
 * writes, so that another paxosctl process can resume exactly there.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { ErrorReply, type Reply } from '../../lib/redis/reply.ts';
import {
  executeBatch,
  type Part,
  RolledBack,
  type SplitPolicy,
  UnitFailed,
  UnitRefused,
} from '../redis/batch-execution.ts';
import { CommandBatch } from '../redis/command-batch.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../lib/cli/failure.ts';
import {
  ANNOUNCED_FIELD,
  announcement,
  IMPORT_STATE_KEY,
  type ImportScope,
  SCOPE_FIELD,
} from '../../src/kv/state/import-state.ts';
import { quoted } from '../keys/json-bytes.ts';
import type { DatabaseChoice } from '../records/database-choice.ts';
import { commandIn, type DatabaseCommand, namedDatabases } from '../redis/database-commands.ts';
import type { RedisCommand } from '../redis/redis-connection.ts';
import type { RedisSession } from '../redis/redis-session.ts';
import { releaseExpiries } from './held-expiries.ts';
import type { Position } from './replication-link.ts';
import { START_OVER, type TranslatorState, unfollowable } from './translator.ts';

/**
 * The hash that stores the state of the copy. The field `session` identifies the paxosctl process that is
 * writing. The field `checkpoint` is absent while the copy does not match any state of the source. The hash
 * is in the target database if a single database is copied, and otherwise in database 0.
 */
export const STATE_KEY = IMPORT_STATE_KEY;
const DELETED = 'ERR the state of the copy is deleted';
const TAKEN_OVER = 'ERR the copy has another session';
const REQUIRE_SESSION = `local session = redis.call('HGET', KEYS[1], 'session')
if session ~= ARGV[1] then return {err = session and '${TAKEN_OVER}' or '${DELETED}'} end`;
/**
 * Takes over only at a checkpoint, because no other process could complete a write that the previous paxosctl
 * has partly applied.
 */
const REPLACE_SESSION = `local state = redis.call('HMGET', KEYS[1], 'session', 'checkpoint')
if state[2] then redis.call('HSET', KEYS[1], 'session', ARGV[1]) end
return state`;
const STOPPED_BEFORE = `the copy has stopped before that write and its transaction. If the cause is in the cluster, remove it and run the command again; or keep the copy as it is with paxosctl import --keep; or, ${START_OVER}`;
/** The interval between polls for a checkpoint. */
const POLL_MS = 10;

export interface Checkpoint {
  readonly position: Position;
  readonly translator: TranslatorState;
  /** The source database. */
  readonly database: number | 'all';
  /** The database of the cluster, for a copy of one database. The default is 0. */
  readonly target?: number;
  /** A search index or the default dialect of the source is not copied, or not yet. */
  readonly lacksSearch?: boolean;
  /** Keys of unsupported types have been left out. */
  readonly lacksKeys?: boolean;
  /** The real expiry times are being restored, so the source can no longer be followed. */
  readonly isSwitching?: true;
}

export function choiceOf({ database, target = 0 }: Checkpoint): DatabaseChoice {
  return database === 'all' ? database : { source: database, target };
}

function scopeOf(choice: DatabaseChoice): ImportScope {
  return choice === 'all' ? 'all' : 'one';
}

interface State {
  readonly session: string;
  readonly checkpoint: Checkpoint;
}

export class Copy {
  /** The newest checkpoint that the cluster has stored. */
  stored: Checkpoint | undefined;
  readonly #session: RedisSession;
  readonly #timeoutMs: number;
  readonly #policy: SplitPolicy;
  /** The database of `STATE_KEY`. */
  readonly #home: number;
  #scope: ImportScope = 'one';
  #batch = new CommandBatch();
  /** The checkpoints of the batch, keyed by the number of its commands that precede each checkpoint. */
  #checkpoints = new Map<number, Checkpoint>();
  #isChanged = false;
  /** The write of the previous batch, which is in flight while the next batch is filled. */
  #writing: Promise<void> = Promise.resolve();

  constructor(session: RedisSession, timeoutMs: number, policy: SplitPolicy, home = 0) {
    this.#home = home;
    this.#policy = policy;
    this.#session = session;
    this.#timeoutMs = timeoutMs;
  }

  /** Returns undefined if the cluster has no copy. Throws `CommandFailure` if its copy remains incomplete. */
  async read(): Promise<Checkpoint | undefined> {
    const state = await this.#awaitCheckpoint(() =>
      this.#session.repeatable(this.#atHome('HMGET', STATE_KEY, 'session', 'checkpoint')),
    );
    return state?.checkpoint;
  }

  /** From then on, the cluster refuses the writes of other clients to the chosen databases. */
  async begin(choice: DatabaseChoice): Promise<void> {
    this.#scope = scopeOf(choice);
    const [isFirst] = await this.#session.transaction([
      this.#atHome('HSETNX', STATE_KEY, 'session', await this.#session.id()),
      this.#atHome('HSETNX', STATE_KEY, SCOPE_FIELD, this.#scope),
    ]);
    if (isFirst !== 1) throw refused('another paxosctl has begun a copy into this cluster');
  }

  /** Deletes the state, which opens the databases to all clients. */
  async end(): Promise<void> {
    await this.#session.repeatable(this.#atHome('DEL', STATE_KEY));
  }

  /**
   * After this, the previous paxosctl can no longer write, but it can complete a switch that it has begun.
   */
  async takeOver(hintIfAbsent?: string): Promise<Checkpoint> {
    const replace = this.#atHome('EVAL', REPLACE_SESSION, '1', STATE_KEY, await this.#session.id());
    const state = await this.#awaitCheckpoint(async () => (await this.#session.transaction([replace]))[0]);
    if (state === undefined)
      throw refused(
        `${this.#home === 0 ? 'the cluster' : `database ${this.#home}`} holds no unfinished copy of a Redis`,
        hintIfAbsent,
      );
    // An idle predecessor might not write again until after the switch, and would mistake the deleted state
    // for data loss.
    await this.#session.repeatable(['PXKV.SESSION', 'END', state.session]);
    this.stored = state.checkpoint;
    this.#scope = scopeOf(choiceOf(state.checkpoint));
    return this.stored;
  }

  /** The commands are applied in one transaction. `reached` is the position after them. */
  async add(writes: readonly DatabaseCommand[], reached?: Checkpoint): Promise<void> {
    const unit = writes.flatMap((write) => [write, ...this.#removeSwappedState(write)]);
    if (!this.#batch.hasRoomFor(unit)) await this.#send();
    this.#batch.add(unit);
    if (reached !== undefined) this.#checkpoints.set(this.#batch.commands.length, reached);
    this.#isChanged = true;
  }

  async flush(): Promise<void> {
    if (this.#isChanged) await this.#send();
    await this.#writing;
  }

  /** Makes the copy the cluster's own data. `databases` are all that it may have written to. */
  async finish(checkpoint: Checkpoint, databases: readonly number[], signal: AbortSignal): Promise<void> {
    // During a switch, the paxosctl that began it may already have deleted the state, which a write would
    // mistake for data loss.
    if (checkpoint.isSwitching !== true) {
      await this.add([], { ...checkpoint, isSwitching: true });
      await this.flush();
    }
    for (const database of databases)
      await releaseExpiries(this.#session, database, checkpoint.translator.held, signal);
    await this.end();
  }

  async close(): Promise<void> {
    await Promise.allSettled([this.#writing]);
    await this.#session.close([]);
  }

  #atHome(...words: string[]): DatabaseCommand {
    return commandIn(this.#home, words);
  }

  /**
   * `SWAPDB` moves `STATE_KEY` to the other database, so it must be deleted there. The end of the transaction
   * recreates it in its own database.
   */
  #removeSwappedState(write: RedisCommand): DatabaseCommand[] {
    if (write[0] !== 'SWAPDB') return [];
    const swapped = namedDatabases(write);
    if (!swapped.includes(this.#home)) return [];
    return swapped
      .filter((database) => database !== this.#home)
      .map((database) => commandIn(database, ['DEL', STATE_KEY]));
  }

  /** There is no checkpoint while another paxosctl is between the parts of a large write. */
  async #awaitCheckpoint(readState: () => Promise<Reply | undefined>): Promise<State | undefined> {
    const deadline = performance.now() + this.#timeoutMs;
    do {
      const state = await readState();
      if (state instanceof ErrorReply) throw refused(`the cluster refused ${STATE_KEY}: ${state.message}`);
      const [session, text] = state as Reply[];
      if (typeof text === 'string')
        return { session: session as string, checkpoint: JSON.parse(text) as Checkpoint };
      if (session === null) return undefined;
      await pause(POLL_MS);
    } while (performance.now() < deadline);
    throw refused(
      'the cluster holds an incomplete copy',
      `wait for the paxosctl that is copying. If it has exited: ${START_OVER}`,
    );
  }

  async #send(): Promise<void> {
    await this.#writing;
    this.#writing = this.#write(this.#batch, this.#checkpoints);
    // The next `#send` or `flush` throws the error.
    this.#writing.catch(() => undefined);
    this.#batch = new CommandBatch();
    this.#checkpoints = new Map();
    this.#isChanged = false;
  }

  async #write(batch: CommandBatch, checkpoints: ReadonlyMap<number, Checkpoint>): Promise<void> {
    try {
      await executeBatch(this.#session, batch, this.#policy, (part) =>
        this.#writePart(part, batch.commands.slice(part.start, part.end), checkpoints.get(part.end)),
      );
    } catch (error) {
      if (error instanceof RolledBack) throw failureOf(error.command, error.message);
      if (error instanceof UnitFailed) {
        const failure = unfollowable(batch.commands[error.index] as RedisCommand, error.message);
        const hasCheckpoint = this.stored !== undefined && batch.boundaries.has(error.applied);
        throw hasCheckpoint ? new CommandFailure(failure.exitCode, failure.message, STOPPED_BEFORE) : failure;
      }
      if (error instanceof UnitRefused) {
        const { start, end } = error.unit;
        // A single command was tried after the checkpoint had been deleted. It changed nothing, so the
        // checkpoint still holds.
        if (end - start === 1 && batch.boundaries.has(start) && this.stored !== undefined)
          await this.#write(new CommandBatch(), new Map([[0, this.stored]]));
        throw refusedWrites(batch.commands.slice(start, end), error.message);
      }
      if (!(error instanceof CommandFailure) || error.exitCode !== EXIT.refused) throw error;
      if (error.problem === 'NOSESSION')
        throw new CommandFailure(
          EXIT.no,
          'another paxosctl has taken over the copy, or the cluster has evicted the session of this one',
        );
      throw new CommandFailure(EXIT.no, error.message, error.hint);
    }
  }

  async #writePart(
    part: Part,
    writes: readonly RedisCommand[],
    reached: Checkpoint | undefined,
  ): Promise<void> {
    const checkpoint = reached === undefined ? [] : ['checkpoint', JSON.stringify(reached)];
    const id = await this.#session.id();
    const opening = [
      this.#atHome('EVAL', REQUIRE_SESSION, '1', STATE_KEY, id),
      // Delete the checkpoint first. If a write fails and is not rolled back, the checkpoint stays deleted,
      // even if this process dies before it learns of the failure.
      this.#atHome('HDEL', STATE_KEY, 'checkpoint'),
    ];
    // The session and the scope are set again because the source's flushes and swaps remove them.
    const fields = ['session', id, SCOPE_FIELD, this.#scope, ANNOUNCED_FIELD, '', ...checkpoint];
    const closing = [this.#atHome('HSET', STATE_KEY, ...fields)];
    const announce = ([name = '', ...args]: RedisCommand): DatabaseCommand =>
      this.#atHome('HSET', STATE_KEY, ANNOUNCED_FIELD, announcement(name, args));
    const replies = await part
      .execute({ opening, closing, announce })
      .catch(async (error: unknown): Promise<Reply[]> => {
        if (!(error instanceof CommandFailure) || error.problem !== 'REPLYNOTKEPT') throw error;
        // The reply to a large transaction was lost. It has stored its checkpoint only if every write
        // succeeded.
        if ((await this.#session.repeatable(this.#atHome('HGET', STATE_KEY, 'checkpoint'))) !== checkpoint[1])
          throw error;
        return [];
      });
    const failed = replies.findIndex((reply) => reply instanceof ErrorReply);
    if (failed < 0) {
      this.stored = reached ?? this.stored;
      return;
    }
    const command = [...opening, ...writes, ...closing][failed] as RedisCommand;
    throw failureOf(command, (replies[failed] as ErrorReply).message);
  }
}

function failureOf(command: RedisCommand, message: string): CommandFailure {
  if (message === TAKEN_OVER) return new CommandFailure(EXIT.no, 'another paxosctl has taken over the copy');
  if (message === DELETED)
    return new CommandFailure(
      EXIT.no,
      `a client or an eviction policy of the cluster has deleted ${STATE_KEY}, and maybe other keys`,
      START_OVER,
    );
  return unfollowable(command, message);
}

function refusedWrites(writes: readonly RedisCommand[], reason: string): CommandFailure {
  const [first = []] = writes;
  if (writes.length < 2) return unfollowable(first, reason);
  return new CommandFailure(
    EXIT.no,
    `a transaction of the source with ${writes.length} commands, beginning with ${first[0]} ${quoted(first[1] ?? '')}, was refused, and none of it was applied: ${reason}`,
    'run the command again with --split-transactions, which continues the copy and applies the transaction in several parts',
  );
}
