/** Parses a JSONPath, which begins with `$`, or a legacy path. `docs/reference/json.md` has the syntax. */
import { ErrorReply, limitError } from '../../../lib/redis/reply.ts';
import { quotable } from '../error-replies.ts';
import { RefusedCommand } from '../refused-command.ts';
import { Effort, PREPAID } from '../work/effort.ts';
import { PATH_BYTES_MAX, PATH_NESTING_MAX } from './limits.ts';
import { type JsonNode, rootOf } from './nodes.ts';
import { canonicalNumber } from './numbers.ts';
import { MalformedJson, TokenCopier } from './token-copier.ts';
import { quoted } from './values.ts';

export interface JsonPath {
  readonly text: string;
  /** Commands reply to a legacy path with one value, and to a JSONPath with one for each match. */
  readonly isLegacy: boolean;
  readonly segments: readonly Segment[];
}

export interface Segment {
  /** After `..`, the selectors apply to a value and to all values inside it. */
  readonly descends: boolean;
  readonly selectors: readonly Selector[];
}

export interface Slice {
  readonly kind: 'slice';
  readonly start: number;
  readonly end: number;
  readonly step: number;
}

export type Selector =
  /** The name is canonical text. */
  | { readonly kind: 'name'; readonly name: string }
  | { readonly kind: 'index'; readonly index: number }
  | Slice
  | { readonly kind: 'wildcard' }
  | { readonly kind: 'filter'; readonly condition: Condition };

const OPERATORS = ['==', '!=', '<=', '>=', '<', '>', '=~'] as const;

export type Operator = (typeof OPERATORS)[number];

export type Condition =
  | { readonly kind: 'all' | 'any'; readonly conditions: readonly Condition[] }
  | { readonly kind: 'exists'; readonly operand: Operand }
  | {
      readonly kind: 'comparison';
      readonly operator: Operator;
      readonly left: Operand;
      readonly right: Operand;
    };

export type Operand =
  | { readonly kind: 'literal'; readonly value: JsonNode }
  | { readonly kind: 'current' | 'root'; readonly segments: readonly Segment[] };

const ROOT: JsonPath = { text: '$', isLegacy: false, segments: [] };
const LEGACY_ROOT: JsonPath = { text: '.', isLegacy: true, segments: [] };

