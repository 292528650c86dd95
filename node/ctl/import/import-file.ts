/** Detects the format of the input of `paxosctl import` from its first bytes. */
import { BASE_FILE_OMISSION } from './append-only-files.ts';
import { ByteInput } from '../redis/byte-input.ts';
import { type FileCommand, fileTransactions } from './command-file.ts';
import type { DatabaseChoice } from '../records/database-choice.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import {
  type ImportedData,
  type ImportedKey,
  importedLines,
  type ImportedRecord,
} from '../records/import-lines.ts';
import { badLine } from '../records/line-fields.ts';
import type { WarnOfLine } from '../records/line-warnings.ts';
import { RDB_HEADER } from '../../lib/redis/rdb/versions.ts';
import { RdbReader } from '../rdb/rdb-reader.ts';
import type { SkipKey } from '../rdb/values.ts';
import { DIALECT_FIELD } from '../records/dialect-command.ts';
import { LIBRARY_FIELD } from '../records/libraries.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import type { IndexCommand } from '../records/index-command.ts';
import { canonicalArguments } from '../search/index-info.ts';

export type ImportFile =
  | { readonly format: 'commands'; readonly items: AsyncIterable<readonly FileCommand[]> }
  | ImportedData;

const START_BYTES = 16;
const BYTE_ORDER_MARK = '\xef\xbb\xbf';

/** Throws `CommandFailure`. */
export async function openImportFile(
  chunks: AsyncIterable<Buffer>,
  warn: WarnOfLine,
  choice: DatabaseChoice = 'all',
  skip?: SkipKey,
): Promise<ImportFile> {
  const input = new ByteInput(chunks);
  if ((await input.peek(3)) === BYTE_ORDER_MARK) await input.read((cursor) => cursor.skip(3));
  let start = await input.peek(START_BYTES);
  for (let bytes = START_BYTES; start.length === bytes && start.trim() === ''; bytes *= 2)
    start = await input.peek(2 * bytes);
  if (start.startsWith('\x1f\x8b'))
    throw badLine(1, 'it is compressed by gzip: gzip -dc FILE | paxosctl import');
  if (/^(?:\xff\xfe|\xfe\xff)/.test(start) || start.slice(0, 2).includes('\0'))
    throw badLine(1, 'it is UTF-16: save it as UTF-8');
  if (RDB_HEADER.test(start)) {
    const reader = new RdbReader(input, choice, skip);
    const omissions: string[] = [];
    return {
      format: 'rdb',
      items: wholeFile(reader, input, omissions),
      libraries: reader.libraries,
      unreadIndexes: () => reader.searchIndexes,
      omissions,
    };
  }
  if (/^\s*\[/.test(start))
    throw badLine(
      1,
      "the file is a JSON array, but it must have one object on each line: jq -c '.[]' FILE | paxosctl import",
    );
  if (/^\s*\{[ \t]*\r?\n/.test(start))
    throw badLine(
      1,
      'the object spans several lines, but each must be on one line: jq -c . FILE | paxosctl import',
    );
  if (/^\s*(?:\{|$)/.test(start)) {
    const indexes: IndexCommand[] = [];
    const dialects: number[] = [];
    const libraries: string[] = [];
    const items = keysOf(importedLines(input.rest(), choice), indexes, dialects, libraries);
    // The dialect applies to the whole cluster, so a single database includes it only if it has an index.
    const dialect = () => (choice === 'all' || indexes.length > 0 ? dialects.at(-1) : undefined);
    return { format: 'json', items, libraries, indexes, dialect };
  }
  if (choice !== 'all' && choice.source !== undefined)
    throw new CommandFailure(
      EXIT.usage,
      '--database needs an RDB file, JSON lines or --from: commands are executed as they are',
      'paxosctl import --help',
    );
  return {
    format: 'commands',
    items: fileTransactions(input.rest(), warn, choice === 'all' ? undefined : choice.target),
  };
}

/** Yields the keys, and adds the other records to their lists once they are validated. */
async function* keysOf(
  lines: AsyncIterable<ImportedRecord>,
  indexes: IndexCommand[],
  dialects: number[],
  libraries: string[],
): AsyncGenerator<ImportedKey> {
  for await (const item of lines) {
    if ('key' in item) yield item;
    else if (DIALECT_FIELD in item) dialects.push(item.searchDialect);
    else if (LIBRARY_FIELD in item) libraries.push(item.library);
    else {
      const checked = canonicalArguments(item.args);
      if (checked instanceof ErrorReply) throw badLine(item.line ?? 0, checked.message);
      indexes.push(item);
    }
  }
}

async function* wholeFile(
  reader: RdbReader,
  input: ByteInput,
  omissions: string[],
): AsyncGenerator<ImportedKey> {
  yield* reader.keys();
  if (reader.properties.get('aof-base') === '1') omissions.push(BASE_FILE_OMISSION);
  // `redis-cli --rdb -` leaves the end-of-transfer marker in the file.
  if (/^(?:[0-9a-f]{40})?$/.test(await input.peek(41))) return;
  throw new CommandFailure(
    EXIT.no,
    'more data follows the RDB data, as in an append-only file',
    'start a Redis server on this file, and copy it with --from',
  );
}
