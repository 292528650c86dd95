/** Executes the commands of a file, each exactly once. */
import { ErrorReply } from '../src/kv/reply.ts';
import { CommandBatch, executeAll } from './command-batch.ts';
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
  { connections, signal, output }: Invocation,
): Promise<void> {
  const session = new RedisSession(connections, new RetryingClient(connections, signal));
  const progress = new Progress(output.streams, 'import');
  let batch = new CommandBatch();
  let lines: number[] = [];
  let executed = 0;
  let lastLine = 0;
  const flush = async (): Promise<void> => {
    throwIfInterrupted(signal);
    const replies = await executeAll(session, batch.commands).catch((error: unknown) => {
      if (!(error instanceof CommandFailure) || error.exitCode === EXIT.refused) throw error;
      throw new CommandFailure(
        error.exitCode,
        `${error.message}; lines ${lines[0]} to ${lines.at(-1)} may have been executed`,
      );
    });
    const errors = replies.filter((reply) => reply instanceof ErrorReply);
    executed += replies.length - errors.length;
    lastLine = lines.at(-1) ?? lastLine;
    if (errors[0] !== undefined) {
      const [first, ...others] = lines.filter((_, index) => replies[index] instanceof ErrorReply);
      const also = others.length === 0 ? '' : `; so did lines ${others.join(', ')}`;
      throw new CommandFailure(EXIT.no, `line ${first} failed: ${errors[0].message}${also}`);
    }
    batch = new CommandBatch();
    lines = [];
    progress.show(undefined, `${executed} commands`);
  };
  try {
    for await (const commands of transactions) {
      if (!batch.hasRoomFor(commands.map(({ words }) => words))) await flush();
      for (const { line, words } of commands) {
        batch.add(words);
        lines.push(line);
      }
    }
    await flush();
  } catch (error) {
    if (!(error instanceof CommandFailure) || lastLine === 0) throw error;
    const exitCode = error.exitCode === EXIT.refused ? EXIT.no : error.exitCode;
    throw new CommandFailure(
      exitCode,
      `${error.message} (so far: ${executed} commands executed, up to line ${lastLine})`,
    );
  } finally {
    progress.end();
    await session.close([]);
  }
  output.result({ commands: executed }, `${executed} commands executed`);
}
