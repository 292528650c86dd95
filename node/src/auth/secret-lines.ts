/** Reads the lines of a secret file, for replicas and paxosctl. Texts have one character per byte. */
import { LINE_END, requireText } from '../../lib/config-files/small-files.ts';
import { InvalidInput } from '../../lib/errors.ts';

export interface SecretLine {
  /** The line number, starting at 1. */
  readonly number: number;
  readonly text: string;
}

/** Any other line with a leading `#` could be a secret, so it can be neither skipped nor used. */
const COMMENT = /^#(?:[ \t]|$)/;

/** Clients may still send the secret in its old encoding. */
const REPLACE =
  'save it again as UTF-8. This changes the secret: if replicas or clients still use it, first read "A secret in another encoding" in docs/operate/security.md';

/** Without comments and empty lines. Throws `InvalidInput`, which never quotes the content. */
export function secretLines(field: string, name: string, bytes: Buffer): SecretLine[] {
  const lines = Buffer.from(requireText(field, name, bytes, REPLACE))
    .toString('latin1')
    .split(LINE_END)
    .map((text, index) => ({ number: index + 1, text }))
    .filter(({ text }) => text.trim() !== '' && !COMMENT.test(text));
  const doubtful = lines.find(({ text }) => text.startsWith('#'));
  if (doubtful === undefined) return lines;
  const rule =
    `must name a file in which each # at the start of a line is followed by a space: line ${doubtful.number} ` +
    'could be a comment or a secret. Add the space to a comment, or replace a secret that begins with #';
  throw new InvalidInput(field, name, rule);
}

/**
 * Removes the byte order mark and carriage return that a client, such as a shell script, may read from a
 * Windows file and send. No secret contains them.
 */
export function givenSecret(text: string): string {
  return text.replaceAll(/^\xEF\xBB\xBF|\r$/g, '');
}
