/** Generates the end of the `paxosctl` reference from the help of every command. */
import { PAXOSCTL } from '../../node/ctl/paxosctl.ts';
import { describeOptions } from '../../node/lib/cli/command-line.ts';
import { describeCommand, synopsis } from '../../node/lib/cli/program-help.ts';
import type { Draft, GeneratedFile } from './draft.ts';
import { withGeneratedParts } from './generated-parts.ts';

export function paxosctlPage(draft: Draft): GeneratedFile {
  const sections = [
    ['Options of every command', describeOptions(PAXOSCTL.commonOptions)],
    ...PAXOSCTL.commands.map((command) => [synopsis(command), describeCommand(PAXOSCTL, command)]),
  ];
  const help = sections
    .map(([heading, text]) => `### ${heading}\n\n\`\`\`text\n${text}\n\`\`\``)
    .join('\n\n');
  return draft.updated('docs/reference/paxosctl.md', (page) => withGeneratedParts(page, { help }));
}
