/** The description of paxosctl, from which its parser and its help are generated. */
import type { Program } from '../lib/cli/program.ts';
import { COMMANDS } from './command-list.ts';
import type { Command } from './cli/command.ts';
import { COMMON_OPTIONS } from './cli/common-options.ts';

export const PAXOSCTL: Program<Command> = {
  name: 'paxosctl',
  about: 'Manages a PaxosKV cluster.',
  commands: COMMANDS,
  commonOptions: COMMON_OPTIONS,
  listsCommonOptions: false,
  synonyms: new Map([
    ['set', 'put'],
    ['delete', 'del'],
    ['rm', 'del'],
  ]),
};
