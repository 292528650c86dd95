/** No keyword or command name is longer. */
const KEYWORD_BYTES_MAX = 64;
/** No character before this one changes in upper case. */
const LOWER_A = 0x61;

/**
 * Returns an argument in the form in which it is compared with keywords. A long one stays as it is, because
 * converting it would copy it, and could exceed the longest string of V8: the upper case of `ß` is `SS`.
 */
export function asKeyword(text = ''): string {
  if (text.length > KEYWORD_BYTES_MAX) return text;
  // A conversion is slow, and most keywords and all numbers need none.
  for (let at = 0; at < text.length; at += 1) if (text.charCodeAt(at) >= LOWER_A) return text.toUpperCase();
  return text;
}
