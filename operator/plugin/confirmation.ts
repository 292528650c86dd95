/** Asks before an operation that can lose data. */
import { createInterface } from 'node:readline';
import { isatty } from 'node:tty';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../node/lib/cli/failure.ts';

export interface Confirmation {
  /** What the person has to type. */
  readonly name: string;
  /** A noun, such as `restore`. */
  readonly operation: string;
  /** What the person confirms. */
  readonly claim: string;
  /** How to confirm without a terminal. */
  readonly hint: string;
}

/** Throws `CommandFailure` unless the person confirms. */
export async function confirm({ name, operation, claim, hint }: Confirmation): Promise<void> {
  if (!isatty(0))
    throw new CommandFailure(
      EXIT.usage,
      `a ${operation} needs a confirmation, but there is no terminal`,
      hint,
    );
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await new Promise<string>((resolve) => {
    lines.once('close', () => resolve(''));
    lines.question(`Type "${name}" to confirm that ${claim}: `, resolve);
  });
  lines.close();
  if (answer.trim() !== name) throw refused(`the ${operation} was not confirmed, so nothing was changed`);
}
