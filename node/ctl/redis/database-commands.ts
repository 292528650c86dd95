/**
 * Commands that carry their database. A batch can therefore be divided or repeated anywhere, and `SELECT` is
 * added only when a transaction is sent.
 */
import type { RedisCommand } from './redis-connection.ts';

/** A command without the property belongs to database 0. */
export type DatabaseCommand = RedisCommand & { readonly database?: number };

export function commandIn(database: number | undefined, words: RedisCommand): DatabaseCommand {
  return database === undefined || database === 0 ? words : Object.assign([...words], { database });
}

/** Returns the databases that the arguments of `MOVE`, `COPY` or `SWAPDB` name. */
export function namedDatabases(words: RedisCommand): number[] {
  const [name] = words;
  if (name === 'SWAPDB') return [Number(words[1]), Number(words[2])];
  if (name === 'MOVE') return [Number(words[2])];
  if (name !== 'COPY') return [];
  const at = words.findLastIndex((word, index) => index > 2 && word.toUpperCase() === 'DB');
  return at < 0 ? [] : [Number(words[at + 1])];
}

/** Returns the databases that must exist for a command. An invalid index is left to the command to refuse. */
export function databasesUsedBy(command: DatabaseCommand): number[] {
  return [
    command.database ?? 0,
    ...namedDatabases(command).filter((index) => Number.isInteger(index) && index >= 0),
  ];
}

export interface SelectingTransaction {
  /** The commands to send. They begin and end in database 0. */
  readonly sent: readonly RedisCommand[];
  /** The position in `sent` of each original command. */
  readonly positions: readonly number[];
}

export function withSelects(commands: readonly DatabaseCommand[]): SelectingTransaction {
  const sent: RedisCommand[] = [];
  const positions: number[] = [];
  let selected = 0;
  for (const command of commands) {
    const { database = 0 } = command;
    if (database !== selected) sent.push(['SELECT', String(database)]);
    selected = database;
    positions.push(sent.push(command) - 1);
  }
  if (selected !== 0) sent.push(['SELECT', '0']);
  return { sent, positions };
}
