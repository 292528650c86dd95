/** What an offline replay does about commands that cannot be applied, and the options that say so. */
import type { Halt } from '../../src/admin-api/halt.ts';
import type { CommandLine, OptionSpec } from '../../src/command-line.ts';
import { InvalidInput } from '../../src/errors.ts';

export const SKIP_OPTIONS: readonly OptionSpec[] = [
  {
    name: 'on-failure',
    value: 'ACTION',
    help: 'if a command fails: stop (drop it and all after it) or skip (drop only it)',
  },
  {
    name: 'skip',
    value: 'SLOT[:N]',
    help: 'drop command N of this slot, or all of its commands, without trying; repeatable',
    repeatable: true,
  },
];

export interface SkipRules {
  /** Undefined: a failure ends the replay with an error. */
  readonly onFailure?: 'stop' | 'skip' | undefined;
  /** Without a position: all commands of the slot. */
  readonly skips: readonly { readonly slot: number; readonly position?: number }[];
  /** Steps that are known to end the process, and must not be tried. */
  readonly fatal: readonly Halt[];
}

export const NO_SKIPS: SkipRules = { skips: [], fatal: [] };

/** Throws `InvalidInput`. */
export function skipRulesOf(line: CommandLine): SkipRules {
  const onFailure = line.text('on-failure');
  if (onFailure !== undefined && onFailure !== 'stop' && onFailure !== 'skip')
    throw new InvalidInput('--on-failure', onFailure, 'must be stop or skip');
  const skips = line.texts('skip').map((text) => {
    const [, slot, position] = /^([1-9]\d{0,14})(?::(\d{1,9}))?$/.exec(text) ?? [];
    if (slot === undefined)
      throw new InvalidInput('--skip', text, 'must be a slot, or a slot and a command number such as 517:3');
    return { slot: Number(slot), ...(position === undefined ? {} : { position: Number(position) }) };
  });
  return { onFailure, skips, fatal: [] };
}

/** The options that give these rules, each with a leading space. */
export function skipOptionsText({ onFailure, skips }: SkipRules): string {
  const places = skips.map(
    ({ slot, position }) => ` --skip ${slot}${position === undefined ? '' : `:${position}`}`,
  );
  return (onFailure === undefined ? '' : ` --on-failure ${onFailure}`) + places.join('');
}
