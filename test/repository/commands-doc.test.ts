/** `docs/commands.md` lists every command that a Redis client may send, and none that it may not. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { COMMAND_TABLE } from '../../node/src/resp/dispatch/command-table.ts';
import type { CommandGroup } from '../../node/src/kv/declaration/categories.ts';
import { manualOf, type ManualPage } from '../../node/src/resp/manual/manual.ts';
import { isCommandName } from '../../node/src/kv/acl/catalog.ts';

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
  geo: 'Geospatial indexes',
  scripting: 'Scripts and functions',
  pubsub: 'Pub/sub',
  transactions: 'Transactions and sessions',
  connection: 'Connection',
  server: 'Server',
  cluster: 'Cluster',
};

const manual = manualOf(COMMAND_TABLE);

test('ACL rules know the name of every command', () => {
  const names = manual.flatMap((page) => [page, ...page.subcommands]).map(({ name }) => name);
  const unknown = names.filter((name) => !isCommandName(name));
  assert.deepEqual(unknown, [], 'list these commands in node/src/kv/acl/other-commands.ts');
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

function rowOf({ name, syntax, summary, difference, since, entry }: ManualPage): string {
  const usage = `${name.toUpperCase().replace('|', ' ')} ${syntax}`.trim();
  const cells = [
    `\`${usage}\``,
    summary,
    entry.flags.includes('pubsub') ? '' : (entry.data?.access ?? ''),
    // The first release had versions 1 and 2.
    String(Math.max(2, since)),
    difference,
  ];
  return `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |\n`;
}
