/** `paxosctl export`: writes keys, values and expiry times as JSON lines or Redis commands. */
import { InvalidInput } from '../../src/errors.ts';
import { percentEncode } from '../../src/http/transport/percent-encoding.ts';
import type { CollectionPage } from '../../src/http/keys/collection-page.ts';
import { CollectionReader } from '../keys/collection-reader.ts';
import type { Command } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../src/cli/exit-code.ts';
import { parseRecord } from '../import/import-lines.ts';
import { KeyCommands } from '../import/key-commands.ts';
import { encodeCommands } from '../../src/redis/encode-commands.ts';
import { bytesIn, printable } from '../keys/json-bytes.ts';
import { BASE64, keyOf } from '../keys/key-argument.ts';
import { openOutputFile, checkOutputFile, STANDARD_STREAM, printSummary } from '../../src/cli/output-file.ts';
import { type ListedItem, RetryingClient } from '../client/retrying-client.ts';
import { Progress } from '../../src/cli/progress.ts';

/** Collections whose first pages are read at the same time. Most have only one. */
const READS_MAX = 32;
/** Lines are written together, up to about this length. */
const UNWRITTEN_CHARS_MAX = 1024 * 1024;

interface Format {
  readonly encoding: BufferEncoding;
  /** `record` is a string or a part of a collection, as in a JSON line. */
  textOf(record: object): string;
}

class Exporter {
  keys = 0;
  /** See `CollectionReader.isTorn`. */
  readonly torn: string[] = [];
  readonly #server: RetryingClient;
  readonly #format: Format;
  readonly #write: (bytes: Buffer) => Promise<void>;
  #unwritten = '';

  constructor(server: RetryingClient, format: Format, write: (bytes: Buffer) => Promise<void>) {
    this.#format = format;
    this.#server = server;
    this.#write = write;
  }

  async add(items: readonly ListedItem[]): Promise<void> {
    for (let start = 0; start < items.length; start += READS_MAX) {
      const begun = items.slice(start, start + READS_MAX).map(async (item) => {
        if (item.type === undefined) return { item };
        const reader = new CollectionReader(
          this.#server,
          (bytesIn({ ...item }, 'key') as Buffer).latin1Slice(),
        );
        return { item, reader, first: await reader.next() };
      });
      for (const { item, reader, first } of await Promise.all(begun)) {
        if (reader === undefined) this.#unwritten += this.#format.textOf(recordOf(item));
        else await this.#addCollection(item, reader, first);
        if (reader === undefined || first !== undefined) this.keys += 1;
      }
    }
    await this.#flush();
  }

  async #addCollection(
    { key, keyEncoding }: ListedItem,
    reader: CollectionReader,
    first: CollectionPage | undefined,
  ): Promise<void> {
    for (let page = first; page !== undefined;) {
      const { type, elements, stream, expiresAtMs } = page;
      page = await reader.next();
      const more = page === undefined ? undefined : true;
      this.#unwritten += this.#format.textOf({ key, keyEncoding, type, elements, stream, expiresAtMs, more });
      if (this.#unwritten.length > UNWRITTEN_CHARS_MAX) await this.#flush();
    }
    if (reader.isTorn) this.torn.push(printable({ key, keyEncoding }, 'key'));
  }

  async #flush(): Promise<void> {
    if (this.#unwritten !== '') await this.#write(Buffer.from(this.#unwritten, this.#format.encoding));
    this.#unwritten = '';
  }
}

export const EXPORT: Command = {
  name: 'export',
  operands: [{ name: 'FILE', optional: true, isFile: true }],
  summary: 'Write keys, values and expiry times as JSON lines or Redis commands',
  notes:
    'Writes keys of all types to FILE or to standard output. Reads up to 1000 keys or elements at a time, so they may differ in age; for a consistent copy, use backup. Exits with 1, and names the keys, if a change between two pages may have moved elements. Scripts, functions and users are not keys: only a backup has them.\n' +
    'JSON: {"key":…,"value":…}, with "expiresAtMs" if the key expires, and with "keyEncoding":"base64" or "valueEncoding":"base64" for bytes that are not UTF-8. A collection has "type" and "elements" as in the HTTP API, and "more":true if the next line continues it. Streams keep their groups and pending entries, but not consumers without pending entries, or pending entries that were deleted.',
  options: [
    { name: 'prefix', value: 'PREFIX', help: 'export only the keys with this prefix' },
    BASE64,
    { name: 'format', value: 'FORMAT', help: 'json, or resp for redis-cli --pipe', fallback: 'json' },
  ],
  async run({ operands: [file = STANDARD_STREAM], line, output, connections, signal }): Promise<ExitCode> {
    const format = formatNamed(line.text('format'));
    checkOutputFile(file);
    const prefix = percentEncode(keyOf(line, line.text('prefix') ?? ''));
    const server = new RetryingClient(connections, signal);
    const target = await openOutputFile(file);
    const progress = new Progress(output.streams, 'export');
    const exporter = new Exporter(server, format, (bytes) => target.write(bytes));
    try {
      for await (const items of server.pages(prefix, '&values=true&deadlines=true')) {
        await exporter.add(items);
        progress.show(undefined, `${exporter.keys} keys`);
      }
      await target.finish();
    } catch (error) {
      await target.discard();
      throw error;
    } finally {
      progress.end();
    }
    const { keys, torn } = exporter;
    if (torn.length === 0) {
      printSummary(output, file, { file, keys }, `exported ${keys} keys`);
      return EXIT.ok;
    }
    const text = `exported ${keys} keys, but these changed while they were read, and may lack or repeat elements: ${torn.join(', ')}. Use paxosctl backup for a consistent copy`;
    printSummary(output, file, { file, keys, changed: torn }, text);
    return EXIT.no;
  },
};

function recordOf({ key, keyEncoding, value, valueEncoding, expiresAtMs }: ListedItem): object {
  return { key, keyEncoding, value, valueEncoding, expiresAtMs };
}

function formatNamed(name: string | undefined): Format {
  if (name === 'json') return { encoding: 'utf8', textOf: (record) => `${JSON.stringify(record)}\n` };
  if (name !== 'resp') throw new InvalidInput('--format', name, 'must be json or resp');
  const commands = new KeyCommands({ replaces: true });
  return { encoding: 'latin1', textOf: (record) => encodeCommands(commands.of(parseRecord(0, record))) };
}
