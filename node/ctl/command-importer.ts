/** Executes the commands of a file, each exactly once. */
import { ErrorReply } from '../src/kv/reply.ts';
import { executeBatch, type Part, type SplitPolicy, UnitRefused } from './batch-execution.ts';
import { CommandBatch } from './command-batch.ts';
import type { FileCommand } from './command-file.ts';
import type { Invocation } from './command.ts';
import { EXIT } from './exit-code.ts';
import { CommandFailure, throwIfInterrupted } from './failure.ts';
import { Progress } from './progress.ts';
import { RedisSession } from './redis-session.ts';
import { RetryingClient } from './retrying-client.ts';

/** Prints the result. Throws `CommandFailure` that says how far it came. */
export async function importCommands(
  transactions: AsyncIterable<readonly FileCommand[]>,
  policy: SplitPolicy,
  { connections, signal, output }: Invocation,
): Promise<void> {
  const session = new RedisSession(connections, new RetryingClient(connections, signal));
  const progress = new Progress(output.streams, 'import');
  let batch = new CommandBatch();
  let lines: number[] = [];
  let executed = 0;
  let lastLine = 0;
  const apply = async (part: Part): Promise<void> => {
    const own = lines.slice(part.start, part.end);
    const replies = await part.execute().catch((error: unknown) => {
      if (!(error instanceof CommandFailure) || error.exitCode === EXIT.refused) throw error;
      throw new CommandFailure(
        error.exitCode,
        `${error.message}; lines ${own[0]} to ${own.at(-1)} may have been executed`,
      );
    });
    const errors = replies.filter((reply) => reply instanceof ErrorReply);
    executed += replies.length - errors.length;
    lastLine = own.at(-1) ?? lastLine;
    if (errors[0] !== undefined) {
      const [first, ...others] = own.filter((_, index) => replies[index] instanceof ErrorReply);
      const also = others.length === 0 ? '' : `; so did lines ${others.join(', ')}`;
      throw new CommandFailure(EXIT.no, `line ${first} failed: ${errors[0].message}${also}`);
    }
  };
  const flush = async (): Promise<void> => {
    throwIfInterrupted(signal);
    await executeBatch(session, batch, policy, apply).catch((error: unknown) => {
      throw error instanceof UnitRefused ? refusedLines(lines, error) : error;
    });
    batch = new CommandBatch();
    lines = [];
    progress.show(undefined, `${executed} commands`);
  };
  try {
    for await (const commands of transactions) {
      const unit = commands.map(({ words }) => words);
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

function refusedLines(
  lines: readonly number[],
  { unit: { start, end }, message }: UnitRefused,
): CommandFailure {
  if (end - start === 1) return new CommandFailure(EXIT.refused, `line ${lines[start]} failed: ${message}`);
  return new CommandFailure(
    EXIT.refused,
    `the transaction in lines ${lines[start]} to ${lines[end - 1]} was refused, and none of it was executed: ${message}`,
    'divide the transaction, or pass --split-transactions to execute it in several parts',
  );
}
