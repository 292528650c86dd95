/** Generates the tables of commands and of command codes from the declarations. */
import { COMMAND_TABLE } from '../../node/src/servers/resp/commands/command-table.ts';
import type { CommandGroup } from '../../node/src/kv/declaration/categories.ts';
import {
  commandPagesOf,
  type CommandPage,
} from '../../node/src/servers/resp/commands/command-docs/command-page.ts';
import { commandByCode } from '../../node/src/kv/execution/registry.ts';
import type { Draft, GeneratedFile } from './draft.ts';
import { withGeneratedParts } from './generated-parts.ts';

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
  json: 'JSON documents',
  search: 'Search',
  scripting: 'Scripts and functions',
  pubsub: 'Pub/sub',
  transactions: 'Transactions and sessions',
  connection: 'Connection',
  server: 'Server',
  cluster: 'Cluster',
};

const manual = commandPagesOf(COMMAND_TABLE);

export function commandTables(draft: Draft): GeneratedFile[] {
  const commands = Object.entries(HEADINGS).map(tableOf).join('').trim();
  const codes = `| codes | commands |\n| --- | --- |\n${codeRows().join('')}`.trim();
  return [
    draft.updated('docs/reference/commands.md', (page) => withGeneratedParts(page, { commands })),
    draft.updated('docs/internals/protocol.md', (page) => withGeneratedParts(page, { codes })),
  ];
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

function rowOf({ name, syntax, summary, difference, since, entry }: CommandPage): string {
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
