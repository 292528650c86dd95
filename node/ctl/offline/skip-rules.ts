/** What an offline replay does about commands that cannot be applied, and the options that say so. */
import type { CommandLine, OptionSpec } from '../../lib/cli/command-line.ts';
import { InvalidInput } from '../../lib/errors.ts';

export const SKIP_OPTIONS: readonly OptionSpec[] = [
  {
    name: 'on-failure',
    value: 'ACTION',
    help: 'if a command in the log cannot be applied: stop (drop it and all later commands) or skip (drop only it)',
  },
  {
    name: 'skip',
    value: 'SLOT[:N]',
    help: 'do not execute command N of this slot; without N, skip the whole slot (repeatable)',
    repeatable: true,
  },
  {
    name: 'stop-at',
    value: 'SLOT[:N]',
    help: 'stop before this slot, or before its command N, and drop the rest of the log',
  },
];

export interface Skip {
  /** The option that named it. `stop-at` also drops everything after it. */
  readonly option: 'skip' | 'stop-at';
  readonly slot: number;
  /** If undefined, all commands of the slot are meant. */
  readonly position?: number;
}

export interface SkipRules {
  /** What to do when a command throws. If undefined, the replay ends with an error. */
  readonly onFailure?: 'stop' | 'skip' | undefined;
  readonly skips: readonly Skip[];
}

export const NO_SKIPS: SkipRules = { skips: [] };

/** Throws `InvalidInput`. */
export function skipRulesOf(line: CommandLine): SkipRules {
  const onFailure = line.text('on-failure');
  if (onFailure !== undefined && onFailure !== 'stop' && onFailure !== 'skip')
    throw new InvalidInput('--on-failure', onFailure, 'must be stop or skip');
  const skips = line.texts('skip').map((text) => parseSkip('skip', text));
  const stopAt = line.text('stop-at');
  return { onFailure, skips: stopAt === undefined ? skips : [...skips, parseSkip('stop-at', stopAt)] };
}

function parseSkip(option: Skip['option'], text: string): Skip {
  const [, slot, position] = /^([1-9]\d{0,14})(?::(\d{1,9}))?$/.exec(text) ?? [];
  if (slot === undefined)
    throw new InvalidInput(
      `--${option}`,
      text,
      'must be a slot, or a slot and a command number such as 517:3',
    );
  return { option, slot: Number(slot), ...(position === undefined ? {} : { position: Number(position) }) };
}

/** The options that give these rules, each with a leading space. */
export function skipOptions({ onFailure, skips }: SkipRules): string[] {
  const options = skips.flatMap(({ option, slot, position }) => [
    `--${option}`,
    `${slot}${position === undefined ? '' : `:${position}`}`,
  ]);
  return onFailure === undefined ? options : ['--on-failure', onFailure, ...options];
}
