/** Finds text in a typed command that `redis-cli` would store as data, although the author probably meant it as syntax. */
import { quoted } from './json-bytes.ts';

const CURLY_QUOTE = /^[“”„‘’‚]/;
const NO_BREAK_SPACE = /[\u00a0\u202f]/;
const COMMENT_MARK = /^(?:#+|\/\/)$/;
/** Lines without any of these need no closer look. */
const SUSPECT = /[#“”„‘’‚\u00a0\u202f]|\/\//;

/** `line` is valid UTF-8, one byte per character. Returns the mistake and how to correct it. */
export function typingMistake(line: string): string | undefined {
  const text = Buffer.from(line, 'latin1').toString('utf8');
  if (!SUSPECT.test(text)) return undefined;
  const words = withEmptyQuotes(text)
    .split(/[ \t\r]+/)
    .filter((word) => word !== '');
  for (const [index, word] of words.entries()) {
    const shown = (): string => quoted(Buffer.from(word).latin1Slice());
    if (CURLY_QUOTE.test(word))
      return `${shown()} begins with a curly quote: use straight quotes, or put straight quotes around it if it is part of the value`;
    if (NO_BREAK_SPACE.test(word))
      return `${shown()} contains a no-break space: use a plain space, or put quotes around it if it is part of the value`;
    const isSortPattern = /^SORT(?:_RO)?$/i.test(words[0] ?? '') && words[index - 1]?.toUpperCase() === 'GET';
    if (COMMENT_MARK.test(word) && index < words.length - 1 && !isSortPattern)
      return `${shown()} and the words after it would be stored as data: put a comment on a line of its own that begins with #, or put quotes around ${word} if it is a value`;
  }
  return undefined;
}

/** Replaces each quoted string with `""`. */
function withEmptyQuotes(text: string): string {
  const unquoted: string[] = [];
  let start = 0;
  for (let at = 0; at < text.length; at += 1) {
    const quote = text[at];
    if (quote !== '"' && quote !== "'") continue;
    unquoted.push(text.slice(start, at));
    for (at += 1; at < text.length && text[at] !== quote; at += 1)
      if (text[at] === '\\' && (quote === '"' || text[at + 1] === quote)) at += 1;
    start = at + 1;
  }
  return [...unquoted, text.slice(start)].join('""');
}
