/** Executes the commands of a file, each exactly once. */
import { ErrorReply } from '../../lib/redis/reply.ts';
import {
  executeBatch,
  type Part,
  repliesTo,
  type SplitPolicy,
  UnitRefused,
} from '../redis/batch-execution.ts';
import { CommandBatch } from '../redis/command-batch.ts';
import { type DatabaseCommand, databasesUsedBy } from '../redis/database-commands.ts';
import { ClusterDatabases } from '../keys/cluster-databases.ts';
import type { FileCommand } from './command-file.ts';
import type { Invocation } from '../cli/command.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, throwIfInterrupted } from '../../lib/cli/failure.ts';
import { Progress } from '../../lib/cli/progress.ts';
import { withoutConflicts } from './conflicts.ts';
import { ImportSessions } from './import-sessions.ts';
import { badLine } from '../records/line-fields.ts';
import { unstatedDialectWarning } from '../search/default-dialect.ts';
import { type Route, routeOf } from './sharding/command-route.ts';

interface FailedLine {
  readonly line: number;
  readonly message: string;
}

class CommandImporter {
  executed = 0;
  lastLine = 0;
  readonly #sessions: ImportSessions;
  readonly #policy: SplitPolicy;
  readonly #failures: FailedLine[] = [];
  #batch = new CommandBatch();
  #lines: number[] = [];
  /** All commands of a batch go to the same place. */
  #route: Route = 'home';

  constructor(sessions: ImportSessions, policy: SplitPolicy) {
    this.#sessions = sessions;
    this.#policy = policy;
  }

  hasRoomFor(unit: readonly DatabaseCommand[], route: Route): boolean {
    return this.#lines.length === 0 || (route === this.#route && this.#batch.hasRoomFor(unit));
  }

  add(commands: readonly FileCommand[], route: Route): void {
    this.#route = route;
    // The cluster port has no other databases, and a command for all shards does not depend on its database.
    this.#batch.add(commands.map(({ words }) => (route === 'everywhere' ? [...words] : words)));
    for (const { line } of commands) this.#lines.push(line);
  }

  /** The whole batch is executed even if a line fails, and even if it takes several transactions. */
  async flush(): Promise<void> {
    const [failures, before] = [this.#failures, this.executed];
    for (const session of this.#sessions.sessionsFor(this.#route)) {
      // A command for all shards counts once.
      this.executed = before;
      await executeBatch(session, this.#batch, this.#policy, (part) => this.#apply(part)).catch(
        (error: unknown) => {
          const cause = error instanceof UnitRefused ? refusedTransaction(this.#lines, error) : error;
          if (failures.length === 0 || !(cause instanceof CommandFailure)) throw cause;
          throw new CommandFailure(
            cause.exitCode,
            `${describe(failures)}; then ${cause.message}`,
            cause.hint,
          );
        },
      );
    }
    if (failures.length > 0) throw new CommandFailure(EXIT.no, describe(failures));
    if (this.#route === 'everywhere') await this.#sessions.requireSameShards();
    this.#batch = new CommandBatch();
    this.#lines = [];
  }

  async #apply(part: Part): Promise<void> {
    const own = this.#lines.slice(part.start, part.end);
    const replies = await repliesTo(part).catch((error: unknown) => {
      if (!(error instanceof CommandFailure) || error.exitCode === EXIT.refused) throw error;
      throw new CommandFailure(
        error.exitCode,
        `${error.message}; lines ${own[0]} to ${own.at(-1)} may have been executed`,
      );
    });
    for (const [index, line] of own.entries()) {
      const reply = replies[index];
      if (!(reply instanceof ErrorReply)) this.executed += 1;
      else if (this.#route !== 'everywhere' || !this.#failures.some((each) => each.line === line))
        this.#failures.push({ line, message: reply.message });
      this.lastLine = line;
    }
  }
}

export interface CommandFile {
  readonly transactions: AsyncIterable<readonly FileCommand[]>;
  /** The import does not begin unless the cluster has this database. */
  readonly highestDatabase: number;
  /** Reads the file once more. It is undefined for a pipe. */
  readonly reread: (() => AsyncIterable<readonly FileCommand[]>) | undefined;
  /** Whether an export may replace keys and libraries. */
  readonly replaces: boolean;
}

/** Executes the commands and prints the result. A `CommandFailure` says how far the import got. */
export async function importCommands(
  { transactions, highestDatabase, reread, replaces }: CommandFile,
  policy: SplitPolicy,
  { connections, signal, output }: Invocation,
): Promise<void> {
  const sessions = await ImportSessions.open({ connections, signal });
  const databases = new ClusterDatabases((database) => sessions.home.hasDatabase(database));
  const progress = new Progress(output.streams, 'import');
  const importer = new CommandImporter(sessions, policy);
  const names = new Set<string | undefined>();
  const flush = async (): Promise<void> => {
    throwIfInterrupted(signal);
    await importer.flush();
    progress.show(undefined, `${importer.executed} commands`);
  };
  const checked = (all: CommandFile['transactions']): CommandFile['transactions'] =>
    replaces ? all : withoutConflicts(all, sessions, (database) => databases.has(database));
  try {
    await databases.require(highestDatabase);
    for await (const commands of reread && (sessions.isSharded || !replaces) ? checked(reread()) : []) {
      throwIfInterrupted(signal);
      if (sessions.isSharded) requireRoute(commands);
    }
    for await (const commands of reread ? transactions : checked(transactions)) {
      const unit = commands.map(({ words }) => words);
      const route = sessions.isSharded ? requireRoute(commands) : 'home';
      for (const database of new Set(unit.flatMap(databasesUsedBy))) await databases.require(database);
      if (!importer.hasRoomFor(unit, route)) await flush();
      importer.add(commands, route);
      for (const [name] of unit) names.add(name);
    }
    await flush();
    const isUnstated = names.has('FT.CREATE') && !names.has('FT.CONFIG');
    const warning = isUnstated ? await unstatedDialectWarning(sessions.home) : undefined;
    if (warning !== undefined) output.warn(warning);
  } catch (error) {
    const { executed, lastLine } = importer;
    if (!(error instanceof CommandFailure) || lastLine === 0) throw error;
    const exitCode = error.exitCode === EXIT.refused ? EXIT.no : error.exitCode;
    throw new CommandFailure(
      exitCode,
      `${error.message} (so far: ${executed} commands executed, up to line ${lastLine})`,
      error.hint,
    );
  } finally {
    progress.end();
    await sessions.close([]);
  }
  output.result({ commands: importer.executed }, `${importer.executed} commands executed`);
}

function requireRoute(commands: readonly FileCommand[]): Route {
  const route = routeOf(commands.map(({ words }) => words));
  if (route instanceof ErrorReply)
    throw badLine(commands[0]?.line ?? 0, `the cluster is sharded: ${route.message}`);
  return route;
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
