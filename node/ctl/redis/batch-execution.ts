/**
 * Executes a batch in order and exactly once. If it exceeds a limit of the cluster, it is divided between its
 * units.
 */
import { ROLLBACK_ON_ERROR } from '../../src/kv/commands/internal/exec.ts';
import { ErrorReply, type Reply } from '../../lib/redis/reply.ts';
import { CommandBatch } from './command-batch.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { commandIn, type DatabaseCommand, withSelects } from './database-commands.ts';
import { type RedisSession, TransactionAborted } from './redis-session.ts';

/**
 * These commands return values, which may be larger than the replies that a session keeps for a retry. They
 * are wrapped in a script that drops the reply.
 */
const RETURNS_VALUES = /^(?:[LRS]POP|LMOVE|RPOPLPUSH|ZPOPM(?:IN|AX)|GET(?:SET|DEL|EX))$/;
const WITHOUT_REPLY =
  "local reply = redis.pcall(unpack(ARGV)) if type(reply) == 'table' and reply.err then return reply end";

/** How `EXEC` reports an error after `PXKV.ROLLBACKONERROR`. It counts commands from 1. */
const ROLLED_BACK = /^EXECABORT .*?, because its command (\d+) failed: (.*)$/s;

/** What to do with a unit that is too large for one transaction. */
export interface SplitPolicy {
  /** If true, the unit is applied in several transactions instead of failing. */
  readonly splitsUnits: boolean;
  warn(message: string): void;
}

/** The commands of a batch from `start` up to, but not including, `end`. */
export interface Range {
  readonly start: number;
  readonly end: number;
}

/**
 * Commands that run before and after the commands of a part, in the same transaction. With a frame, an error
 * rolls back the transaction.
 */
export interface Frame {
  readonly opening: readonly DatabaseCommand[];
  readonly closing: readonly DatabaseCommand[];
  /** Returns a command that follows the opening ones if `command` has to run outside of a transaction. */
  readonly announce?: (command: DatabaseCommand) => DatabaseCommand;
}

const NO_FRAME: Frame = { opening: [], closing: [] };

export interface Part extends Range {
  /** Returns a reply for each command, including those of the frame. Throws `CommandFailure`. */
  execute(frame?: Frame): Promise<Reply[]>;
}

/** The cluster refused a unit and applied none of it. All commands before the unit were applied. */
export class UnitRefused extends CommandFailure {
  readonly unit: Range;

  constructor(unit: Range, { reason }: TransactionAborted) {
    super(EXIT.refused, reason);
    this.unit = unit;
  }
}

/** A command failed in a transaction with a frame, and the cluster rolled the transaction back. */
export class RolledBack extends CommandFailure {
  readonly command: DatabaseCommand;
  /** The position of the command in its transaction. */
  readonly index: number;

  constructor(command: DatabaseCommand, index: number, reason: string) {
    super(EXIT.refused, reason);
    this.command = command;
    this.index = index;
  }
}

/** A command of the batch failed and was rolled back. All units before its own were applied. */
export class UnitFailed extends CommandFailure {
  /** The position of the command in the batch. */
  readonly index: number;
  /**
   * The commands of the batch before this position were applied. It lies within the unit only if that was
   * split.
   */
  readonly applied: number;

  constructor(index: number, applied: number, reason: string) {
    super(EXIT.refused, reason);
    this.index = index;
    this.applied = applied;
  }
}

/**
 * Calls `apply` for the whole batch, and again for smaller parts of it if the cluster aborts the transaction.
 * Throws `CommandFailure`.
 */
export async function executeBatch(
  session: RedisSession,
  batch: CommandBatch,
  policy: SplitPolicy,
  apply: (part: Part) => Promise<void>,
): Promise<void> {
  const attempt = async (range: Range): Promise<void> => {
    const { start, end } = range;
    const inner = [...batch.boundaries].filter((index) => index > start && index < end);
    const execute = async (frame = NO_FRAME): Promise<Reply[]> => {
      const own = batch.commands.slice(start, end);
      const run = (commands: readonly DatabaseCommand[]): Promise<Reply[]> =>
        executeTransaction(session, frame, [...frame.opening, ...commands, ...frame.closing]).catch(
          (error: unknown) => {
            if (!(error instanceof RolledBack)) throw error;
            const index = start + error.index - frame.opening.length;
            if (index < start || index >= end) throw error;
            throw new UnitFailed(
              index,
              inner.findLast((boundary) => boundary <= index) ?? start,
              error.message,
            );
          },
        );
      try {
        return await run(own.map(withoutReply));
      } catch (error) {
        if (!(error instanceof TransactionAborted) || inner.length > 0) throw error;
        if (own.length === 1) return await executeAlone(session, frame, own[0] as DatabaseCommand);
        // The scripts that drop replies have a budget of their own, which may be the cause.
        if (own.some((words) => withoutReply(words) !== words)) return await run(own);
        throw error;
      }
    };
    try {
      await apply({ start, end, execute });
    } catch (error) {
      // The units before the one that failed were rolled back with it.
      if (error instanceof UnitFailed && error.applied > start) await attempt({ start, end: error.applied });
      if (!(error instanceof TransactionAborted)) throw error;
      let cuts = inner.slice(inner.length >> 1).slice(0, 1);
      if (cuts.length === 0) {
        if (!policy.splitsUnits || end - start < 2) throw new UnitRefused(range, error);
        if (batch.boundaries.has(start) && batch.boundaries.has(end))
          policy.warn(
            `a transaction of ${end - start} commands is applied in several parts: ${error.reason}`,
          );
        cuts = cutsWithinUnit(batch.commands, range);
      }
      for (const [index, cut] of [...cuts, end].entries())
        await attempt({ start: cuts[index - 1] ?? start, end: cut });
    }
  };
  await attempt({ start: 0, end: batch.commands.length });
}

