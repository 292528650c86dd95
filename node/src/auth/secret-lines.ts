/** Reads the lines of a secret file, for replicas and paxosctl. Texts have one character per byte. */
import { BYTE_ORDER_MARK, LINE_END, requireUtf8 } from '../../lib/config-files/small-files.ts';
import { InvalidInput } from '../../lib/errors.ts';

export interface SecretLine {
  /** The line number, starting at 1. */
  readonly number: number;
  readonly text: string;
  /** The text including any byte order mark, which older releases treat as part of the secret. */
  readonly written: string;
}

/** Earlier releases read any other line with a leading `#` as a secret, so it can be neither skipped nor used. */
const COMMENT = /^#(?:[ \t]|$)/;

/** Earlier releases accepted such a secret, so a cluster may still use it. */
const REPLACE =
  'save it again as UTF-8. This changes the secret: if replicas or clients still use it, first read "A secret in another encoding" in docs/operate/security.md';

/** Without comments and empty lines. Throws `InvalidInput`, which never quotes the content. */
export function secretLines(field: string, name: string, bytes: Buffer): SecretLine[] {
  requireUtf8(field, name, bytes, REPLACE);
  const lines = bytes
    .toString('latin1')
    .split(LINE_END)
    .map((written, index) => ({ number: index + 1, text: withoutMark(written), written }))
    .filter(({ text }) => text.trim() !== '' && !COMMENT.test(text));
  const doubtful = lines.find(({ text }) => text.startsWith('#'));
  if (doubtful === undefined) return lines;
  const rule =
    `must name a file in which each # at the start of a line is followed by a space: line ${doubtful.number} ` +
    'could be a comment or a secret. Add the space to a comment, or replace a secret that begins with #';
  throw new InvalidInput(field, name, rule);
}

/**
 * Removes the byte order mark and carriage return that a shell may read from a Windows file. No secret
 * contains them.
 */
export function givenSecret(text: string): string {
  return withoutMark(text).replace(/\r$/, '');
}

function withoutMark(text: string): string {
  return text.startsWith(BYTE_ORDER_MARK) ? text.slice(BYTE_ORDER_MARK.length) : text;
}
