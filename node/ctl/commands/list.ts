/** `paxosctl list`: lists keys, page by page. */
import { KeyApi } from '../../client/key-api.ts';
import type { Command } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { DATABASE, databaseOf } from '../keys/database-option.ts';
import { printable } from '../keys/json-bytes.ts';
import { BASE64, parseKey } from '../keys/key-argument.ts';
import { RetryingClient } from '../client/retrying-client.ts';

const LIMIT_MAX = 10 ** 15 - 1;

export const LIST: Command = {
  name: 'list',
  operands: [{ name: 'PREFIX', optional: true }],
  summary: 'List all keys, or those with a prefix, in byte order',
  notes:
    'Prints one key per line. A key that has control characters or starts with a double quote is printed ' +
    'as a JSON string. A key that is not UTF-8 is printed in base64, with the prefix "base64:".\n' +
    'With --output json, each line is an object that includes the key and its revision. For a collection, ' +
    'the object also includes the type. In a sharded cluster, the keys are listed shard by shard.',
  options: [
    { name: 'limit', value: 'N', help: 'list at most N keys' },
    { name: 'types', help: 'print the type and a tab before each key' },
    DATABASE,
    BASE64,
  ],
  async run({ operands: [prefix = ''], line, output, connections, signal }): Promise<ExitCode> {
    let remaining = line.has('limit') ? line.integer('limit', 1, LIMIT_MAX) : Number.POSITIVE_INFINITY;
    const keys = new KeyApi(new RetryingClient(connections, signal), databaseOf(line));
    for await (const { items } of keys.pages(parseKey(line, prefix))) {
      for (const item of items.slice(0, remaining)) {
        const type = line.has('types') ? `${item.type ?? 'string'}\t` : '';
        output.row({ ...item }, type + printable({ ...item }, 'key'));
      }
      remaining -= items.length;
      if (remaining <= 0) break;
    }
    return EXIT.ok;
  },
};
