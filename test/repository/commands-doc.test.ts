/**
 * The tables of commands in the documents are generated from the declarations. `npm run docs` rewrites them.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { COMMAND_TABLE } from '../../node/src/resp/dispatch/command-table.ts';
import type { CommandGroup } from '../../node/src/kv/declaration/categories.ts';
import { manualOf, type ManualPage } from '../../node/src/resp/manual/manual.ts';
import { isCommandName } from '../../node/src/kv/acl/catalog.ts';
import { commandByCode } from '../../node/src/kv/execution/registry.ts';

const MARK = '<!-- generated: npm run docs -->\n';
/** Two bytes hold a code. */
const CODES_END = 2 ** 16;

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

test('docs/reference/commands.md lists every command with its arguments, its version and how it differs', () => {
  checkPage(
    'reference/commands.md',
    (text) => `${text.split(MARK)[0]}${MARK}${Object.entries(HEADINGS).map(tableOf).join('')}`,
  );
});

test('docs/internals/protocol.md lists every command code, and no other', () => {
  const table = `| codes | commands |\n| --- | --- |\n${codeRows().join('')}`;
  checkPage('internals/protocol.md', (text) => {
    assert.ok(text.includes(MARK));
    return text.replace(new RegExp(`(?<=${MARK})(?:\\|.*\\n)+`), table);
  });
});

function checkPage(name: string, regenerate: (text: string) => string): void {
  const file = path.join(import.meta.dirname, '../../docs', name);
  const text = readFileSync(file, 'utf8');
  if (process.env['RECORD'] === '1') writeFileSync(file, regenerate(text));
  else assert.ok(text === regenerate(text), `docs/${name} is out of date: run "npm run docs"`);
}

/** One row for each run of consecutive codes. */
function codeRows(): string[] {
  const rows: string[] = [];
  let names: string[] = [];
  for (let code = 1; code <= CODES_END; code += 1) {
    const command = commandByCode(code);
    if (command !== undefined) names.push(`\`${command.name}\``);
    else if (names.length > 0) {
      const codes = names.length === 1 ? String(code - 1) : `${code - names.length} to ${code - 1}`;
      rows.push(`| ${codes} | ${names.join(' ')} |\n`);
      names = [];
    }
  }
  return rows;
}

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
