/** `docs/commands.md` lists every command that a Redis client may send, and none that it may not. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { COMMAND_TABLE } from '../../node/src/resp/dispatch/command-table.ts';
import type { CommandGroup } from '../../node/src/kv/declaration/categories.ts';
import { manualOf, type ManualPage } from '../../node/src/resp/manual/manual.ts';

const PAGE = path.join(import.meta.dirname, '../../docs/commands.md');
const MARK = '<!-- generated: RECORD=1 npm test -- commands-doc -->\n';

const HEADINGS: Readonly<Record<Exclude<CommandGroup, 'internal'>, string>> = {
  string: 'Strings',
  generic: 'Keys',
  hash: 'Hashes',
  list: 'Lists',
  set: 'Sets',
  'sorted-set': 'Sorted sets',
  stream: 'Streams',
  bitmap: 'Bitmaps',
  hyperloglog: 'HyperLogLog',
  geo: 'Places',
  scripting: 'Scripts and functions',
  pubsub: 'Publish and subscribe',
  transactions: 'Transactions and sessions',
  connection: 'Connection',
  server: 'Server',
  cluster: 'Cluster',
};

/** Of the commands that have no code in the log, which would tell their version. */
const SINCE_VERSION_3 = new Set(
  `acl function script lastsave module monitor pubsub subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe
  client|unblock client|tracking client|caching command|getkeysandflags config|rewrite
  latency|graph latency|doctor latency|histogram memory|usage memory|stats memory|purge`.split(/\s+/),
);

const manual = manualOf(COMMAND_TABLE);

test('every command has a text in node/src/resp/manual/command-texts.ts', () => {
  assert.deepEqual(manual.map(({ name }) => name).toSorted(), [...COMMAND_TABLE.keys()].toSorted());
});

test('docs/commands.md lists every command with its arguments, its version and how it differs', () => {
  const document = readFileSync(PAGE, 'utf8');
  const [before = ''] = document.split(MARK);
  const fresh = `${before}${MARK}${Object.entries(HEADINGS).map(tableOf).join('')}`;
  if (process.env['RECORD'] === '1') writeFileSync(PAGE, fresh);
  else assert.equal(document, fresh, 'stale: RECORD=1 npm test -- commands-doc');
});

function tableOf([group, heading]: readonly [string, string]): string {
  const rows = manual
    .filter((page) => page.group === group)
    .flatMap((page) => [page, ...page.subcommands.filter(({ name }) => !name.endsWith('|help'))])
    .map(rowOf);
  const head = '| command | what it does | access | since | unlike Redis |\n| --- | --- | --- | --- | --- |';
  return `\n### ${heading}\n\n${head}\n${rows.join('')}`;
}

function rowOf({ name, syntax, summary, difference, entry }: ManualPage): string {
  // The first release had versions 1 and 2.
  const least = SINCE_VERSION_3.has(name) || SINCE_VERSION_3.has(entry.name) ? 3 : 2;
  const usage = `${name.toUpperCase().replace('|', ' ')} ${syntax}`.trim();
  const cells = [
    `\`${usage}\``,
    summary.replaceAll(/<([^>]+)>/g, '`$1`'),
    entry.flags.includes('pubsub') ? '' : (entry.data?.access ?? ''),
    String(Math.max(least, entry.data?.since ?? 0)),
    difference,
  ];
  return `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |\n`;
}
