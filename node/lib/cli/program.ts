/** Describes a program with subcommands. Its parser and its help are both generated from this description. */
import { InvalidInput } from '../errors.ts';
import { suggestion } from '../logging/suggestion.ts';
import type { OptionSpec } from './command-line.ts';

export interface OperandSpec {
  /** The placeholder in the help, such as `KEY`. */
  readonly name: string;
  readonly optional?: true;
  /** The operand takes all remaining arguments. Only the last operand can be variadic. */
  readonly variadic?: true;
  /** The operand is a file name, which shells can complete. */
  readonly isFile?: true;
  /** What the user can do when the operand is missing. */
  readonly hint?: string;
}

export interface CommandSpec {
  /** One word, or two, such as `member add`. Commands with the same first word form a group. */
  readonly name: string;
  readonly operands: readonly OperandSpec[];
  /** What the command does: one line in the imperative, without a full stop. */
  readonly summary: string;
  /** Further explanation in complete sentences, with one line for each paragraph. */
  readonly notes?: string;
  /** The arguments of typical calls, without the names of the program and the command. */
  readonly examples?: readonly string[];
  /** The options of this command, in addition to the program's common options. */
  readonly options: readonly OptionSpec[];
}

export interface Program<Command extends CommandSpec = CommandSpec> {
  /** The name that users type, such as `kubectl paxoskv`. */
  readonly name: string;
  /** The first paragraph of the help. */
  readonly about: string;
  /** The commands, in the order of the help. */
  readonly commands: readonly Command[];
  /** The options that every command takes. They must include `--output`, `--help` and `--version`. */
  readonly commonOptions: readonly OptionSpec[];
  /** Whether the overview lists the common options after the commands. */
  readonly listsCommonOptions: boolean;
  /** Maps the names that other tools use to our commands. They are only suggested, never accepted. */
  readonly synonyms: ReadonlyMap<string, string>;
}

/** Returns the command that the first one or two words name. */
export function findCommand<Command extends CommandSpec>(
  { commands }: Program<Command>,
  [first = '', second = '']: readonly string[],
): Command | undefined {
  return (
    commands.find(({ name }) => name === `${first} ${second}`) ?? commands.find(({ name }) => name === first)
  );
}

/** Returns the commands of two words that begin with `first`. */
export function commandGroup({ commands }: Program, first: string): CommandSpec[] {
  return commands.filter(({ name }) => name.startsWith(`${first} `));
}

/** Returns the error for words that name no command, with a suggestion if there is a similar one. */
export function unknownCommand(program: Program, [first = '', second = '']: readonly string[]): InvalidInput {
  const group = commandGroup(program, first).map(({ name }) => name);
  const both = `${first} ${second}`.trim();
  if (group.length > 0) return new InvalidInput('the command', both, `must be ${group.join(' or ')}`);
  if (first.startsWith('-')) {
    const rule = `must come before the options: ${program.name} COMMAND [options]`;
    return new InvalidInput('the command', first, rule);
  }
  const names = program.commands.map(({ name }) => name);
  const firstWords = names.map((name) => name.replace(/ .*/, ''));
  const similar =
    suggestion(program.synonyms.get(first) ?? first, names) ||
    suggestion(both, names) ||
    suggestion(first, firstWords);
  return new InvalidInput('the command', first, `must be one that ${program.name} --help lists${similar}`);
}
