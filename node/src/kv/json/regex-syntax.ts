/**
 * Parses the regular expression of a filter. Classes such as `\w` and the flag `(?i)` cover only ASCII,
 * because the Unicode tables of Node.js differ between its releases.
 */
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { quotable } from '../error-replies.ts';
import { RefusedCommand } from '../refused-command.ts';
import { PATH_NESTING_MAX } from './limits.ts';
import { codePointAt, utf8Bytes } from './utf8.ts';

/** Both code points are included. */
export type Range = readonly [first: number, last: number];

export interface CharacterClass {
  readonly kind: 'class';
  readonly ranges: readonly Range[];
  readonly isNegated: boolean;
}

const ANCHORS = ['^', '$', '\\b', '\\B'] as const;

export interface Anchor {
  readonly kind: 'anchor';
  readonly symbol: (typeof ANCHORS)[number];
}

export type Expression =
  | CharacterClass
  | Anchor
  | { readonly kind: 'sequence' | 'choice'; readonly parts: readonly Expression[] }
  | { readonly kind: 'repetition'; readonly part: Expression; readonly min: number; readonly max: number };

/** Each pair of characters is a range. */
const NAMED_CLASSES: Readonly<Record<string, string>> = { d: '09', s: '\t\r  ', w: '09AZ__az' };
const CONTROL_ESCAPES: Readonly<Record<string, number>> = { t: 9, n: 10, v: 11, f: 12, r: 13 };
const COUNT = /(\d{1,9})(?:,(\d{0,9}))?\}/y;

export function invalidRegex(source: string, rule: string): RefusedCommand {
  return new RefusedCommand(new ErrorReply(`ERR invalid regular expression '${quotable(source)}': ${rule}`));
}

export class RegexParser {
  readonly ignoresCase: boolean;
  readonly #source: string;
  #at = 0;

  /** `source` must be valid UTF-8. */
  constructor(source: string) {
    this.#source = source;
    this.ignoresCase = this.#take('(?i)');
  }

  parse(): Expression {
    const expression = this.#choice(0);
    if (this.#at < this.#source.length) this.#fail("')' closes no group");
    return expression;
  }

  #choice(nesting: number): Expression {
    if (nesting > PATH_NESTING_MAX) this.#fail(`groups have at most ${PATH_NESTING_MAX} levels`);
    const choices: Expression[] = [];
    do {
      const parts: Expression[] = [];
      while (this.#at < this.#source.length && !this.#sees('|', ')'))
        parts.push(this.#repeated(this.#atom(nesting)));
      choices.push({ kind: 'sequence', parts });
    } while (this.#take('|'));
    return { kind: 'choice', parts: choices };
  }

  #repeated(part: Expression): Expression {
    const counts = this.#counts();
    if (counts === undefined) return part;
    // A lazy repetition matches the same strings.
    this.#take('?');
    return { kind: 'repetition', part, min: counts[0], max: counts[1] };
  }

  #counts(): Range | undefined {
    if (this.#take('*')) return [0, Infinity];
    if (this.#take('+')) return [1, Infinity];
    if (this.#take('?')) return [0, 1];
    if (!this.#take('{')) return undefined;
    COUNT.lastIndex = this.#at;
    const [text, min, upper = min] = COUNT.exec(this.#source) ?? this.#fail('expected {n}, {n,} or {n,m}');
    const max = upper === '' ? Infinity : Number(upper);
    if (max < Number(min)) this.#fail('the counts must ascend');
    this.#at += text.length;
    return [Number(min), max];
  }

  #atom(nesting: number): Expression {
    const symbol = ANCHORS.find((each) => this.#take(each));
    if (symbol !== undefined) return { kind: 'anchor', symbol };
    if (this.#take('.')) return { kind: 'class', ranges: [[10, 10]], isNegated: true };
    if (this.#take('[')) return this.#class();
    if (this.#take('(')) {
      if (this.#take('?') && !this.#take(':')) this.#fail("only '(?:' and a leading '(?i)' are supported");
      const group = this.#choice(nesting + 1);
      return this.#take(')') ? group : this.#fail("expected ')'");
    }
    if (this.#sees('*', '+', '?', '{')) this.#fail('there is nothing to repeat');
    return { kind: 'class', ranges: this.#namedClass() ?? [this.#range(false)], isNegated: false };
  }

  #class(): CharacterClass {
    const isNegated = this.#take('^');
    const ranges: Range[] = [];
    do {
      if (this.#sees('[', '&&', '--', '~~'))
        this.#fail('nested classes and set operations are not supported');
      ranges.push(...(this.#namedClass() ?? [this.#range(true)]));
    } while (!this.#take(']'));
    return { kind: 'class', ranges, isNegated };
  }

  #namedClass(): Range[] | undefined {
    if (!this.#sees('\\')) return undefined;
    const letter = this.#source.charAt(this.#at + 1);
    const pairs = NAMED_CLASSES[letter.toLowerCase()];
    if (pairs === undefined) return undefined;
    this.#at += 2;
    const ranges: Range[] = [];
    for (let at = 0; at < pairs.length; at += 2)
      ranges.push([pairs.charCodeAt(at), pairs.charCodeAt(at + 1)]);
    return letter in NAMED_CLASSES ? ranges : complementOf(ranges);
  }

  #range(isInClass: boolean): Range {
    const first = this.#character();
    const last = isInClass && !this.#sees('-]') && this.#take('-') ? this.#character() : first;
    return first <= last ? [first, last] : this.#fail('a range must ascend');
  }

  #character(): number {
    const isEscaped = this.#take('\\');
    if (this.#at === this.#source.length) this.#fail('it ends inside a class or an escape');
    const letter = this.#source.charAt(this.#at);
    const point = codePointAt(this.#source, this.#at);
    this.#at += utf8Bytes(point);
    if (!isEscaped || !/[\dA-Za-z]/.test(letter)) return point;
    return CONTROL_ESCAPES[letter] ?? this.#fail(`the escape \\${letter} is not supported`);
  }

  #sees(...tokens: string[]): boolean {
    return tokens.some((token) => this.#source.startsWith(token, this.#at));
  }

  #take(token: string): boolean {
    if (!this.#source.startsWith(token, this.#at)) return false;
    this.#at += token.length;
    return true;
  }

  #fail(rule: string): never {
    throw invalidRegex(this.#source, `at position ${this.#at}, ${rule}`);
  }
}

/** The ranges must ascend. */
function complementOf(ranges: readonly Range[]): Range[] {
  const starts = [0, ...ranges.map(([, last]) => last + 1)];
  return starts.map((start, index) => [start, (ranges[index]?.[0] ?? Infinity) - 1]);
}
