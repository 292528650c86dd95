/** Tells by its first bytes what the input of `paxosctl import` is. */
import { ByteInput } from './byte-input.ts';
import { type FileCommand, fileTransactions } from './command-file.ts';
import { EXIT } from './exit-code.ts';
import { CommandFailure } from './failure.ts';
import { type ImportedKey, importedKeys } from './import-lines.ts';
import type { ImportedData } from './key-importer.ts';
import { badLine } from './line-fields.ts';
import { RDB_HEADER, RdbReader } from './rdb/rdb-reader.ts';

export type ImportFile =
  | { readonly format: 'commands'; readonly items: AsyncIterable<readonly FileCommand[]> }
  | ImportedData;

const START_BYTES = 16;
const BYTE_ORDER_MARK = '\xef\xbb\xbf';

/** `database` is for RDB files. Throws `CommandFailure`. */
export async function openImportFile(chunks: AsyncIterable<Buffer>, database?: number): Promise<ImportFile> {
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
    const reader = new RdbReader(input, database);
    return { format: 'rdb', items: wholeFile(reader, input), libraries: reader.libraries };
  }
  if (/^\s*(?:[{[]|$)/.test(start))
    return { format: 'json', items: importedKeys(input.rest()), libraries: [] };
  return { format: 'commands', items: fileTransactions(input.rest()) };
}

async function* wholeFile(reader: RdbReader, input: ByteInput): AsyncGenerator<ImportedKey> {
  yield* reader.keys();
  // `redis-cli --rdb -` leaves the mark that ends a transfer.
  if (/^(?:[0-9a-f]{40})?$/.test(await input.peek(41))) return;
  throw new CommandFailure(
    EXIT.no,
    'more data follows the RDB data, as in an append-only file',
    'start a Redis on this file, and copy it with --from',
  );
}
