/** Keys as users write them and as replicas are asked for them. Inside they are bytes, one per character (latin1). */
import type { CommandLine, OptionSpec } from '../../src/cli/command-line.ts';
import { InvalidInput } from '../../src/errors.ts';
import { percentEncode } from '../../src/http/transport/percent-encoding.ts';

export const BASE64: OptionSpec = {
  name: 'base64',
  help: 'KEY or PREFIX is in base64',
};

/** What Node.js puts in place of bytes of the command line that are not UTF-8. */
const REPLACEMENT = '\u{fffd}';

/** Throws `InvalidInput` for what would be another key than the one that was typed. */
export function keyOf(line: CommandLine, text: string): string {
  if (!line.has(BASE64.name)) {
    if (text.includes(REPLACEMENT)) {
      throw new InvalidInput('KEY', text, 'must be UTF-8: give other bytes in base64, with --base64');
    }
    return Buffer.from(text, 'utf8').latin1Slice();
  }
  const bytes = Buffer.from(text, 'base64');
  if (bytes.toString('base64') !== text) throw new InvalidInput('KEY', text, 'must be base64, padded with =');
  return bytes.latin1Slice();
}

/** The address of a key. Clients take `.` and `..` out of a path, Node.js among them: these, and the empty key, go as a parameter. */
export function keyAddress(key: string, parameter?: string): string {
  const isLostInPath = /^\.{0,2}$/.test(key);
  const address = isLostInPath ? `/v1/kv?key=${key}` : `/v1/kv/${percentEncode(key)}`;
  return parameter === undefined ? address : `${address}${isLostInPath ? '&' : '?'}${parameter}`;
}
