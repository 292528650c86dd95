/** An RDB file has no indexes that paxosctl can read, so they come from a file of commands beside it. */
import { createReadStream, existsSync } from 'node:fs';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { counted } from '../../lib/counted.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import { type DatabaseChoice, targetOf } from '../records/database-choice.ts';
import { dialectCommand } from '../records/dialect-command.ts';
import type { ImportedData } from '../records/import-lines.ts';
import { INDEX_SUFFIX, type IndexCommand } from '../records/index-command.ts';
import { badLine } from '../records/line-fields.ts';
import { canonicalArguments } from '../search/index-info.ts';
import { fileTransactions } from './command-file.ts';

interface IndexFile {
  readonly indexes: IndexCommand[];
  dialect?: number;
}

/** `file` is undefined for standard input. Throws `CommandFailure`. */
export async function withIndexFile(
  rdb: ImportedData,
  file: string | undefined,
  choice: DatabaseChoice,
): Promise<ImportedData> {
  const name = `${file ?? 'FILE'}${INDEX_SUFFIX}`;
  const found: IndexFile =
    file !== undefined && existsSync(name) ? await readIndexFile(name) : { indexes: [] };
  const indexes = found.indexes.flatMap((index) => {
    const database = targetOf(index.database, choice);
    return database === undefined ? [] : [{ ...index, database }];
  });
  const searchProblems = (): string[] => {
    const unread = rdb.unreadIndexes?.() ?? 0;
    // Redis has indexes only in database 0.
    if (unread <= found.indexes.length || targetOf(0, choice) === undefined) return [];
    return [
      `the file defines search indexes (${unread}), which only their module can read. Copy the running server with --from, or put ${counted(unread, 'FT.CREATE command')} and the default dialect into ${name}`,
    ];
  };
  // The dialect applies to the whole cluster, so a single database includes it only if it has an index.
  const dialect = () => (choice === 'all' || indexes.length > 0 ? found.dialect : undefined);
  return { ...rdb, indexes, dialect, searchProblems };
}

async function readIndexFile(name: string): Promise<IndexFile> {
  const found: IndexFile = { indexes: [] };
  try {
    for await (const commands of fileTransactions(createReadStream(name), () => undefined))
      for (const { line, words } of commands) {
        const [command, index = '', ...args] = words;
        const dialect = [1, 2, 3, 4].find(
          (each) => dialectCommand(each).join(' ') === words.join(' ').toUpperCase(),
        );
        if (dialect !== undefined) found.dialect = dialect;
        else if (command === 'FT.CREATE') {
          const checked = canonicalArguments(args);
          if (checked instanceof ErrorReply) throw badLine(line, checked.message);
          found.indexes.push({ database: words.database ?? 0, name: index, args });
        } else if (command !== 'SELECT')
          throw badLine(line, 'it must be FT.CREATE, SELECT or FT.CONFIG SET DEFAULT_DIALECT');
      }
  } catch (error) {
    throw error instanceof CommandFailure
      ? new CommandFailure(error.exitCode, `${name}: ${error.message}`)
      : error;
  }
  return found;
}
