/** Parses the arguments of a program with subcommands: first the command, then its options and operands. */
import { InvalidInput } from '../errors.ts';
import { CommandLine, versionText } from './command-line.ts';
import { EXIT } from './exit-code.ts';
import { CommandFailure } from './failure.ts';
import { commandHelp, overview, synopsis, usage } from './program-help.ts';
import { commandGroup, type CommandSpec, findCommand, type Program, unknownCommand } from './program.ts';

const HELP_WORDS: ReadonlySet<string | undefined> = new Set(['help', '--help', '-h']);

export interface ParsedArguments<Command extends CommandSpec> {
  readonly command: Command;
  /** The options and the operands. */
  readonly line: CommandLine;
  /** Whether `--output json` was given. */
  readonly json: boolean;
}

/**
 * Returns the text to print if the arguments ask for help or for the version. Throws `InvalidInput` and
 * `CommandFailure`.
 */
export function parseArguments<Command extends CommandSpec>(
  program: Program<Command>,
  argv: readonly string[],
): ParsedArguments<Command> | string {
  const [first, second] = argv;
  if (first === undefined || HELP_WORDS.has(first)) return helpAbout(program, argv.slice(1));
  if (first === '--version' || first === 'version') return versionText(program.name);
  const command = findCommand(program, argv);
  if (command === undefined) {
    if (HELP_WORDS.has(second)) return helpAbout(program, [first]);
    throw unknownCommand(program, argv);
  }
  const rest = argv.slice(command.name.split(' ').length);
  const line = new CommandLine([...command.options, ...program.commonOptions], rest, Infinity);
  refuseExtraOperands(command, line);
  if (line.has('help')) return commandHelp(program, [command]);
  if (line.has('version')) return versionText(program.name);
  const missing = command.operands[line.operands.length];
  if (missing !== undefined && missing.optional !== true) {
    const message = `${missing.name} must be given: ${usage(program, command)}`;
    throw new CommandFailure(EXIT.usage, message, missing.hint);
  }
  const format = line.text('output');
  if (format !== 'text' && format !== 'json')
    throw new InvalidInput('--output', format, 'must be text or json');
  return { command, line, json: format === 'json' };
}

function refuseExtraOperands(command: CommandSpec, line: CommandLine): void {
  const extra = line.operands[command.operands.length];
  if (extra === undefined || command.operands.at(-1)?.variadic === true) return;
  const rule = `must not follow ${synopsis(command)}${line.suggestOption(extra)}`;
  throw new InvalidInput('argument', extra, rule);
}

/** Returns the help for a command, for a group of commands, or for the whole program. */
function helpAbout(program: Program, words: readonly string[]): string {
  const [first, second] = words;
  if (first === undefined || first.startsWith('-')) return overview(program);
  const command = findCommand(program, words);
  if (command !== undefined) return commandHelp(program, [command]);
  const group = commandGroup(program, first);
  if (group.length === 0 || second !== undefined) throw unknownCommand(program, words);
  return commandHelp(program, group);
}
