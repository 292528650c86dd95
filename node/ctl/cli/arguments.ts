/** From an argument list to a command, its options and its operands; or to a text, when help is asked for. */
import { CommandLine, describeOptions } from '../../src/cli/command-line.ts';
import { InvalidInput } from '../../src/errors.ts';
import { suggestion } from '../../src/logging/suggestion.ts';
import { PAXOSKV_VERSION } from '../../src/release.ts';
import type { Command } from './command.ts';
import { COMMANDS } from './command-list.ts';
import { EXIT } from '../../src/cli/exit-code.ts';
import { CommandFailure } from '../../src/cli/failure.ts';
import { COMMON_OPTIONS } from './common-options.ts';
import { wrapped } from '../../src/cli/word-wrap.ts';

/** As the documentation is wrapped, which shows the same texts. */
const COLUMNS_MAX = 110;

export interface Parsed {
  readonly command: Command;
  readonly line: CommandLine;
  readonly operands: readonly string[];
  readonly json: boolean;
}

/** Throws `InvalidInput`. */
export function parseArguments(argv: readonly string[]): Parsed | string {
  const [first, second] = argv;
  if (first === undefined || isHelp(first))
    return first === undefined ? overview() : helpAbout(argv.slice(1));
  if (first === '--version' || first === 'version') return `paxosctl ${PAXOSKV_VERSION}`;
  const command = commandOf(argv);
  if (command === undefined) {
    if (second !== undefined && isHelp(second)) return helpAbout([first]);
    throw unknownCommand(first, second);
  }
  const rest = argv.slice(command.name.split(' ').length);
  const line = new CommandLine([...command.options, ...COMMON_OPTIONS], rest, command.operands.length);
  if (line.has('help')) return helpOf(command);
  if (line.has('version')) return `paxosctl ${PAXOSKV_VERSION}`;
  const missing = command.operands[line.operands.length];
  if (missing !== undefined && missing.optional !== true) {
    throw new CommandFailure(EXIT.usage, `${missing.name} must be given: ${usageOf(command)}`);
  }
  const format = line.text('output');
  if (format !== 'text' && format !== 'json')
    throw new InvalidInput('--output', format, 'must be text or json');
  return { command, line, operands: line.operands, json: format === 'json' };
}

function isHelp(word: string): boolean {
  return ['help', '--help', '-h'].includes(word);
}

/** By its one or two words, which come first. */
function commandOf([first = '', second = '']: readonly string[]): Command | undefined {
  return (
    COMMANDS.find(({ name }) => name === `${first} ${second}`) ?? COMMANDS.find(({ name }) => name === first)
  );
}

/** Of a command, of all that begin with the same word, or of everything. Throws `InvalidInput`. */
function helpAbout(words: readonly string[]): string {
  const [first, second] = words;
  if (first === undefined || first.startsWith('-')) return overview();
  const command = commandOf(words);
  if (command !== undefined) return helpOf(command);
  const family = COMMANDS.filter(({ name }) => name.startsWith(`${first} `));
  if (family.length === 0 || second !== undefined) throw unknownCommand(first, second);
  return family.map(helpOf).join('\n\n');
}

export function usageOf({ name, operands, options }: Command): string {
  const words = operands.map((operand) => (operand.optional === true ? `[${operand.name}]` : operand.name));
  return ['paxosctl', name, ...words, ...(options.length > 0 ? ['[options]'] : [])].join(' ');
}

export function helpOf(command: Command): string {
  return [
    usageOf(command),
    descriptionOf(command),
    'Options of every command:',
    describeOptions(COMMON_OPTIONS),
  ].join('\n\n');
}

/** What is true of this command only. */
export function descriptionOf({ summary, notes, options }: Command): string {
  return [
    summary,
    ...(notes === undefined ? [] : [wrapped(notes, COLUMNS_MAX)]),
    ...(options.length === 0 ? [] : [describeOptions(options)]),
  ].join('\n\n');
}

export function overview(): string {
  const width = Math.max(...COMMANDS.map((command) => nameAndOperands(command).length));
  const lines = COMMANDS.map((command) => `  ${nameAndOperands(command).padEnd(width)}  ${command.summary}`);
  return (
    'Manages a PaxosKV cluster.\n\n' +
    `paxosctl COMMAND [options]\n\n${lines.join('\n')}\n\n` +
    'paxosctl COMMAND --help explains a command and its options.\n' +
    'Exit codes: 0 success, 1 negative result, 2 bad arguments, 3 unreachable, 4 refused (no change), 5 unknown.'
  );
}

export function nameAndOperands({ name, operands }: Command): string {
  return [
    name,
    ...operands.map((operand) => (operand.optional === true ? `[${operand.name}]` : operand.name)),
  ].join(' ');
}

/** What other stores call our commands. */
const ELSEWHERE: ReadonlyMap<string, string> = new Map([
  ['set', 'put'],
  ['delete', 'del'],
  ['rm', 'del'],
]);

function unknownCommand(first: string, second: string | undefined): InvalidInput {
  const family = COMMANDS.filter(({ name }) => name.startsWith(`${first} `)).map(({ name }) => name);
  const given = `${first} ${second ?? ''}`.trim();
  if (family.length > 0) return new InvalidInput('the command', given, `must be ${family.join(' or ')}`);
  if (first.startsWith('-'))
    return new InvalidInput(
      'the command',
      first,
      'must stand before the options: paxosctl COMMAND [options]',
    );
  const names = COMMANDS.map(({ name }) => name);
  const other = ELSEWHERE.get(first);
  const meant = suggestion(other ?? first, names) || suggestion(given, names);
  return new InvalidInput('the command', first, `must be one that paxosctl --help lists${meant}`);
}
