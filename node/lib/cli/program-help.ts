/** The help texts of a program with subcommands. */
import { describeOptions, HELP_COLUMNS } from './command-line.ts';
import type { CommandSpec, Program } from './program.ts';
import { wordWrap } from './word-wrap.ts';

const EXIT_CODES =
  'Exit codes: 0 success, 1 negative result, 2 bad arguments, 3 unreachable, 4 refused (no change), 5 unknown.';

/** Lists all commands with their summaries. */
export function overview(program: Program): string {
  const { name, about, commands, listsCommonOptions } = program;
  const width = Math.max(...commands.map((command) => synopsis(command).length));
  return [
    about,
    `${name} COMMAND [options]`,
    commands.map((command) => `  ${synopsis(command).padEnd(width)}  ${command.summary}`).join('\n'),
    ...(listsCommonOptions ? [describeCommonOptions(program)] : []),
    `${name} COMMAND --help explains a command and its options.\n${EXIT_CODES}`,
  ].join('\n\n');
}

/** Explains one command, or all commands of a group. */
export function commandHelp(program: Program, commands: readonly CommandSpec[]): string {
  return [
    ...commands.flatMap((command) => [usage(program, command), describeCommand(program, command)]),
    describeCommonOptions(program),
  ].join('\n\n');
}

/** Returns the summary, the notes, the examples and the options of a command. */
export function describeCommand(program: Program, command: CommandSpec): string {
  const { name, summary, notes, examples = [], options } = command;
  const exampleLines = examples.map((example) => `  ${program.name} ${name} ${example}`);
  return [
    summary,
    ...(notes === undefined ? [] : [wordWrap(notes, HELP_COLUMNS)]),
    ...(examples.length === 0 ? [] : [['Examples:', ...exampleLines].join('\n')]),
    ...(options.length === 0 ? [] : [describeOptions(options)]),
  ].join('\n\n');
}

/** Returns a line such as `paxosctl put KEY [VALUE] [options]`. */
export function usage(program: Program, command: CommandSpec): string {
  return `${program.name} ${synopsis(command)}${command.options.length > 0 ? ' [options]' : ''}`;
}

/** Returns the name and the operands of a command, such as `put KEY [VALUE]`. */
export function synopsis(command: CommandSpec): string {
  const operands = command.operands.map(({ name, optional, variadic }) => {
    const text = variadic === true ? `${name}...` : name;
    return optional === true ? `[${text}]` : text;
  });
  return [command.name, ...operands].join(' ');
}

function describeCommonOptions({ commonOptions }: Program): string {
  return `Options of every command:\n\n${describeOptions(commonOptions)}`;
}
