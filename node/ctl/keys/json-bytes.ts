/** Bytes in JSON: text where they are valid UTF-8, else base64 with a member beside it that says so. */
import { isUtf8 } from 'node:buffer';

/** As the HTTP server writes them: `{"value":"…"}`, or `{"value":"…","valueEncoding":"base64"}`. */
export function bytesFields(name: string, bytes: Buffer): Record<string, string> {
  if (isUtf8(bytes)) return { [name]: bytes.toString('utf8') };
  return { [name]: bytes.toString('base64'), [`${name}Encoding`]: 'base64' };
}

/** The bytes of such a member; undefined when it is absent or no text. */
export function bytesIn(record: Readonly<Record<string, unknown>>, name: string): Buffer | undefined {
  const text = record[name];
  if (typeof text !== 'string') return undefined;
  return Buffer.from(text, record[`${name}Encoding`] === 'base64' ? 'base64' : 'utf8');
}

/** Control characters and line separators. */
const UNPRINTABLE = /[\p{Cc}\u2028\u2029]/u;

/** Such a member on one line, without tabs: as it is where that is unambiguous, else as a JSON string or as `base64:…`. */
export function printable(record: Readonly<Record<string, unknown>>, name: string): string {
  const text = String(record[name]);
  if (record[`${name}Encoding`] === 'base64') return `base64:${text}`;
  return UNPRINTABLE.test(text) || /^(?:"|base64:|$)/.test(text) ? JSON.stringify(text) : text;
}

/** The beginning of bytes, one per character, for a message. */
export function quoted(bytes: string): string {
  return JSON.stringify(Buffer.from(bytes.slice(0, 100), 'latin1').toString('utf8'));
}
