/** `paxosctl watch` prints changes as they happen, and resumes at another replica if a connection fails. */
import type { ChangeJson } from '../../client/watch-stream.ts';
import { InvalidInput } from '../../lib/errors.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { DATABASE, databaseOf } from '../keys/database-option.ts';
import { bytesIn } from '../keys/json-bytes.ts';
import { BASE64, parseKey } from '../keys/key-argument.ts';
import { Watcher } from '../keys/watcher.ts';

const REVISION_MAX = 10 ** 15 - 1;
/** A replica sends a heartbeat every 10 to 20 seconds. */
const SILENCE = '25s';

export const WATCH: Command = {
  name: 'watch',
  operands: [{ name: 'KEY' }],
  summary: 'Print the changes of a key, or of all keys with a prefix',
  notes:
    'Runs until Ctrl-C. After a lost connection, resumes at any reachable replica, and warns if it may have missed changes. Prints the type of a collection, not its elements.',
  options: [
    { name: 'prefix', help: 'KEY is a prefix; "" matches every key' },
    { name: 'from', value: 'REVISION', help: 'start with this revision (default: the next one)' },
    { name: 'slots', value: 'FIRST-LAST', help: 'with --prefix, watch only this range of hash slots' },
    { name: 'limit', value: 'N', help: 'exit after N changes' },
    { name: 'prev', help: 'also print the previous values' },
    {
      name: 'silence',
      value: 'TIME',
      help: 'switch to another replica after this time without a heartbeat',
      fallback: SILENCE,
    },
    DATABASE,
    BASE64,
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { operands, line, output } = invocation;
    const [key = ''] = operands;
    if (key === '' && !line.has('prefix'))
      throw new InvalidInput('KEY', key, 'must not be empty without --prefix');
    const bytes = parseKey(line, key);
    const from = line.has('from') ? line.integer('from', 1, REVISION_MAX) : undefined;
    let remaining = line.has('limit') ? line.integer('limit', 1, REVISION_MAX) : Number.POSITIVE_INFINITY;
    const watcher = new Watcher(invocation, line.has('prefix') ? { prefix: bytes } : { key: bytes }, {
      database: databaseOf(line),
      from,
      slots: line.has('slots') ? encodeURIComponent(line.text('slots') ?? '') : undefined,
      previous: line.has('prev'),
      idleTimeoutMs: line.durationMs('silence') ?? 0,
    });
    for await (const change of watcher.changes()) {
      output.row({ ...change }, changeText(change));
      remaining -= 1;
      if (remaining === 0) break;
    }
    return EXIT.ok;
  },
};

function changeText({ revision, events }: ChangeJson): string {
  return events.map((event) => `${revision} ${eventText({ ...event })}`).join('\n');
}

function eventText(event: Readonly<Record<string, unknown>>): string {
  const text = (name: string): string => {
    const omitted = event[`${name}Length`];
    if (typeof omitted === 'number') return `<${omitted} bytes>`;
    return JSON.stringify(bytesIn(event, name)?.toString('utf8') ?? null);
  };
  const previous = 'previous' in event ? ` (before: ${text('previous')})` : '';
  if (event['type'] === 'clear') return 'clear';
  const { type, valueType } = event;
  if (typeof valueType === 'string') {
    // The elements of a collection are not reported, neither the new nor the previous ones.
    return `${String(type)} ${text('key')} (${valueType})${event['previous'] === null ? '' : previous}`;
  }
  if (type === 'put') return `put ${text('key')} ${text('value')}${previous}`;
  return `${String(type)} ${text('key')}${previous}`;
}
