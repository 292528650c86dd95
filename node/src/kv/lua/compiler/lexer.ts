/** Splits source into tokens. */
import { overLimit } from '../budget.ts';
import { chunkLabel, LuaError } from '../call-stack.ts';
import { parseNumber } from '../numbers.ts';

export interface Token {
  /** A keyword, a symbol, `<name>`, `<string>`, `<number>` or `<eof>`. */
  readonly kind: string;
  /** The token as error messages quote it. */
  readonly text: string;
  readonly value: string | number;
}

/** Keeps the generated code far below V8's limits, and the compile time to about a second. */
const TOKENS_MAX = 250_000;
/** Bounds the size of messages that quote a token, and the time to read a token. */
const SOURCE_BYTES_MAX = 16 * 1024 * 1024;
const LABEL_WIDTH = 80;

const KEYWORDS = new Set(
  'and break do else elseif end false for function if in local nil not or repeat return then true until while'.split(
    ' ',
  ),
);
const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};
const NEWLINE = /\n\r?|\r\n?/y;
const [LF, CR] = [10, 13];

export class Lexer {
  token: Token = tokenOf('<eof>');
  line = 1;
  /** The line of the previous token. */
  lastLine = 1;
  readonly #source: string;
  readonly #chunkName: string;
  #at = 0;
  #ahead: Token | undefined = undefined;
  readonly #onToken: () => void;
  #tokenCount = 0;

  constructor(source: string, chunkName: string, onToken: () => void) {
    this.#onToken = onToken;
    this.#source = source;
    this.#chunkName = chunkName;
    if (source.length > SOURCE_BYTES_MAX)
      throw overLimit(this.error(`chunk has more than ${SOURCE_BYTES_MAX} bytes`));
    this.next();
  }

  /** Advances, and returns the token that was current before. */
  next(): Token {
    const left = this.token;
    this.lastLine = this.line;
    this.token = this.peek();
    this.#ahead = undefined;
    return left;
  }

  peek(): Token {
    return (this.#ahead ??= this.#scan());
  }

  accept(kind: string): boolean {
    if (this.token.kind !== kind) return false;
    this.next();
    return true;
  }

  expect(kind: string): Token {
    if (this.token.kind !== kind) throw this.errorAtToken(`'${kind}' expected`);
    return this.next();
  }

  expectClosing(kind: string, opening: string, line: number): void {
    if (this.token.kind !== kind && line !== this.line) {
      throw this.errorAtToken(`'${kind}' expected (to close '${opening}' at line ${line})`);
    }
    this.expect(kind);
  }

  error(message: string, near?: string): LuaError {
    const position = `${chunkLabel(this.#chunkName, LABEL_WIDTH)}:${this.line}`;
    return new LuaError(`${position}: ${message}${near === undefined ? '' : ` near '${near}'`}`);
  }

  errorAtToken(message: string): LuaError {
    return this.error(message, this.token.text);
  }

  #scan(): Token {
    if (++this.#tokenCount > TOKENS_MAX)
      throw overLimit(this.error(`chunk has more than ${TOKENS_MAX} tokens`));
    this.#onToken();
    this.#skipSpace();
    const word = this.#take(/[A-Za-z_]\w*/y);
    if (word !== '') return tokenOf(KEYWORDS.has(word) ? word : '<name>', word);
    const numeral = this.#take(/\.?\d[\d.]*(?:[eE][+-]?)?\w*/y);
    if (numeral !== '') {
      const value = parseNumber(numeral);
      if (value === undefined) throw this.error('malformed number', numeral);
      return tokenOf('<number>', numeral, value);
    }
    const long = this.#longBrackets('string');
    if (long !== undefined) return long;
    const symbol = this.#take(/\.{1,3}|[=~<>]=|\[=+|[^]/y);
    if (symbol === '') return tokenOf('<eof>');
    if (symbol === '"' || symbol === "'") return this.#quoted(symbol);
    if (symbol.startsWith('[=')) throw this.error('invalid long string delimiter', symbol);
    return tokenOf(symbol, symbol < ' ' || symbol === '\x7f' ? `char(${symbol.charCodeAt(0)})` : symbol);
  }

  #take(sticky: RegExp): string {
    const start = (sticky.lastIndex = this.#at);
    if (!sticky.test(this.#source)) return '';
    this.#at = sticky.lastIndex;
    return this.#source.slice(start, this.#at);
  }

  #takeNewline(): boolean {
    if (this.#take(NEWLINE) === '') return false;
    this.line++;
    return true;
  }

  #skipSpace(): void {
    for (;;) {
      this.#take(/[ \t\v\f]+/y);
      if (this.#takeNewline()) continue;
      if (this.#take(/--/y) === '') return;
      if (this.#longBrackets('comment') === undefined) this.#take(/[^\n\r]*/y);
    }
  }

  #longBrackets(what: 'string' | 'comment'): Token | undefined {
    const opening = this.#take(/\[=*\[/y);
    if (opening === '') return undefined;
    const closing = opening.replaceAll('[', ']');
    this.#takeNewline();
    const start = this.#at;
    for (;;) {
      this.#take(/[^\]\n\r]*/y);
      if (this.#takeNewline()) continue;
      const bracket = this.#take(/\]=*/y) + this.#source.charAt(this.#at);
      if (bracket === closing) break;
      if (bracket === '') throw this.error(`unfinished long ${what}`, '<eof>');
    }
    const value = withLineFeeds(this.#source.slice(start, ++this.#at - closing.length));
    return tokenOf('<string>', opening + value + closing, value);
  }

  #quoted(quote: string): Token {
    const plain = quote === '"' ? /[^"\\\n\r]*/y : /[^'\\\n\r]*/y;
    // A concatenation would take 32 bytes for each escape sequence.
    const parts: string[] = [];
    const read = (): string => quote + parts.join('');
    for (;;) {
      const run = this.#take(plain);
      if (run !== '') parts.push(run);
      const stop = this.#take(/[^]/y);
      if (stop === quote) {
        const value = parts.join('');
        return tokenOf('<string>', quote + value + quote, value);
      }
      if (stop !== '\\') throw this.error('unfinished string', stop === '' ? '<eof>' : read());
      const digits = this.#take(/\d{1,3}/y);
      if (Number(digits) > 255) throw this.error('escape sequence too large', read());
      if (digits === '') {
        const escaped = this.#takeNewline() ? '\n' : this.#take(/[^]/y);
        parts.push(ESCAPES[escaped] ?? escaped);
      } else {
        parts.push(String.fromCharCode(Number(digits)));
      }
    }
  }
}

/** Replaces each `NEWLINE` with a line feed. `replace` would take 60 bytes for each line. */
function withLineFeeds(text: string): string {
  if (!text.includes('\r')) return text;
  const bytes = Buffer.from(text, 'latin1');
  let length = 0;
  for (let at = 0; at < text.length; at += 1) {
    const byte = text.charCodeAt(at);
    const isNewline = byte === LF || byte === CR;
    if (isNewline && text.charCodeAt(at + 1) === (byte === LF ? CR : LF)) at += 1;
    bytes[length++] = isNewline ? LF : byte;
  }
  return bytes.toString('latin1', 0, length);
}

function tokenOf(kind: string, text: string = kind, value: string | number = text): Token {
  return { kind, text, value };
}
