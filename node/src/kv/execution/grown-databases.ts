/** Finds the databases that a write may enlarge, for their own quotas. */
import { parseInteger } from '../../../lib/redis/integer.ts';
import { decodeInDatabase, namesDatabase } from '../wrappers/in-database.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import type { QueuedCommand } from '../wrappers/multi-exec.ts';
import { isWrapper, wrappedCommands } from '../wrappers/wrapped-commands.ts';
import { commandByCode, growsData } from './registry.ts';

/**
 * Yields a database for each command in the request that may enlarge it. The request starts in `database`,
 * and can select one of `count`. Scripts check their calls themselves.
 */
export function* grownDatabases(
  { code, args }: QueuedCommand,
  count: number,
  database = 0,
): Generator<number> {
  if (namesDatabase(code)) {
    const inner = decodeInDatabase(args);
    return yield* grownDatabases(inner, count, inner.database);
  }
  if (!isWrapper(code)) {
    const command = commandByCode(code);
    const target = command?.targetDatabase?.(args);
    // A move enlarges its target, although not the data as a whole.
    if (target !== undefined) yield target;
    else if (command !== undefined && growsData(command, args)) yield database;
    return;
  }
  let selected = database;
  for (const inner of wrappedCommands(code, args)) {
    if (inner.code === INTERNAL.select) {
      const index = parseInteger(inner.args[0] ?? '');
      if (typeof index === 'number' && index >= 0 && index < count) selected = index;
    }
    // A session checks the command inside it, once it knows that the request is not a repetition.
    else if (inner.code !== INTERNAL.once) yield* grownDatabases(inner, count, selected);
  }
}
