/** From an argument list to a command, or to a text of help. As with kubectl, options may stand anywhere before `--`. */
import { EXIT } from '../../node/src/cli/exit-code.ts';
import { CommandFailure } from '../../node/src/cli/failure.ts';
import { wrapped } from '../../node/src/cli/word-wrap.ts';
import {
  ANSWER_SPECS,
  CommandLine,
  describeOptions,
  type OptionSpec,
} from '../../node/src/cli/command-line.ts';
import { InvalidInput } from '../../node/src/errors.ts';
import { suggestion } from '../../node/src/logging/suggestion.ts';
import { PAXOSKV_VERSION } from '../../node/src/release.ts';
import { clusterName } from './cluster.ts';
import type { Command, Invocation } from './command.ts';
import { BACKUP } from './commands/backup.ts';
import { CLI } from './commands/cli.ts';
import { HIBERNATE_OFF, HIBERNATE_ON } from './commands/hibernate.ts';
import { LOGS } from './commands/logs.ts';
import { REPORT } from './commands/report.ts';
import { RESTORE } from './commands/restore.ts';
import { STATUS } from './commands/status.ts';
import { SWITCHOVER } from './commands/switchover.ts';
import { KUBECTL_OPTIONS } from './kubectl.ts';

export const PROGRAM = 'kubectl paxoskv';
export const COMMANDS: readonly Command[] = [
  STATUS,
  LOGS,
  CLI,
  SWITCHOVER,
  BACKUP,
  RESTORE,
  HIBERNATE_ON,
  HIBERNATE_OFF,
  REPORT,
];

const COMMON_OPTIONS: readonly OptionSpec[] = [
  { name: 'output', short: 'o', value: 'FORMAT', help: 'text or json', fallback: 'text' },
  ...KUBECTL_OPTIONS,
  ...ANSWER_SPECS,
];
const ALL_OPTIONS = [...COMMON_OPTIONS, ...COMMANDS.flatMap(({ options }) => options)];
const COMMON_HELP = `Options of every command:\n${describeOptions(COMMON_OPTIONS)}`;
const COLUMNS_MAX = 110;
/** Not `-1`, `-inf` or `-`, which Redis commands have. */
const OPTION = /^-(?!inf$)[-a-z]/i;
/** What other tools call our commands. */
const ELSEWHERE = new Map([
  ['promote', 'switchover'],
  ['failover', 'switchover'],
  ['transfer', 'switchover'],
  ['psql', 'cli'],
  ['redis-cli', 'cli'],
  ['wake', 'hibernate off'],
]);

export type Parsed = Pick<Invocation, 'name' | 'operands' | 'line'> & { readonly command: Command };

/** Throws `InvalidInput` and `CommandFailure`. */
export function parseArguments(argv: readonly string[]): Parsed | string {
  const { options, words } = separate(argv);
  if (options.includes('--version') || words[0] === 'version') return `${PROGRAM} ${PAXOSKV_VERSION}`;
  if (words[0] === 'help') return helpAbout(words.slice(1));
  if (options.includes('--help')) return helpAbout(words);
  const command = commandOf(words);
  const line = new CommandLine(
    command === undefined ? ALL_OPTIONS : [...command.options, ...COMMON_OPTIONS],
    options,
  );
  if (words.length === 0) return overview();
  if (command === undefined) throw unknownCommand(words);
  const [name, ...operands] = words.slice(command.name.split(' ').length);
  if (name === undefined)
    throw new CommandFailure(
      EXIT.usage,
      `NAME must be given: ${PROGRAM} ${usageOf(command)}`,
      'kubectl get pxc lists the clusters',
    );
  const surplus = operands[command.more?.countMax ?? 0];
  if (surplus !== undefined)
    throw new InvalidInput('argument', surplus, `must not follow ${usageOf(command)}`);
  const format = line.text('output');
  if (format !== 'text' && format !== 'json')
    throw new InvalidInput('--output', format, 'must be text or json');
  return { command, line, name: clusterName('NAME', name), operands };
}

/** Options in their long form, from `-n shop`, `-nshop` and `-n=shop`, and the other arguments. */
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

function commandOf([first, second]: readonly string[]): Command | undefined {
  return COMMANDS.find(({ name }) => name === first || name === `${first} ${second}`);
}

function familyOf([first]: readonly string[]): Command[] {
  return COMMANDS.filter(({ name }) => name.split(' ')[0] === first);
}

function unknownCommand(words: readonly string[]): InvalidInput {
  const family = familyOf(words).map(({ name }) => name);
  if (family.length > 0)
    return new InvalidInput('the command', words.slice(0, 2).join(' '), `must be ${family.join(' or ')}`);
  const [first = ''] = words;
  const meant = suggestion(
    ELSEWHERE.get(first) ?? first,
    COMMANDS.flatMap(({ name }) => [name.replace(/ .*/, ''), name]),
  );
  return new InvalidInput('the command', first, `must be one that --help lists${meant}`);
}

function usageOf({ name, more }: Command): string {
  return `${name} NAME${more === undefined ? '' : ` ${more.usage}`}`;
}

function helpAbout(words: readonly string[]): string {
  if (words.length === 0) return overview();
  const family = familyOf(words);
  if (family.length === 0) throw unknownCommand(words);
  const parts = family.flatMap((command) => [
    `${PROGRAM} ${usageOf(command)} [options]`,
    wrapped(`${command.summary}. ${command.notes}`, COLUMNS_MAX),
    `Examples:${command.examples.map((example) => `\n  ${PROGRAM} ${command.name} ${example}`).join('')}`,
    ...(command.options.length === 0 ? [] : [`Options:\n${describeOptions(command.options)}`]),
  ]);
  return [...parts, COMMON_HELP].join('\n\n');
}

function overview(): string {
  const width = Math.max(...COMMANDS.map((command) => usageOf(command).length));
  return [
    'Manages PaxosKV clusters on Kubernetes. NAME is the name of a PaxosCluster.',
    COMMANDS.map((command) => `  ${usageOf(command).padEnd(width)}  ${command.summary}`).join('\n'),
    COMMON_HELP,
    `${PROGRAM} COMMAND --help explains a command and its options.\n` +
      'Exit codes: 0 success, 1 negative result, 2 bad arguments, 3 unreachable, 4 refused (no change), 5 unknown.',
  ].join('\n\n');
}
