/**
 * Builds the commands that messages suggest. People paste them, so each must reach the cluster that the message
 * is about, and a shell must read each word as it is meant.
 */

const PLAIN_WORD = /^[\w./:,@%+-][\w./:,@%+=-]*$/;

/** `scope` has the options that select the cluster. They precede a `--`, after which another command begins. */
export function suggestedCommand(words: readonly string[], scope: readonly string[] = []): string {
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  return words
    .toSpliced(end, 0, ...scope)
    .map((word) => (PLAIN_WORD.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`))
    .join(' ');
}

/**
 * Adds `scope` after each match of the global pattern `start`. This is for a text whose author could not know
 * how its reader reaches the cluster, such as the message of a replica or of the operator.
 */
export function withScope(text: string, start: RegExp, scope: readonly string[]): string {
  return scope.length === 0 ? text : text.replaceAll(start, (match) => `${match} ${suggestedCommand(scope)}`);
}
