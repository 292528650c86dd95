/** Generates the tables of commands and of command codes from the declarations. */
import { wordWrap } from '../../node/lib/cli/word-wrap.ts';
import { COMMAND_TABLE } from '../../node/src/servers/resp/commands/command-table.ts';
import type { CommandGroup } from '../../node/src/kv/declaration/categories.ts';
import {
  commandPagesOf,
  type CommandPage,
} from '../../node/src/servers/resp/commands/command-docs/command-page.ts';
import { commandByCode } from '../../node/src/kv/execution/registry.ts';
import { rulesOf } from '../../node/src/kv/rules/selection.ts';
import { VERSION, VERSION_SERVED_MIN } from '../../node/src/paxos/cluster-version.ts';
import type { Draft, GeneratedFile } from './draft.ts';
import { withGeneratedParts } from './generated-parts.ts';

/** Two bytes hold a code. */
const CODES_END = 2 ** 16;

const COLUMNS_MAX = 110;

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
  bloom: 'Bloom filters',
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
  const pages = manual
    .filter((page) => page.group === group)
    .flatMap((page) => [page, ...page.subcommands.filter(({ name }) => !name.endsWith('|help'))]);
  const versions = versionsSentence(pages);
  const columns = [
    ['command', ...pages.map((page) => `\`${`${nameOf(page)} ${page.syntax}`.trim()}\``)],
    ['what it does', ...pages.map(({ summary }) => summary)],
    [
      'access',
      ...pages.map(({ entry }) => (entry.flags.includes('pubsub') ? '' : (entry.data?.access ?? ''))),
    ],
    ['unlike Redis', ...pages.map(({ difference }) => difference)],
  ].filter(([, ...cells]) => cells.some((cell) => cell !== ''));
  const rowAt = (index: number): string => rowOf(columns.map((column) => column[index] ?? ''));
  const table = [rowAt(0), rowOf(columns.map(() => '---')), ...pages.map((_, index) => rowAt(index + 1))];
  return `\n### ${heading}\n\n${versions === undefined ? '' : `${versions}\n\n`}${table.join('')}`;
}

/** Names the commands that the previous release lacks. */
function versionsSentence(pages: readonly CommandPage[]): string | undefined {
  const { supports } = rulesOf(VERSION_SERVED_MIN);
  const added = pages.filter(({ entry }) => entry.data !== undefined && !supports(entry.data));
  if (added.length === 0) return undefined;
  const names = new Intl.ListFormat('en-GB').format(added.map((page) => `\`${nameOf(page)}\``));
  const version = `[cluster version](../operate/upgrades.md#finishing) ${VERSION}`;
  return wordWrap(`${names} ${added.length === 1 ? 'needs' : 'need'} ${version}.`, COLUMNS_MAX);
}

function nameOf({ name }: CommandPage): string {
  return name.toUpperCase().replace('|', ' ');
}

function rowOf(cells: readonly string[]): string {
  return `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |\n`;
}
