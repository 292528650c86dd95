/**
 * Matches a regular expression by simulating its automaton, in time linear in the string. A `RegExp` could
 * backtrack for ever, and can neither pause nor count its work.
 */
import { HEAP_BYTES } from '../work/budgets.ts';
import { COST, type Steps } from '../work/long-work.ts';
import type { Effort } from '../work/effort.ts';
import { REGEX_STATES_MAX } from './limits.ts';
import {
  type Anchor,
  type CharacterClass,
  type Expression,
  invalidRegex,
  RegexParser,
} from './regex-syntax.ts';
import { codePointAt, utf8Bytes } from './utf8.ts';

interface State {
  /** A state without a test leads to its successors unconditionally. */
  readonly test: CharacterClass | Anchor | undefined;
  /** Only the accepting state has none. */
  readonly successors: State[];
  lastRound: number;
}

const VISIT_COST = COST.read / 8;
const TOO_LARGE = `it may have at most ${REGEX_STATES_MAX} bytes or parts, counting each repetition`;

export class Regex {
  readonly source: string;
  readonly #effort: Effort;
  readonly #ignoresCase: boolean;
  readonly #start: State;
  #parts = 0;
  /** Each position of each string has a round of its own. */
  #round = 0;

  /** Refuses the command if the expression is invalid. */
  constructor(source: string, effort: Effort) {
    if (source.length > REGEX_STATES_MAX) throw invalidRegex(source, TOO_LARGE);
    this.source = source;
    this.#effort = effort;
    effort.spend(2 * COST.read * source.length);
    const parser = new RegexParser(source);
    this.#ignoresCase = parser.ignoresCase;
    this.#start = this.#compile(parser.parse(), stateOf([]));
    effort.hold(this.#heldBytes());
  }

  #heldBytes(): number {
    return (this.#parts + this.source.length) * 2 * HEAP_BYTES.pair;
  }

  release(): void {
    this.#effort.release(this.#heldBytes());
  }

  /** `text` must be valid UTF-8. */
  *occursIn(text: string): Steps<boolean> {
    let states: State[] | undefined = [this.#start];
    for (let at = 0; at <= text.length;) {
      const point = at < text.length ? codePointAt(text, at) : 0;
      states = this.#advance(states, text, at, point);
      if (states === undefined) return true;
      at += utf8Bytes(point);
      if (this.#effort.endsStep(VISIT_COST)) yield;
    }
    return false;
  }

  /** Returns the states after the character, or undefined if a match ends before it. */
  #advance(states: State[], text: string, at: number, point: number): State[] | undefined {
    const following = [this.#start];
    const isLetter = (point | 0x20) >= 0x61 && (point | 0x20) <= 0x7a;
    const variant = this.#ignoresCase && isLetter ? point ^ 0x20 : point;
    this.#round += 1;
    for (let state = states.pop(); state !== undefined; state = states.pop()) {
      if (state.lastRound === this.#round) continue;
      state.lastRound = this.#round;
      const { test, successors } = state;
      if (successors.length === 0) return undefined;
      this.#effort.spend((test?.kind === 'class' ? test.ranges : successors).length * VISIT_COST);
      if (test?.kind === 'class') {
        const isListed = lists(test, point) || (variant !== point && lists(test, variant));
        if (isListed !== test.isNegated) following.push(successors[0] as State);
      } else if (test === undefined || isAt(test, text, at)) for (const next of successors) states.push(next);
    }
    return following;
  }

  /** Returns a state that matches the expression, and then leads to `next`. */
  #compile(expression: Expression, next: State): State {
    this.#parts += 1;
    if (this.#parts > REGEX_STATES_MAX) throw invalidRegex(this.source, TOO_LARGE);
    this.#effort.spend(COST.read);
    if (expression.kind === 'class' || expression.kind === 'anchor') return stateOf([next], expression);
    if (expression.kind === 'repetition')
      return this.#repeat(expression.part, expression.min, expression.max, next);
    if (expression.kind === 'choice')
      return stateOf(expression.parts.map((part) => this.#compile(part, next)));
    return expression.parts.reduceRight((rest, part) => this.#compile(part, rest), next);
  }

  #repeat(part: Expression, min: number, max: number, next: State): State {
    let state = stateOf([next]);
    if (max === Infinity) state.successors.push(this.#compile(part, state));
    else for (let count = min; count < max; count += 1) state = stateOf([next, this.#compile(part, state)]);
    for (let count = 0; count < min; count += 1) state = this.#compile(part, state);
    return state;
  }
}

function stateOf(successors: State[], test?: State['test']): State {
  return { test, successors, lastRound: 0 };
}

function lists({ ranges }: CharacterClass, point: number): boolean {
  return ranges.some((range) => point >= range[0] && point <= range[1]);
}

function isAt({ symbol }: Anchor, text: string, at: number): boolean {
  if (symbol === '^') return at === 0;
  if (symbol === '$') return at === text.length;
  const isBoundary = /\w/.test(text.charAt(at - 1)) !== /\w/.test(text.charAt(at));
  return isBoundary === (symbol === '\\b');
}
