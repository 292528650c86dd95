/** No keyword or command name is longer. */
const KEYWORD_BYTES_MAX = 64;

/**
 * Returns an argument in the form in which it is compared with keywords. A long one stays as it is, because
 * converting it would copy it, and could exceed the longest string of V8: the upper case of `ß` is `SS`.
 */
export function asKeyword(text = ''): string {
  return text.length > KEYWORD_BYTES_MAX ? text : text.toUpperCase();
}
