/** Finds the databases that a write may enlarge, for their own quotas. */
import { parseInteger } from '../../redis/integer.ts';
import { destinationOfCopy } from '../commands/generic/copies.ts';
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
    // A move does not enlarge the data as a whole.
    if (command?.name === 'MOVE') yield Number(args[1]);
    else if (command !== undefined && growsData(command, args))
      yield (command.name === 'COPY' ? destinationOfCopy(args) : undefined) ?? database;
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
