/** Turns the bytes of a file or a Secret that a person has written into text. */

/** Windows PowerShell writes UTF-16 with a byte order mark. Without one, text is UTF-8. */
const ENCODING_BY_MARK: Readonly<Record<string, string>> = { fffe: 'utf-16le', feff: 'utf-16be' };

/** The decoder puts this in the place of bytes that are invalid in the encoding. */
export const REPLACEMENT_CHARACTER = '\uFFFD';
export const ENCODINGS = 'UTF-8, or UTF-16 with a byte order mark';

/** With `fatal`, invalid bytes throw a `TypeError` instead of being replaced. */
export function decodeText(bytes: Buffer, options: { readonly fatal?: boolean } = {}): string {
  const text = new TextDecoder(ENCODING_BY_MARK[bytes.toString('hex', 0, 2)], options).decode(bytes);
  // Concatenated files have a mark at the start of each part.
  return text.replaceAll(/^\uFEFF/gm, '');
}
