/**
 * Keeps clients from writing to databases into which paxosctl is copying a Redis server, because the copy
 * would overwrite their writes. Everything here is derived from the keys, so it needs no state of its own.
 */
import { ANNOUNCED_FIELD, announcement, IMPORT_STATE_KEY, SCOPE_FIELD } from '../state/import-state.ts';
import { parseInteger } from '../../../lib/redis/integer.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { openHash } from '../collections/hash.ts';
import type { Databases } from '../database/databases.ts';
import type { Command } from '../declaration/command.ts';
import { decodeInDatabase, namesDatabase } from '../wrappers/in-database.ts';
import { INTERNAL, SCRIPT_CODES } from '../wrappers/internal-codes.ts';
import type { QueuedCommand } from '../wrappers/multi-exec.ts';
import { isWrapper, wrappedCommands } from '../wrappers/wrapped-commands.ts';
import { knownCommand } from './registry.ts';

/** It begins with the sentence of Redis, because some clients match on that. */
export const IMPORT_UNFINISHED = new ErrorReply(
  "READONLY You can't write against a read only replica. Reason: a live migration from Redis is unfinished, so this write was not executed. Finish it with paxosctl import --from URL --switch, or without the source with paxosctl import --keep. To discard the copy, run FLUSHALL, or FLUSHDB for a copy of one database.",
);

/** These commands may write keys, although they are internal or lack the flag `write`. */
const OTHER_WRITES: ReadonlySet<number> = new Set([
  INTERNAL.put,
  INTERNAL.delete,
  SCRIPT_CODES.eval,
  SCRIPT_CODES.evalSha,
  SCRIPT_CODES.call,
]);

interface PlacedCommand {
  readonly command: Command;
  readonly args: readonly string[];
  readonly database: number;
}

export class LiveImports {
  /** The databases that belong to a copy. */
  readonly databases: 'all' | readonly number[];
  readonly #announced: readonly string[];
  readonly #databaseCount: number;

  /** Returns undefined if no copy is unfinished. */
  static of({ all, count }: Databases): LiveImports | undefined {
    const homes = all.filter(({ keyspace }) => keyspace.find(IMPORT_STATE_KEY)?.type === 'hash');
    if (homes.length === 0) return undefined;
    const states = homes.map(({ keyspace }) => openHash(keyspace, IMPORT_STATE_KEY));
    // Only database 0 holds the state of a copy of all databases, so the user of another one cannot claim them.
    const first = states[homes.findIndex(({ storage }) => storage.index === 0)];
    // A copy that release 0.6.0 has begun records its scope only in its checkpoint.
    const coversAll =
      first?.get(SCOPE_FIELD) === 'all' || first?.get('checkpoint')?.includes('"database":"all"') === true;
    return new LiveImports(
      coversAll ? 'all' : homes.map(({ storage }) => storage.index),
      states.flatMap((state) => state.get(ANNOUNCED_FIELD) ?? []),
      count,
    );
  }

  private constructor(databases: LiveImports['databases'], announced: readonly string[], count: number) {
    this.databases = databases;
    this.#announced = announced;
    this.#databaseCount = count;
  }

  /** Each request of the importer names the state of its copy, or has been announced there. */
  isFromImporter(request: QueuedCommand): boolean {
    return this.#commandsOf(request, 0).some(
      ({ command, args }) =>
        args.includes(IMPORT_STATE_KEY) || this.#announced.includes(announcement(command.name, args)),
    );
  }

  /** Whether a request that starts in `database` may change a copy. Scripts can reach further. */
  isDisturbedBy(request: QueuedCommand, database = 0): boolean {
    return this.#commandsOf(request, database).some((placed) => this.#disturbs(placed));
  }

  #disturbs({ command, args, database }: PlacedCommand): boolean {
    const { databases } = this;
    const { name, routing } = command;
    // All databases share the function libraries.
    if (writesFunctions(command)) return databases === 'all';
    if (!mayWriteKeys(command)) return false;
    // A flush that discards a whole copy also deletes its state, which stops the importer with an error.
    if (name === 'FLUSHALL') return false;
    if (databases === 'all') return true;
    if (name === 'FLUSHDB') return false;
    const written = routing.swapsDatabases ? args.map(Number) : [database, command.targetDatabase?.(args)];
    return databases.some((each) => written.includes(each));
  }

  *#commandsOf({ code, args }: QueuedCommand, database: number): Generator<PlacedCommand> {
    if (namesDatabase(code)) {
      const inner = decodeInDatabase(args);
      return yield* this.#commandsOf(inner, inner.database);
    }
    if (!isWrapper(code)) return yield { command: knownCommand(code), args, database };
    let selected = database;
    for (const inner of wrappedCommands(code, args)) {
      const index = inner.code === INTERNAL.select ? parseInteger(inner.args[0] ?? '') : undefined;
      if (typeof index === 'number' && index >= 0 && index < this.#databaseCount) selected = index;
      yield* this.#commandsOf(inner, selected);
    }
  }
}

export function writesFunctions({ name, access }: Command): boolean {
  return name.startsWith('kv.function.') && access === 'write';
}

export function mayWriteKeys({ code, group, flags }: Command): boolean {
  return (
    OTHER_WRITES.has(code) || (flags.includes('write') && group !== 'internal' && group !== 'transactions')
  );
}
