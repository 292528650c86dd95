/** `paxosctl get`, `put` and `del`. */
import { readFileSync } from 'node:fs';
import type { CommandLine, OptionSpec } from '../../src/cli/command-line.ts';
import { InvalidInput } from '../../src/errors.ts';
import { parseTtl } from '../../src/http/transport/query.ts';
import { askClientEndpoint } from '../client/client-endpoint.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../src/cli/exit-code.ts';
import { deletePrefix } from './del-prefix.ts';
import { printCollection } from './get-collection.ts';
import { bytesFields } from '../keys/json-bytes.ts';
import { BASE64, keyAddress, keyOf } from '../keys/key-argument.ts';
import { failureOf, problemOf } from '../client/problem.ts';

const IF_REVISION: OptionSpec = {
  name: 'if-revision',
  value: 'N',
  help: 'only if the key is at this revision; 0: only if it does not exist',
};

/** As VALUE: read it from standard input. */
const FROM_INPUT = '-';

export const GET: Command = {
  name: 'get',
  operands: [{ name: 'KEY' }],
  summary: 'Print the value of a key, or the elements of a collection',
  notes:
    'Prints the exact bytes of a string. Exits with 1 if the key does not exist.\n' +
    'Prints a collection with one element per line, its parts separated by tabs and quoted as in list; with --output json, one page of elements per line. Exits with 1 if a change between two pages may have moved elements.',
  options: [{ name: 'limit', value: 'N', help: 'print at most N elements of a collection' }, BASE64],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { operands, line, connections, output, signal } = invocation;
    const limit = line.has('limit') ? line.integer('limit', 1, 2 ** 32) : Number.POSITIVE_INFINITY;
    const key = keyIn(line, operands);
    const answer = await askClientEndpoint(connections, { path: keyAddress(key), signal });
    if (answer.status === 404) {
      output.no(
        { ...fieldsOf(key), value: null, revision: null },
        `key ${JSON.stringify(operands[0])} does not exist`,
      );
      return EXIT.no;
    }
    if (answer.status === 409) return await printCollection(invocation, key, limit);
    if (answer.status !== 200) throw failureOf(answer.endpoint, problemOf(answer.status, answer.body));
    if (!output.json) {
      output.streams.out(answer.body);
      if (output.streams.outIsTerminal) output.streams.out('\n');
      return EXIT.ok;
    }
    const expiresAt = answer.headers['paxoskv-expires-at'];
    output.value({
      ...fieldsOf(key),
      ...bytesFields('value', answer.body),
      revision: revisionOf(answer.headers),
      ...(expiresAt === undefined ? {} : { expiresAtMs: Number(expiresAt) }),
    });
    return EXIT.ok;
  },
};

export const PUT: Command = {
  name: 'put',
  operands: [{ name: 'KEY' }, { name: 'VALUE' }],
  summary: 'Set a key',
  notes: 'If VALUE is -, reads it from standard input.',
  options: [
    { name: 'ttl', value: 'TIME', help: 'expire the key after this time, such as 30s or 1500ms' },
    IF_REVISION,
    BASE64,
  ],
  async run({ operands, line, connections, output, signal }): Promise<ExitCode> {
    const key = keyIn(line, operands);
    const [, value = ''] = operands;
    const body = value === FROM_INPUT ? readFileSync(0) : Buffer.from(value, 'utf8');
    const ttl = line.text('ttl');
    const parameter = ttl === undefined ? undefined : `ttl=${parseTtl('--ttl', ttl)}ms`;
    const headers = conditionOf(line.text('if-revision'));
    const answer = await askClientEndpoint(connections, {
      method: 'PUT',
      path: keyAddress(key, parameter),
      headers,
      body,
      signal,
    });
    return changed({ key, answer, output });
  },
};

export const DEL: Command = {
  name: 'del',
  operands: [{ name: 'KEY' }],
  summary: 'Delete a key, or all keys with a prefix',
  notes:
    'Exits with 1 if the key does not exist. With --prefix but without --yes, only counts the keys and exits with 4. After an interruption, run it again.',
  options: [
    IF_REVISION,
    { name: 'prefix', help: 'KEY is a prefix; "" matches every key' },
    { name: 'yes', help: 'with --prefix: delete the keys instead of counting them' },
    BASE64,
  ],
  async run(invocation): Promise<ExitCode> {
    const { operands, line, connections, output, signal } = invocation;
    const headers = conditionOf(line.text('if-revision'));
    if (line.has('prefix')) {
      if (line.has('if-revision'))
        throw new InvalidInput(
          '--if-revision',
          line.text('if-revision'),
          'must not be given together with --prefix',
        );
      const [text = ''] = operands;
      return await deletePrefix(invocation, keyOf(line, text), text);
    }
    if (line.has('yes')) throw new InvalidInput('--yes', undefined, 'must be given together with --prefix');
    const key = keyIn(line, operands);
    const answer = await askClientEndpoint(connections, {
      method: 'DELETE',
      path: keyAddress(key),
      headers,
      signal,
    });
    return changed({ key, answer, output });
  },
};

function changed({
  key,
  answer,
  output,
}: Pick<Invocation, 'output'> & {
  readonly key: string;
  readonly answer: Awaited<ReturnType<typeof askClientEndpoint>>;
}): ExitCode {
  if (answer.status >= 200 && answer.status < 300) {
    const revision = revisionOf(answer.headers);
    output.result({ ...fieldsOf(key), changed: true, revision }, `revision ${revision}`);
    return EXIT.ok;
  }
  if (answer.status === 404 || answer.status === 412) {
    const reason = problemOf(answer.status, answer.body).detail;
    output.no({ ...fieldsOf(key), changed: false, reason }, `not changed: ${reason}`);
    return EXIT.no;
  }
  throw failureOf(answer.endpoint, problemOf(answer.status, answer.body));
}

/** Throws `InvalidInput` for an empty key, which is usually an unset variable of a script. */
function keyIn(line: CommandLine, [text = '']: readonly string[]): string {
  if (text === '') throw new InvalidInput('KEY', text, 'must not be empty');
  return keyOf(line, text);
}

function fieldsOf(key: string): Record<string, string> {
  return bytesFields('key', Buffer.from(key, 'latin1'));
}

function conditionOf(revision: string | undefined): Record<string, string> {
  if (revision === undefined) return {};
  if (!/^\d{1,15}$/.test(revision))
    throw new InvalidInput('--if-revision', revision, 'must be a revision, or 0');
  return Number(revision) === 0 ? { 'If-None-Match': '*' } : { 'If-Match': `"${Number(revision)}"` };
}

function revisionOf(headers: Readonly<Record<string, unknown>>): number | null {
  const revision = headers['paxoskv-revision'];
  return revision === undefined ? null : Number(revision);
}
