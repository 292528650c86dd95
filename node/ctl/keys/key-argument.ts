/** Parses keys and prefixes on the command line. */
import type { CommandLine, OptionSpec } from '../../lib/cli/command-line.ts';
import { InvalidInput } from '../../lib/errors.ts';

export const BASE64: OptionSpec = {
  name: 'base64',
  help: 'KEY or PREFIX is in base64',
};

/** Node.js puts this character in place of bytes on the command line that are not UTF-8. */
const REPLACEMENT = '\u{fffd}';

/** Throws `InvalidInput` if the result would differ from the key that the user typed. */
export function parseKey(line: CommandLine, text: string): Buffer {
  if (!line.has(BASE64.name)) {
    if (text.includes(REPLACEMENT)) {
      throw new InvalidInput('KEY', text, 'must be UTF-8: give other bytes in base64, with --base64');
    }
    return Buffer.from(text, 'utf8');
  }
  const bytes = Buffer.from(text, 'base64');
  if (bytes.toString('base64') !== text) throw new InvalidInput('KEY', text, 'must be base64, padded with =');
  return bytes;
}