const NAME = /[\w#$%+\-/:^`~\x80-\xFF]+/y;
const INTEGER = /-?(?:0|[1-9]\d*)/y;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const LITERAL = /true|false|null/y;
const STRING = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/sy;
/** An error quotes this much of the path on each side of its position. */
const QUOTED_BYTES = 40;

const TOO_LONG = new RefusedCommand(
  limitError(`ERR the path is too long: the limit is ${PATH_BYTES_MAX} bytes`),
);

/** Refuses the command if the path is invalid. */
export function parsePath(text: string): JsonPath {
  if (text === '$') return ROOT;
  if (text === '.') return LEGACY_ROOT;
  if (text.length > PATH_BYTES_MAX) throw TOO_LONG;
  const rooted = rootedText(text);
  return { text, isLegacy: rooted !== text, segments: new PathParser(rooted).parse() };
}

/** Spells a path as a JSONPath. A legacy path may begin with a name such as `$id`. */
export function rootedText(text: string): string {
  if (text === '$' || text.startsWith('$.') || text.startsWith('$[')) return text;
  if (text === '.') return '$';
  return text.startsWith('.') ? `$${text}` : `$.${text}`;
}

/** Whether a path names one place, whatever the document. */
export function isStatic({ segments }: JsonPath): boolean {
  return segments.every(
    ({ descends, selectors: [first, second] }) =>
      !descends && second === undefined && (first?.kind === 'name' || first?.kind === 'index'),
  );
}

class PathParser {
  readonly #text: string;
  #at = 1;
  #nesting = 0;

  constructor(text: string) {
    this.#text = text;
  }

  parse(): Segment[] {
    const segments = this.#segments();
    if (this.#at < this.#text.length) this.#fail("expected '.', '[' or the end of the path");
    return segments;
  }

  #segments(): Segment[] {
    const segments: Segment[] = [];
    for (;;) {
      const descends = this.#take('..');
      const hasDot = descends || this.#take('.');
      if (this.#take('[')) segments.push({ descends, selectors: this.#bracketed() });
      else if (hasDot) segments.push({ descends, selectors: [this.#dotted()] });
      else return segments;
    }
  }

  #dotted(): Selector {
    if (this.#take('*')) return { kind: 'wildcard' };
    const name = this.#match(NAME) ?? this.#fail("expected a name, '*' or '['");
    return { kind: 'name', name: this.#canonical(name) };
  }

  #bracketed(): Selector[] {
    const selectors = [this.#selector()];
    while (this.#take(',')) selectors.push(this.#selector());
    this.#require(']');
    return selectors;
  }

  #selector(): Selector {
    if (this.#take('*')) return { kind: 'wildcard' };
    if (this.#take('?')) return { kind: 'filter', condition: this.#disjunction() };
    const name = this.#string();
    if (name !== undefined) return { kind: 'name', name };
    const index = this.#integer();
    if (this.#take(':')) return this.#slice(index ?? 0);
    return {
      kind: 'index',
      index: index ?? this.#fail("expected a quoted name, an index, a slice, '*' or '?'"),
    };
  }

  #slice(start: number): Slice {
    const end = this.#integer() ?? Number.POSITIVE_INFINITY;
    const step = (this.#take(':') ? this.#integer() : undefined) ?? 1;
    if (step < 1) this.#fail('the step of a slice must be positive');
    return { kind: 'slice', start, end, step };
  }

  #disjunction(): Condition {
    this.#nesting += 1;
    if (this.#nesting > PATH_NESTING_MAX)
      this.#fail(`filters and parentheses have at most ${PATH_NESTING_MAX} levels`);
    const condition = this.#joined('any', '||', () => this.#joined('all', '&&', () => this.#condition()));
    this.#nesting -= 1;
    return condition;
  }

  #joined(kind: 'all' | 'any', operator: string, read: () => Condition): Condition {
    const first = read();
    const conditions = [first];
    while (this.#take(operator)) conditions.push(read());
    return conditions.length === 1 ? first : { kind, conditions };
  }

  #condition(): Condition {
    if (this.#take('(')) {
      const condition = this.#disjunction();
      this.#require(')');
      return condition;
    }
    const left = this.#operand();
    const operator = OPERATORS.find((each) => this.#take(each));
    if (operator === undefined) return { kind: 'exists', operand: left };
    return { kind: 'comparison', operator, left, right: this.#operand() };
  }

  #operand(): Operand {
    if (this.#take('@')) return { kind: 'current', segments: this.#operandSegments() };
    if (this.#take('$')) return { kind: 'root', segments: this.#operandSegments() };
    const text = this.#string() ?? this.#match(LITERAL) ?? this.#number();
    return { kind: 'literal', value: rootOf(text) };
  }

  /** As in Redis, `@name` stands for `@.name`. */
  #operandSegments(): Segment[] {
    const name = this.#match(NAME);
    if (name === undefined) return this.#segments();
    return [
      { descends: false, selectors: [{ kind: 'name', name: this.#canonical(name) }] },
      ...this.#segments(),
    ];
  }

  #number(): string {
    const text =
      this.#match(NUMBER) ??
      this.#fail(
        "expected '@', '$', a string, a number, true, false or null; functions and '!' are not supported",
      );
    return canonicalNumber(text) ?? this.#fail('the number is out of range');
  }

  #integer(): number | undefined {
    const text = this.#match(INTEGER);
    return text === undefined ? undefined : Number(text);
  }

  #string(): string | undefined {
    const text = this.#match(STRING);
    return text === undefined ? undefined : this.#canonical(text.slice(1, -1));
  }

  /** Beyond what JSON allows in a string, the content may have `\'`, double quotes and control characters. */
  #canonical(content: string): string {
    if (/^[ !#-[\]-~]*$/.test(content)) return `"${content}"`;
    const escaped = content.replaceAll(/\\.|[^ !#-\xFF]/gs, (found) => {
      if (found === "\\'") return "'";
      return found.length === 1 ? quoted(found).slice(1, -1) : found;
    });
    const copier = new TokenCopier(escaped, new Effort(PREPAID));
    try {
      copier.copyString(escaped.length);
    } catch (error) {
      if (!(error instanceof MalformedJson)) throw error;
      this.#fail('the string before this position must be UTF-8, with the escapes of JSON');
    }
    return `"${copier.finish()}"`;
  }

  #match(pattern: RegExp): string | undefined {
    this.#skipSpace();
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0];
    this.#at += found?.length ?? 0;
    return found;
  }

  #take(token: string): boolean {
    this.#skipSpace();
    if (!this.#text.startsWith(token, this.#at)) return false;
    this.#at += token.length;
    return true;
  }

  #require(token: string): void {
    if (!this.#take(token)) this.#fail(`expected '${token}'`);
  }

  #skipSpace(): void {
    while (this.#at < this.#text.length && ' \t\n\r'.includes(this.#text.charAt(this.#at))) this.#at += 1;
  }

  #fail(rule: string): never {
    const at = this.#at;
    const before = this.#text.slice(Math.max(0, at - QUOTED_BYTES), at);
    const after = this.#text.slice(at, at + QUOTED_BYTES);
    const place = quotable(after === '' ? `${before} <<<<----` : `${before} ---->>>> ${after}`);
    throw new RefusedCommand(new ErrorReply(`Error occurred on position ${at}, "${place}", ${rule}`));
  }
}
