/** Redis 7.0 prints doubles with 17 digits, 0.10000000000000001, where 7.2 prints 0.1. */

/**
 * The lines of a reply with normalized numbers, and without string lengths, which depend on the number
 * format.
 */
export function withEqualDoubles(reply: string): string[] {
  return reply
    .split('\r\n')
    .filter((line) => !line.startsWith('$'))
    .map((line) => {
      const text = line.replace(/^,/, '');
      const value = Number(text);
      return text === '' || Number.isNaN(value) ? line : String(value + 0);
    });
}
