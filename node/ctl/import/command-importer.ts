/** Executes the commands of a file, each exactly once. */
import { ErrorReply } from '../../src/redis/reply.ts';
import {
  executeBatch,
  type Part,
  repliesTo,
  type SplitPolicy,
  UnitRefused,
} from '../redis/batch-execution.ts';
import { CommandBatch } from '../redis/command-batch.ts';
import { databasesUsedBy } from '../redis/database-commands.ts';
import { ClusterDatabases } from '../keys/cluster-databases.ts';
import type { FileCommand } from './command-file.ts';
import type { Invocation } from '../cli/command.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, throwIfInterrupted } from '../../lib/cli/failure.ts';
import { Progress } from '../../lib/cli/progress.ts';
import { RedisSession } from '../redis/redis-session.ts';
import { RetryingClient } from '../client/retrying-client.ts';

interface FailedLine {
  readonly line: number;
  readonly message: string;
}

/**
 * Executes the commands and prints the result. It does not begin unless the cluster has `highestDatabase`.
 * Throws a `CommandFailure` that says how far the import got.
 */
export async function importCommands(
  transactions: AsyncIterable<readonly FileCommand[]>,
  highestDatabase: number,
  policy: SplitPolicy,
  { connections, signal, output }: Invocation,
): Promise<void> {
  const session = new RedisSession(connections, new RetryingClient(connections, signal));
  const databases = new ClusterDatabases((database) => session.hasDatabase(database));
  const progress = new Progress(output.streams, 'import');
  let batch = new CommandBatch();
  let lines: number[] = [];
  let executed = 0;
  let lastLine = 0;
  const failures: FailedLine[] = [];
  const apply = async (part: Part): Promise<void> => {
    const own = lines.slice(part.start, part.end);
    const replies = await repliesTo(part).catch((error: unknown) => {
      if (!(error instanceof CommandFailure) || error.exitCode === EXIT.refused) throw error;
      throw new CommandFailure(
        error.exitCode,
        `${error.message}; lines ${own[0]} to ${own.at(-1)} may have been executed`,
      );
    });
    for (const [index, line] of own.entries()) {
      const reply = replies[index];
      if (reply instanceof ErrorReply) failures.push({ line, message: reply.message });
      else executed += 1;
      lastLine = line;
    }
  };
  const flush = async (): Promise<void> => {
    throwIfInterrupted(signal);
    // The whole batch is executed even if a line fails, and even if it takes several transactions.
    await executeBatch(session, batch, policy, apply).catch((error: unknown) => {
      const cause = error instanceof UnitRefused ? refusedTransaction(lines, error) : error;
      if (failures.length === 0 || !(cause instanceof CommandFailure)) throw cause;
      throw new CommandFailure(cause.exitCode, `${describe(failures)}; then ${cause.message}`, cause.hint);
    });
    if (failures.length > 0) throw new CommandFailure(EXIT.no, describe(failures));
    batch = new CommandBatch();
    lines = [];
    progress.show(undefined, `${executed} commands`);
  };
  try {
    await databases.require(highestDatabase);
    for await (const commands of transactions) {
      const unit = commands.map(({ words }) => words);
      for (const database of new Set(unit.flatMap(databasesUsedBy))) await databases.require(database);
      if (!batch.hasRoomFor(unit)) await flush();
      batch.add(unit);
      for (const { line } of commands) lines.push(line);
    }
    await flush();
  } catch (error) {
    if (!(error instanceof CommandFailure) || lastLine === 0) throw error;
    const exitCode = error.exitCode === EXIT.refused ? EXIT.no : error.exitCode;
    throw new CommandFailure(
      exitCode,
      `${error.message} (so far: ${executed} commands executed, up to line ${lastLine})`,
      error.hint,
    );
  } finally {
    progress.end();
    await session.close([]);
  }
  output.result({ commands: executed }, `${executed} commands executed`);
}

function describe([first, ...others]: readonly FailedLine[]): string {
  const also = others.length === 0 ? '' : `; so did lines ${others.map(({ line }) => line).join(', ')}`;
  return `line ${first?.line} failed: ${first?.message}${also}`;
}

function refusedTransaction(
  lines: readonly number[],
  { unit: { start, end }, message }: UnitRefused,
): CommandFailure {
  return new CommandFailure(
    EXIT.no,
    `the transaction in lines ${lines[start]} to ${lines[end - 1]} was refused, and none of it was executed: ${message}`,
    'split the transaction, or pass --split-transactions to execute it in several parts',
  );
}
