/**
 * Validates JSON and turns it into *canonical text*: UTF-8 without white space, in which the names of an
 * object are unique, and each string and number has only one spelling. Members keep their order. Documents
 * are stored in this form, so it may change only with the cluster version.
 */
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { RefusedCommand } from '../refused-command.ts';
import { COST, type Steps } from '../work/long-work.ts';
import { CLOSE_ARRAY, CLOSE_OBJECT, COLON, COMMA, OPEN_ARRAY, OPEN_OBJECT, QUOTE } from './characters.ts';
import type { Effort } from '../work/effort.ts';
import { NESTING_MAX } from './limits.ts';
import { rootOf } from './nodes.ts';
import { SeenNames, writeWithUniqueNames } from './repeated-names.ts';
import { TextBuilder } from './text-builder.ts';
import { MalformedJson, TokenCopier } from './token-copier.ts';

export interface JsonValue {
  readonly text: string;
  /** The levels of arrays and objects in the input. */
  readonly nesting: number;
}

/** Even if it consists of numbers that must be converted, this much input takes about one step. */
const SLICE_BYTES = 4096;
const TOKEN_COST = COST.read / 16;

/** Refuses the command if the input is invalid. The text remains held. */
export function* normalize(input: string, effort: Effort, errorPrefix = ''): Steps<JsonValue> {
  const copier = new TokenCopier(input, effort);
  const grammar = new Grammar(copier, effort);
  try {
    while (copier.at < input.length) {
      const bytes = Math.min(SLICE_BYTES, input.length - copier.at);
      if (effort.endsStep(2 * COST.read + bytes * COST.hashedByte)) yield;
      effort.spend(grammar.readUpTo(copier.at + bytes) * TOKEN_COST);
    }
    grammar.requireEnd();
  } catch (error) {
    if (!(error instanceof MalformedJson)) throw error;
    const position = yield* positionOf(input, error.at, effort);
    throw new RefusedCommand(new ErrorReply(`${errorPrefix}${error.message} at ${position}`));
  }
  const text = copier.finish();
  const { nesting } = grammar;
  if (!grammar.hasRepeatedName) return { text, nesting };
  const output = new TextBuilder(effort);
  yield* writeWithUniqueNames(rootOf(text), output, effort);
  effort.release(text.length);
  return { text: output.finish(), nesting };
}

function* positionOf(input: string, at: number, effort: Effort): Steps<string> {
  const read = input.slice(0, at + 1);
  let line = 1;
  let lineStart = 0;
  for (let end = read.indexOf('\n'); end >= 0; end = read.indexOf('\n', lineStart)) {
    line += 1;
    lineStart = end + 1;
    if (effort.endsStep(TOKEN_COST)) yield;
  }
  return `line ${line} column ${read.length - lineStart}`;
}

type Expected = 'value' | 'name' | 'colon' | 'separator' | 'restOfValue' | 'restOfName';

/** Checks the order of the tokens. It has no recursion, so it can stop anywhere. */
class Grammar {
  nesting = 0;
  hasRepeatedName = false;
  readonly #copier: TokenCopier;
  readonly #effort: Effort;
  #expected: Expected = 'value';
  /** The character that closes the innermost open container, or 0 if there is none. */
  #closer = 0;
  readonly #outerClosers: number[] = [];
  /** By depth. */
  readonly #names: SeenNames[] = [];
  #nameStart = 0;

  constructor(copier: TokenCopier, effort: Effort) {
    this.#copier = copier;
    this.#effort = effort;
  }

  /** Returns the number of tokens that it has read. */
  readUpTo(limit: number): number {
    const copier = this.#copier;
    let tokens = 0;
    for (; copier.at < limit; tokens += 1) {
      const expected = this.#expected;
      if (expected === 'restOfValue') {
        if (copier.copyString(limit)) this.#expected = 'separator';
      } else if (expected === 'restOfName') {
        if (copier.copyString(limit)) this.#endName();
      } else {
        const code = copier.input.charCodeAt(copier.at);
        if (code === 0x20 || code === 0x0a || code === 0x0d || code === 0x09) copier.at += 1;
        else if (expected === 'separator') this.#readSeparator(code);
        else if (expected === 'value') this.#readValue(code);
        else if (expected === 'name') this.#beginName(code);
        else if (code === COLON) this.#accept(code, 'value');
        else this.#fail('expected `:`');
      }
    }
    return tokens;
  }

  requireEnd(): void {
    const expected = this.#expected;
    if (expected === 'separator' && this.#closer === 0) return;
    if (expected === 'restOfValue' || expected === 'restOfName') this.#fail('EOF while parsing a string');
    if (this.#closer === 0 || this.#follows(COMMA) || this.#follows(COLON))
      this.#fail('EOF while parsing a value');
    this.#fail(`EOF while parsing ${this.#closer === CLOSE_ARRAY ? 'a list' : 'an object'}`);
  }

  #readValue(code: number): void {
    if (code === QUOTE) this.#accept(code, 'restOfValue');
    else if (code === OPEN_OBJECT) this.#open(code, CLOSE_OBJECT, 'name');
    else if (code === OPEN_ARRAY) this.#open(code, CLOSE_ARRAY, 'value');
    else if (code === CLOSE_ARRAY && code === this.#closer) this.#close();
    else {
      this.#copier.copyScalar(code);
      this.#expected = 'separator';
    }
  }

  #beginName(code: number): void {
    this.#nameStart = this.#copier.written;
    if (code === QUOTE) this.#accept(code, 'restOfName');
    else if (code === CLOSE_OBJECT) this.#close();
    else this.#fail('key must be a string');
  }

  #endName(): void {
    const names = (this.#names[this.#outerClosers.length] ??= new SeenNames(this.#effort));
    this.hasRepeatedName ||= !names.add(this.#copier.output, this.#nameStart, this.#copier.written);
    this.#expected = 'colon';
  }

  #readSeparator(code: number): void {
    const closer = this.#closer;
    if (closer === 0) this.#fail('trailing characters');
    if (code === COMMA) this.#accept(code, closer === CLOSE_ARRAY ? 'value' : 'name');
    else if (code === closer) this.#close();
    else this.#fail(`expected \`,\` or \`${String.fromCharCode(closer)}\``);
  }

  #open(code: number, closer: number, expected: Expected): void {
    this.nesting = Math.max(this.nesting, this.#outerClosers.push(this.#closer));
    if (this.nesting > NESTING_MAX) this.#fail(`recursion limit exceeded (${NESTING_MAX} levels)`);
    this.#closer = closer;
    this.#accept(code, expected);
  }

  #close(): void {
    if (this.#follows(COMMA)) this.#fail('trailing comma');
    this.#names[this.#outerClosers.length]?.clear();
    this.#accept(this.#closer, 'separator');
    this.#closer = this.#outerClosers.pop() as number;
  }

  #follows(code: number): boolean {
    return this.#copier.output[this.#copier.written - 1] === code;
  }

  #accept(code: number, expected: Expected): void {
    this.#copier.copyByte(code);
    this.#expected = expected;
  }

  #fail(rule: string): never {
    throw new MalformedJson(rule, this.#copier.at);
  }
}
