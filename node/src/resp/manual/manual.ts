/** Joins the command table with its texts. */
import type { CommandEntry } from '../dispatch/command-entry.ts';
import { COMMAND_TEXTS } from './command-texts.ts';
import { arityOf } from '../../kv/declaration/syntax.ts';
import { COMMAND_GROUPS, type CommandGroup } from '../../kv/declaration/categories.ts';
import { COMMANDS } from '../../kv/commands/client-commands.ts';

interface CommandText {
  /** In lower case, a subcommand behind a bar. */
  readonly name: string;
  readonly group: CommandGroup;
  readonly syntax: string;
  readonly summary: string;
  /** From Redis; empty if there is none. */
  readonly difference: string;
}

/** About a command or a subcommand. */
export interface ManualPage extends CommandText {
  readonly entry: CommandEntry;
  readonly arity: number;
  readonly subcommands: readonly ManualPage[];
}

const CONNECTION_TEXTS: readonly CommandText[] = Object.entries(COMMAND_TEXTS).flatMap(([group, lines]) =>
  lines
    .trim()
    .split('\n')
    .map((line) => {
      const [usage = '', summary = '', difference = ''] = line.split(' -- ');
      const [name = '', ...syntax] = usage.split(' ');
      return {
        name: name.toLowerCase(),
        group: group as CommandGroup,
        syntax: syntax.join(' '),
        summary,
        difference,
      };
    }),
);

const TEXTS: readonly CommandText[] = [
  ...COMMANDS.flatMap(({ name, group, subcommands, parameters, summary, difference }) => [
    { name: name.toLowerCase(), group, syntax: parameters, summary, difference },
    ...subcommands.slice(0, -1).map((each) => ({
      name: `${name}|${each.name}`.toLowerCase(),
      group,
      syntax: each.parameters,
      summary: each.summary,
      difference: each.difference,
    })),
  ]),
  ...CONNECTION_TEXTS,
].toSorted((left, right) => COMMAND_GROUPS.indexOf(left.group) - COMMAND_GROUPS.indexOf(right.group));

/** In the order of the groups. */
export function manualOf(table: ReadonlyMap<string, CommandEntry>): ManualPage[] {
  return TEXTS.flatMap((text) => {
    const entry = table.get(text.name);
    if (entry === undefined) return [];
    const subcommands = subcommandsOf(entry, text.group).map((each) => ({ ...each, entry, subcommands: [] }));
    return [{ ...text, entry, arity: entry.arity, subcommands }];
  });
}

function subcommandsOf(entry: CommandEntry, group: CommandGroup): (CommandText & { arity: number })[] {
  const own = entry.help.map(({ name, arity, usage, help }) => ({
    name: `${entry.name}|${name.toLowerCase()}`,
    group,
    syntax: usage,
    summary: help.replace(/\.$/, ''),
    difference: '',
    arity,
  }));
  const texts = TEXTS.filter(({ name }) => name.startsWith(`${entry.name}|`));
  if (texts.length === 0) return own;
  const help = {
    name: `${entry.name}|help`,
    group,
    syntax: '',
    summary: 'List the subcommands',
    difference: '',
  };
  return [...texts, help].map((text) => ({ ...text, arity: arityOf(text.syntax, 2) }));
}
