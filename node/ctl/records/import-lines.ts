/** Parses the JSON lines of `paxosctl import`. Errors name the line and the reason. */
import { isUtf8 } from 'node:buffer';
import { type CollectionPart, parseCollection } from './collection-line.ts';
import { type DatabaseChoice, targetOf } from './database-choice.ts';
import { quoted } from '../keys/json-bytes.ts';
import { DIALECT_FIELD, type DialectRecord, parseDialect } from './dialect-command.ts';
import { ExportMarks, type Mark, MARK_FIELD } from './export-marks.ts';
import { type IndexCommand, parseIndex } from './index-command.ts';
import { LIBRARY_FIELD, type LibraryRecord } from './libraries.ts';
import { badLine, LineFields } from './line-fields.ts';

export interface ImportedKey {
  /** The line number, which is absent if the key comes from Redis. */
  readonly line?: number;
  /** The database of the cluster that gets the key. The default is 0. */
  readonly database?: number;
  /** The key, with one byte per character. */
  readonly key: string;
  /** The value of a string, or some elements of a collection. */
  readonly value: string | CollectionPart;
  readonly expiresAtMs: number | undefined;
}

export interface ImportedData {
  readonly format: 'json' | 'rdb';
  readonly items: AsyncIterable<ImportedKey>;
  /** The source code of the function libraries. The list is complete once all items have been read. */
  readonly libraries: readonly string[];
  /** The search indexes. This list, too, is complete once all items have been read. */
  readonly indexes?: readonly IndexCommand[];
  /** Returns the default dialect of search, if the source states it. Call it after reading all items. */
  readonly dialect?: () => number | undefined;
  /** Returns why indexes or the dialect of the source are missing here. Call it after reading all items. */
  readonly searchProblems?: () => readonly string[];
  /** Returns how many indexes an RDB file defines in a form that only their module can read. */
  readonly unreadIndexes?: () => number;
  /** Describes other data of the source that is missing here. Reading the items may add more. */
  readonly omissions?: readonly string[];
  /** The highest database of the cluster that will get keys, if that is known in advance. */
  readonly highestDatabase?: number;
  readonly warnings?: readonly string[];
}

export type ImportedRecord = ImportedKey | IndexCommand | DialectRecord | LibraryRecord;

interface MarkRecord {
  readonly mark: Mark;
}

/** This fits an exported page that ends with the longest value or element as base64. */
const LINE_BYTES_MAX = 400 * 1024 * 1024;

const NEWLINE = 10;
const BLANKS = Buffer.from(' \t\r');

/** Describes where a key came from, for error messages. */
export function originOf({
  line,
  database = 0,
  key,
}: Pick<ImportedKey, 'line' | 'database' | 'key'>): string {
  if (line !== undefined) return `line ${line}`;
  return database === 0 ? `key ${quoted(key)}` : `key ${quoted(key)} for database ${database}`;
}

/** Distinguishes the keys of the same name in different databases. */
export function identityOf({ database = 0, key }: Pick<ImportedKey, 'database' | 'key'>): string {
  return `${database} ${key}`;
}

/** Throws `CommandFailure` at the first invalid line. */
export async function* importedLines(
  chunks: AsyncIterable<Buffer>,
  choice: DatabaseChoice,
): AsyncGenerator<ImportedRecord> {
  const marks = new ExportMarks();
  let line = 0;
  /** The type and key of the collection that the next line must continue. */
  let open: string | undefined;
  for await (const bytes of linesOf(chunks)) {
    line += 1;
    if (bytes.every((byte) => BLANKS.includes(byte))) continue;
    const imported = parseLine(line, bytes, marks.isWithinExport);
    const part = 'key' in imported && typeof imported.value !== 'string' ? imported.value : undefined;
    const name = 'key' in imported ? `${part?.type} ${identityOf(imported)}` : undefined;
    if (open !== undefined && open !== name)
      throw badLine(line, 'it must have the key and type of the line before, which has "more"');
    open = part?.more === true ? name : undefined;
    if ('mark' in imported) marks.add(line, imported.mark);
    else if (DIALECT_FIELD in imported || LIBRARY_FIELD in imported) yield imported;
    else {
      const database = targetOf(imported.database ?? 0, choice);
      if (database !== undefined) yield { ...imported, database };
    }
  }
  marks.finish();
  if (open !== undefined) throw badLine(line, 'it has "more", but no line follows: the export is incomplete');
}

/** Yields the lines without their LF. The last line does not need one. */
async function* linesOf(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let begun: Buffer[] = [];
  let bytes = 0;
  let line = 1;
  for await (const chunk of chunks) {
    let start = 0;
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, start)) {
      yield Buffer.concat([...begun, chunk.subarray(start, end)]);
      begun = [];
      bytes = 0;
      line += 1;
      start = end + 1;
    }
    begun.push(chunk.subarray(start));
    bytes += chunk.length - start;
    if (bytes > LINE_BYTES_MAX) throw badLine(line, `it is longer than ${LINE_BYTES_MAX} bytes`);
  }
  if (bytes > 0) yield Buffer.concat(begun);
}

function parseLine(line: number, bytes: Buffer, isExported: boolean): ImportedRecord | MarkRecord {
  if (!isUtf8(bytes)) throw badLine(line, 'it is not valid UTF-8');
  let record: unknown;
  try {
    record = JSON.parse(bytes.toString('utf8'));
  } catch (error) {
    throw badLine(line, `it must be JSON such as {"key":"a","value":"b"}: ${(error as Error).message}`);
  }
  return parseRecord(line, record, isExported);
}

export function parseRecord(line: number, record: unknown, isExported: boolean): ImportedRecord | MarkRecord {
  return LineFields.read(line, record, isExported, (fields) => {
    if (!fields.has('key') && fields.has(MARK_FIELD)) return parseMark(fields);
    if (!fields.has('key') && fields.has(LIBRARY_FIELD)) return { library: fields.bytes(LIBRARY_FIELD) };
    if (!fields.has('key') && fields.has(DIALECT_FIELD)) return parseDialect(fields);
    // The output of `paxosctl list` has this field, which is ignored.
    fields.get('revision');
    const database = fields.has('db') ? fields.get('db') : 0;
    if (typeof database !== 'number' || !Number.isSafeInteger(database) || database < 0)
      throw fields.bad('db', 'must be the number of a database');
    if (!fields.has('key') && fields.has('index')) return parseIndex(fields, database);
    const key = fields.bytes('key');
    const value = fields.has('type') ? parseCollection(fields) : fields.bytes('value');
    return { line, database, key, value, expiresAtMs: fields.expiry() };
  });
}

function parseMark(fields: LineFields): MarkRecord {
  const mark = fields.get(MARK_FIELD);
  if (mark === 'begin' || mark === 'end') return { mark };
  throw fields.bad(MARK_FIELD, 'must be "begin" or "end"');
}