/** With this frame, a command that fails is rolled back, and no other commands are added. */
export const ROLLBACK_FRAME: Frame = { opening: [], closing: [] };

/**
 * Executes commands that need not share a transaction, and returns their replies. Throws `CommandFailure`.
 */
export async function executeAll(
  session: RedisSession,
  commands: readonly DatabaseCommand[],
  frame?: Frame,
): Promise<Reply[]> {
  const batch = new CommandBatch();
  for (const command of commands) batch.add([command]);
  const replies: Reply[][] = [];
  // A unit of one command is never split, so there is nothing to warn of.
  await executeBatch(session, batch, { splitsUnits: false, warn: () => undefined }, async (part) => {
    replies.push(await (frame === undefined ? repliesTo(part) : part.execute(frame)));
  });
  return replies.flat(1);
}

/**
 * Executes a part without a frame. If it is a single command that exceeds a limit, that error is its reply,
 * like any other error.
 */
export async function repliesTo(part: Part): Promise<Reply[]> {
  try {
    return await part.execute();
  } catch (error) {
    if (error instanceof TransactionAborted && part.end - part.start === 1)
      return [new ErrorReply(error.reason)];
    throw error;
  }
}

function withoutReply(words: DatabaseCommand): DatabaseCommand {
  return RETURNS_VALUES.test(words[0] ?? '')
    ? commandIn(words.database, ['EVAL', WITHOUT_REPLY, '0', ...words])
    : words;
}

async function executeTransaction(
  session: RedisSession,
  frame: Frame,
  commands: readonly DatabaseCommand[],
): Promise<Reply[]> {
  if (commands.length === 0) return [];
  const prefix = frame === NO_FRAME ? [] : [[ROLLBACK_ON_ERROR.name]];
  try {
    return (await session.transaction([...prefix, ...commands])).slice(prefix.length);
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    throw asRollback(error, commands, prefix.length) ?? error;
  }
}

function asRollback(
  error: CommandFailure,
  commands: readonly DatabaseCommand[],
  prefixLength: number,
): RolledBack | undefined {
  const match = error instanceof TransactionAborted ? ROLLED_BACK.exec(error.reason) : null;
  if (match === null) return undefined;
  const position = Number(match[1]) - 1 - prefixLength;
  // A `SELECT` that fails counts as the command that needed it.
  const index = withSelects(commands).positions.findIndex((each) => each >= position);
  return new RolledBack(commands[index] as DatabaseCommand, index, match[2] as string);
}

/**
 * Executes a command outside of a transaction, where its cost limit is higher. The opening and closing
 * commands of the frame run in separate transactions before and after it.
 */
async function executeAlone(session: RedisSession, frame: Frame, command: DatabaseCommand): Promise<Reply[]> {
  const opening = frame.announce ? [...frame.opening, frame.announce(command)] : frame.opening;
  const before = (await executeTransaction(session, frame, opening)).slice(0, frame.opening.length);
  if (before.some((reply) => reply instanceof ErrorReply)) return before;
  const reply = await session.atMostOnce(command);
  if (reply instanceof ErrorReply) throw new TransactionAborted(reply.message);
  return [...before, reply, ...(await executeTransaction(session, frame, frame.closing))];
}

/** Divides a unit into parts of the usual size of a batch, or into halves if it is no larger than that. */
function cutsWithinUnit(commands: readonly DatabaseCommand[], { start, end }: Range): number[] {
  const cuts: number[] = [];
  let part = new CommandBatch();
  for (const [offset, command] of commands.slice(start, end).entries()) {
    if (!part.hasRoomFor([command])) {
      cuts.push(start + offset);
      part = new CommandBatch();
    }
    part.add([command]);
  }
  return cuts.length > 0 ? cuts : [(start + end) >> 1];
}
