/** Parses the arguments of the plugin. As with kubectl, options may appear anywhere before `--`. */
import { CommandLine } from '../../node/lib/cli/command-line.ts';
import { parseArguments, type ParsedArguments } from '../../node/lib/cli/program-arguments.ts';
import { findCommand } from '../../node/lib/cli/program.ts';
import { clusterName } from './cluster.ts';
import type { Command, Invocation } from './command.ts';
import { PLUGIN } from './program.ts';

const ALL_OPTIONS = [...PLUGIN.commonOptions, ...PLUGIN.commands.flatMap(({ options }) => options)];
/** Does not match `-1`, `-inf` and `-`, which are arguments of Redis commands. */
const OPTION = /^-(?!inf$)[-a-z]/i;

export type PluginArguments = ParsedArguments<Command> & Pick<Invocation, 'name' | 'operands'>;

/** Returns the text to print for `--help` and `--version`. Throws `InvalidInput` and `CommandFailure`. */
export function parsePluginArguments(argv: readonly string[]): PluginArguments | string {
  const parsed = parseArguments(PLUGIN, withCommandFirst(argv));
  if (typeof parsed === 'string') return parsed;
  const [name = '', ...operands] = parsed.line.operands;
  return { ...parsed, name: clusterName('NAME', name), operands };
}

/** Reorders the arguments to `COMMAND OPTIONS -- OPERANDS`. */
function withCommandFirst(argv: readonly string[]): string[] {
  const { options, words } = separate(argv);
  if (options.includes('--version') || words[0] === 'version') return ['version'];
  if (words[0] === 'help') return words.slice(0, 2);
  if (options.includes('--help')) return ['help', ...words.slice(0, 1)];
  const commandWords = findCommand(PLUGIN, words)?.name.split(' ');
  if (commandWords !== undefined)
    return [...commandWords, ...options, '--', ...words.slice(commandWords.length)];
  // The value of a misspelled option looks like an unknown command, so invalid options are reported first.
  return [...new CommandLine(ALL_OPTIONS, [...options, '--', ...words], Infinity).operands];
}

/** Separates options from other arguments. `-n a`, `-na` and `-n=a` all become `--namespace=a`. */
function separate(argv: readonly string[]): { options: string[]; words: string[] } {
  const options: string[] = [];
  const words: string[] = [];
  const rest = [...argv];
  for (let word = rest.shift(); word !== undefined && word !== '--'; word = rest.shift()) {
    if (!OPTION.test(word)) {
      words.push(word);
      continue;
    }
    const [, typed, inline] = /^(--[^=]*(?==)|-[^-](?=.))=?(.*)$/s.exec(word) ?? ['', word];
    const spec = ALL_OPTIONS.find(({ name, short }) => typed === `--${name}` || typed === `-${short}`);
    if (spec?.value !== undefined) {
      const value = inline ?? (OPTION.test(rest[0] ?? '') ? undefined : rest.shift());
      options.push(`--${spec.name}=${value ?? ''}`);
    } else options.push(spec === undefined || inline !== undefined ? word : `--${spec.name}`);
  }
  return { options, words: [...words, ...rest] };
}
