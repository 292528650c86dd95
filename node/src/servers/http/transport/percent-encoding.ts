/**
 * Percent-encoding between URLs and keys. Keys are bytes, held one per character (latin1), and Node.js
 * passes URLs on in the same way; `decodeURIComponent` would insist on UTF-8.
 */

const PERCENT = 0x25;
const DIGITS = '0123456789ABCDEF';

/** Decodes `text` to bytes. Returns undefined if a `%` is not followed by two hexadecimal digits. */
export function percentDecode(text: string): string | undefined {
  if (!text.includes('%')) return text;
  const bytes = Buffer.from(text, 'latin1');
  let length = 0;
  for (let at = 0; at < text.length; at += 1) {
    let byte = text.charCodeAt(at);
    if (byte === PERCENT) byte = hexadecimalByte(text.charCodeAt(++at), text.charCodeAt(++at));
    if (byte < 0) return undefined;
    bytes[length++] = byte;
  }
  return bytes.toString('latin1', 0, length);
}

/** Like `percentDecode`, for one part of a query or a form, where `+` stands for a space. */
export function formDecode(text: string): string | undefined {
  return percentDecode(text.includes('+') ? text.replaceAll('+', ' ') : text);
}

/** Escapes all but the unreserved characters, so that the bytes survive every URL parser. */
export function percentEncode(bytes: string): string {
  const encoded = Buffer.allocUnsafe(3 * bytes.length);
  let length = 0;
  for (let index = 0; index < bytes.length; index += 1) {
    const byte = bytes.charCodeAt(index);
    if (isUnreserved(byte)) encoded[length++] = byte;
    else {
      encoded[length++] = PERCENT;
      encoded[length++] = DIGITS.charCodeAt(byte >>> 4);
      encoded[length++] = DIGITS.charCodeAt(byte & 15);
    }
  }
  return encoded.toString('latin1', 0, length);
}

function hexadecimalByte(high: number, low: number): number {
  const highDigit = hexadecimalDigit(high);
  const lowDigit = hexadecimalDigit(low);
  return highDigit < 0 || lowDigit < 0 ? -1 : highDigit * 16 + lowDigit;
}

function hexadecimalDigit(code: number): number {
  if (code >= 0x30 && code <= 0x39) return code - 0x30;
  const lower = code | 0x20;
  return lower >= 0x61 && lower <= 0x66 ? lower - 0x57 : -1;
}

/** RFC 3986 section 2.3: letters, digits and `- . _ ~`. */
function isUnreserved(byte: number): boolean {
  const lower = byte | 0x20;
  return (
    (lower >= 0x61 && lower <= 0x7a) ||
    (byte >= 0x30 && byte <= 0x39) ||
    byte === 0x2d ||
    byte === 0x2e ||
    byte === 0x5f ||
    byte === 0x7e
  );
}
