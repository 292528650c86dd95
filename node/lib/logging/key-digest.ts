/** Stands for a key in log messages, because the name of a key may contain personal data or a token. */
import { hash } from 'node:crypto';

/** Enough to tell the keys of a database apart. */
const DIGITS = 16;

/** `key` has one character for each byte. `printf %s KEY | sha256sum` begins with the same digits. */
export function keyDigest(key: string): string {
  return `sha256:${hash('sha256', Buffer.from(key, 'latin1')).slice(0, DIGITS)}`;
}
