/** An import or an export fails if it leaves out data other than search indexes, unless the user allows it. */
import type { OptionSpec } from '../../lib/cli/command-line.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import type { Invocation } from '../cli/command.ts';

export const ALLOW_INCOMPLETE: OptionSpec = {
  name: 'allow-incomplete',
  help: 'only warn if other data is left out, such as function libraries',
};

/** Takes the description of data that is left out. Throws `CommandFailure` unless that is allowed. */
export type ReportOmission = (omission: string) => void;

export function omissionPolicy(
  { line }: Pick<Invocation, 'line'>,
  warn: (message: string) => void,
): ReportOmission {
  return (omission) => {
    if (line.has(ALLOW_INCOMPLETE.name)) return warn(omission);
    throw new CommandFailure(
      EXIT.no,
      `the copy would be incomplete: ${omission}`,
      `add --${ALLOW_INCOMPLETE.name} to go on without what is missing`,
    );
  };
}
