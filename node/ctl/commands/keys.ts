/** `paxosctl get`, `put` and `del`. */
import { readFileSync } from 'node:fs';
import { KeyApi, type StoredValue } from '../../client/key-api.ts';
import type { CommandLine, OptionSpec } from '../../lib/cli/command-line.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { parseTtl } from '../../src/servers/http/transport/query.ts';
import { FailFastTransport } from '../client/key-transport.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { deletePrefix } from './del-prefix.ts';
import { printCollection } from './get-collection.ts';
import { DATABASE, databaseOf } from '../keys/database-option.ts';
import { bytesFields } from '../keys/json-bytes.ts';
import { BASE64, parseKey } from '../keys/key-argument.ts';
import { isRefusal } from '../client/problem.ts';

const IF_REVISION: OptionSpec = {
  name: 'if-revision',
  value: 'N',
  help: 'require the key to be at this revision; 0 means that the key must not exist',
};

/** If VALUE is this, the value is read from standard input. */
const FROM_STDIN = '-';

export const GET: Command = {
  name: 'get',
  operands: [{ name: 'KEY' }],
  summary: 'Print the value of a key, or the elements of a collection',
  notes:
    'Prints the exact bytes of a string. On a terminal, control characters are escaped. ' +
    'Exits with 1 if the key does not exist.\n' +
    'Prints a collection with one element per line. The parts of an element, such as a hash field and its ' +
    'value, are separated by tabs. Each part is quoted in the same way as a key in paxosctl list. With ' +
    '--output json, each line holds one page of elements. A change to the collection during the read can ' +
    'cause missing or repeated elements. If that may have happened, the command exits with 1.',
  options: [
    { name: 'limit', value: 'N', help: 'print at most N elements of a collection' },
    DATABASE,
    BASE64,
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { operands, line, output } = invocation;
    const limit = line.has('limit') ? line.integer('limit', 1, 2 ** 32) : Number.POSITIVE_INFINITY;
    const key = keyOperand(line, operands);
    let stored: StoredValue;
    try {
      stored = await keyApi(invocation).get(key);
    } catch (error) {
      if (!isRefusal(error, 404, 409)) throw error;
      if (error.status === 409) return await printCollection(invocation, key, limit);
      output.no(
        { ...bytesFields('key', key), value: null, revision: null },
        `key ${JSON.stringify(operands[0])} does not exist`,
      );
      return EXIT.no;
    }
    const { value, revision, expiresAtMs } = stored;
    if (output.json) {
      output.value({
        ...bytesFields('key', key),
        ...bytesFields('value', Buffer.from(value)),
        revision,
        expiresAtMs,
      });
    } else {
      output.bytes(value);
    }
    return EXIT.ok;
  },
};

export const PUT: Command = {
  name: 'put',
  operands: [{ name: 'KEY' }, { name: 'VALUE' }],
  summary: 'Set a key',
  notes: 'If VALUE is -, reads the value from standard input.',
  options: [
    { name: 'ttl', value: 'TIME', help: 'TTL of the key, such as 30s or 1500ms' },
    IF_REVISION,
    DATABASE,
    BASE64,
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { operands, line } = invocation;
    const key = keyOperand(line, operands);
    const [, text = ''] = operands;
    const value = text === FROM_STDIN ? readFileSync(0) : text;
    const ttl = line.text('ttl');
    const ttlMs = ttl === undefined ? undefined : parseTtl('--ttl', ttl);
    const options = { ttlMs, ifRevision: expectedRevision(line) };
    return await reportWrite(invocation, key, async (api) => (await api.put(key, value, options)).revision);
  },
};

export const DEL: Command = {
  name: 'del',
  operands: [{ name: 'KEY' }],
  summary: 'Delete a key, or all keys with a prefix',
  notes:
    'Exits with 1 if the key does not exist. With --prefix but without --yes, only counts the keys and ' +
    'exits with 4. If a deletion by prefix is interrupted, run the command again.',
  options: [
    IF_REVISION,
    { name: 'prefix', help: 'KEY is a prefix; "" matches every key' },
    { name: 'yes', help: 'with --prefix: delete the keys instead of counting them' },
    DATABASE,
    BASE64,
  ],
  async run(invocation): Promise<ExitCode> {
    const { operands, line } = invocation;
    const ifRevision = expectedRevision(line);
    if (line.has('prefix')) {
      if (line.has('if-revision'))
        throw new InvalidInput(
          '--if-revision',
          line.text('if-revision'),
          'must not be given together with --prefix',
        );
      const [text = ''] = operands;
      return await deletePrefix(invocation, parseKey(line, text), text);
    }
    if (line.has('yes')) throw new InvalidInput('--yes', undefined, 'must be given together with --prefix');
    const key = keyOperand(line, operands);
    return await reportWrite(invocation, key, (api) => api.delete(key, { ifRevision }));
  },
};

function keyApi({ connections, line, signal }: Invocation): KeyApi {
  return new KeyApi(new FailFastTransport(connections, signal), databaseOf(line));
}

/** `write` returns the revision of its change. A missing key or a failed condition is a negative result. */
async function reportWrite(
  invocation: Invocation,
  key: Buffer,
  write: (api: KeyApi) => Promise<number>,
): Promise<ExitCode> {
  const { output } = invocation;
  try {
    const revision = await write(keyApi(invocation));
    output.result({ ...bytesFields('key', key), changed: true, revision }, `revision ${revision}`);
    return EXIT.ok;
  } catch (error) {
    if (!isRefusal(error, 404, 412)) throw error;
    output.no(
      { ...bytesFields('key', key), changed: false, reason: error.detail },
      `not changed: ${error.detail}`,
    );
    return EXIT.no;
  }
}

/** Throws `InvalidInput` for an empty key, which is usually an unset variable of a script. */
function keyOperand(line: CommandLine, [text = '']: readonly string[]): Buffer {
  if (text === '') throw new InvalidInput('KEY', text, 'must not be empty');
  return parseKey(line, text);
}

function expectedRevision(line: CommandLine): number | undefined {
  const revision = line.text(IF_REVISION.name);
  if (revision === undefined) return undefined;
  if (!/^\d{1,15}$/.test(revision))
    throw new InvalidInput('--if-revision', revision, 'must be a revision, or 0');
  return Number(revision);
}
