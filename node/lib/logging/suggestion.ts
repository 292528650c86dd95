/** Suggests the right word for a misspelt one. */

/** One edit is tolerated for every three letters. A word that needs more edits is a different word. */
const LETTERS_PER_EDIT = 3;
/** This bounds the time that a very long argument takes. */
const LETTERS_MAX = 100;
/** A longer list of suggestions would not help. */
const WORDS_MAX = 5;

/** Returns a text such as ` (did you mean --dir?)`, or an empty string. `prefix` is put before each word. */
export function suggestion(typed: string, words: readonly string[], prefix = ''): string {
  const near = nearest(typed.slice(0, LETTERS_MAX).toLowerCase(), words).map((word) => `${prefix}${word}`);
  const last = near.pop();
  if (last === undefined) return '';
  return ` (did you mean ${near.length === 0 ? last : `${near.join(', ')} or ${last}`}?)`;
}

function nearest(typed: string, words: readonly string[]): string[] {
  const distances = words.map((word) => editDistance(typed, word.toLowerCase()));
  const smallest = Math.min(...distances);
  if (smallest * LETTERS_PER_EDIT <= typed.length) {
    const word = words[distances.indexOf(smallest)];
    if (word !== undefined) return [word];
  }
  // Otherwise, suggests the words that have it as a part, such as `redis-port` for `port`.
  const longer = typed === '' ? [] : words.filter((word) => `-${word}-`.includes(`-${typed}-`));
  return longer.length > WORDS_MAX ? [] : longer;
}

/** Counts substitutions, insertions, deletions and transpositions of adjacent letters. */
function editDistance(left: string, right: string): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: right.length + 1 }, (_, index) => index);
  for (let row = 1; row <= left.length; row += 1) {
    const current = [row];
    for (let column = 1; column <= right.length; column += 1) {
      const isSame = left[row - 1] === right[column - 1];
      const isSwapped = left[row - 1] === right[column - 2] && left[row - 2] === right[column - 1];
      current[column] = Math.min(
        (last[column] ?? 0) + 1,
        (current[column - 1] ?? 0) + 1,
        (last[column - 1] ?? 0) + (isSame ? 0 : 1),
        isSwapped ? (beforeLast[column - 2] ?? 0) + 1 : Infinity,
      );
    }
    beforeLast = last;
    last = current;
  }
  return last[right.length] ?? 0;
}
