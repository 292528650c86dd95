/** `paxosctl completion`: prints the completion script of a shell. */
import { InvalidInput } from '../../lib/errors.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { COMMON_OPTIONS } from '../cli/common-options.ts';
import { completionScript, SHELLS } from '../cli/completion-script.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';

export const COMPLETION: Command = {
  name: 'completion',
  operands: [{ name: 'SHELL' }],
  summary: 'Print the completion script for bash or zsh',
  notes:
    'In ~/.bashrc: source <(paxosctl completion bash)\n' +
    'In ~/.zshrc, after compinit: source <(paxosctl completion zsh)',
  options: [],
  async run({ operands: [shell = ''], commands, output }: Invocation): Promise<ExitCode> {
    const known = SHELLS.find((each) => each === shell);
    if (known === undefined) throw new InvalidInput('SHELL', shell, `must be ${SHELLS.join(' or ')}`);
    output.streams.out(completionScript(known, commands, COMMON_OPTIONS));
    return EXIT.ok;
  },
};
