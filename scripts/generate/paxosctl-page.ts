/** Generates the exit codes and the help of every command in the `paxosctl` reference. */
import { PAXOSCTL } from '../../node/ctl/paxosctl.ts';
import { describeOptions } from '../../node/lib/cli/command-line.ts';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { describeCommand, synopsis } from '../../node/lib/cli/program-help.ts';
import type { Draft, GeneratedFile } from './draft.ts';
import { withGeneratedParts } from './generated-parts.ts';

const EXIT_MEANINGS: Readonly<Record<keyof typeof EXIT, string>> = {
  ok: 'Success.',
  no:
    'Negative result: the key does not exist, a condition failed, a comparison found a difference, ' +
    'data is damaged, or there is no leader.',
  usage: 'Invalid arguments. Nothing was changed.',
  unreachable: 'A replica did not respond.',
  refused: 'A replica or `paxosctl` refused the operation. Nothing was changed.',
  unknown: 'Unknown outcome: the change may or may not have taken effect, or a check could not be completed.',
};

export function paxosctlPage(draft: Draft): GeneratedFile {
  const sections = [
    ['Options of every command', describeOptions(PAXOSCTL.commonOptions)],
    ...PAXOSCTL.commands.map((command) => [synopsis(command), describeCommand(PAXOSCTL, command)]),
  ];
  const help = sections
    .map(([heading, text]) => `### ${heading}\n\n\`\`\`text\n${text}\n\`\`\``)
    .join('\n\n');
  const exitCodes = [
    '| Exit code | Meaning |',
    '| --- | --- |',
    ...Object.entries(EXIT).map(
      ([name, code]) => `| ${code} | ${EXIT_MEANINGS[name as keyof typeof EXIT]} |`,
    ),
  ].join('\n');
  return draft.updated('docs/reference/paxosctl.md', (page) =>
    withGeneratedParts(page, { 'exit codes': exitCodes, help }),
  );
}
