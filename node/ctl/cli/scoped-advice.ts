/**
 * Without the connection options of this invocation, a suggested command would reach the default endpoints, and
 * so another cluster. Many suggestions come from replicas, which cannot know these options, so they are added
 * when the text is printed. Options from the environment apply to the next command anyway.
 */
import type { CommandLine } from '../../lib/cli/command-line.ts';
import type { Advice } from '../../lib/cli/output.ts';
import { withScope } from '../../lib/suggested-command.ts';
import { CONNECTION_OPTIONS } from '../client/connections.ts';
import type { Command } from './command.ts';

/** These commands use only files, or need the endpoints of the other cluster of a pair. */
const OTHER_SCOPE = new Set([
  'archive events',
  'archive list',
  'completion',
  'log',
  'prepare',
  'recover',
  'restore',
  'seed',
  'switchover',
]);
/** What follows a command that needs no cluster, or is meant for another one. */
const OTHER_USE = String.raw` (?:--help|--dir|--endpoints|on the primary)\b`;

export function scopedAdvice(commands: readonly Command[], line: CommandLine): Advice {
  const scope = CONNECTION_OPTIONS.filter(({ name }) => name !== 'timeout' && line.has(name)).map(
    ({ name, value }) => (value === undefined ? `--${name}` : `--${name}=${line.text(name)}`),
  );
  // The longest name must match, so that `archive list` is not taken for `archive`.
  const names = commands.map(({ name }) => name).toSorted((left, right) => right.length - left.length);
  const others = [...OTHER_SCOPE].map((name) => String.raw`${name}(?![-\w])`).join('|');
  const start = new RegExp(
    String.raw`\bpaxosctl (?!${others})(?:${names.join('|')})(?![-\w]|${OTHER_USE})`,
    'g',
  );
  return (text) => withScope(text, start, scope);
}
