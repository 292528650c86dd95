/** The pages that `COMMAND` and the reference show, made from the declarations in the command table. */
import { COMMAND_GROUPS, type CommandGroup } from '../../../../kv/declaration/categories.ts';
import type { Routing } from '../../../../kv/declaration/routing.ts';
import type { Description } from '../connection-command.ts';
import type { CommandEntry } from '../command-entry.ts';

/** Describes a command or a subcommand. */
export interface CommandPage {
  /** In lower case, with a subcommand after a bar. */
  readonly name: string;
  readonly group: CommandGroup;
  /** The arguments, without the name. Empty for a command with subcommands. */
  readonly syntax: string;
  readonly summary: string;
  /** How it differs from Redis. Empty if it does not. */
  readonly difference: string;
  readonly arity: number;
  readonly routing: Routing;
  readonly entry: CommandEntry;
  readonly subcommands: readonly CommandPage[];
}

/** Returns the pages in the order of their groups. */
export function commandPagesOf(table: ReadonlyMap<string, CommandEntry>): CommandPage[] {
  return [...table.values()]
    .map(pageOfCommand)
    .toSorted((left, right) => COMMAND_GROUPS.indexOf(left.group) - COMMAND_GROUPS.indexOf(right.group));
}

function pageOfCommand(entry: CommandEntry): CommandPage {
  const page = pageOf(entry, entry.name, entry.facts);
  const subcommands = entry.facts.subcommands.map((each) =>
    pageOf(entry, `${entry.name}|${each.name.toLowerCase()}`, each),
  );
  return subcommands.length === 0 ? page : { ...page, syntax: '', subcommands };
}

function pageOf(entry: CommandEntry, name: string, description: Description): CommandPage {
  const { parameters: syntax, summary, difference, arity, routing } = description;
  return {
    name,
    group: entry.facts.group,
    syntax,
    summary,
    difference,
    arity,
    routing,
    entry,
    subcommands: [],
  };
}
