/** `paxosctl list`: lists keys, page by page. */
import { percentEncode } from '../../src/http/transport/percent-encoding.ts';
import type { Command } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../src/cli/exit-code.ts';
import { printable } from '../keys/json-bytes.ts';
import { BASE64, keyOf } from '../keys/key-argument.ts';
import { RetryingClient } from '../client/retrying-client.ts';

const LIMIT_MAX = 10 ** 15 - 1;

export const LIST: Command = {
  name: 'list',
  operands: [{ name: 'PREFIX', optional: true }],
  summary: 'List all keys, or those with a prefix, in byte order',
  notes:
    'Prints one key per line: as a JSON string if it has control characters or starts with a double quote, as base64:… if it is not UTF-8. With --output json, each line is an object that includes the revision, and the type of a collection.',
  options: [
    { name: 'limit', value: 'N', help: 'list at most N keys' },
    { name: 'types', help: 'print the type and a tab before each key' },
    BASE64,
  ],
  async run({ operands: [prefix = ''], line, output, connections, signal }): Promise<ExitCode> {
    let left = line.has('limit') ? line.integer('limit', 1, LIMIT_MAX) : Number.POSITIVE_INFINITY;
    const client = new RetryingClient(connections, signal);
    for await (const items of client.pages(percentEncode(keyOf(line, prefix)))) {
      for (const item of items.slice(0, left)) {
        const type = line.has('types') ? `${item.type ?? 'string'}\t` : '';
        output.row({ ...item }, type + printable({ ...item }, 'key'));
      }
      left -= items.length;
      if (left <= 0) break;
    }
    return EXIT.ok;
  },
};
