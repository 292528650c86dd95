/** The generic `for`, which walks tables without calls if it finds the iterator of `pairs` or `ipairs`. */
import { integerArgument, tableArgument } from './arguments.ts';
import { LuaError } from './call-stack.ts';
import type { Site } from './site.ts';
import { callHandler } from './calls.ts';
import { allResults, LuaFunction, LuaTable, type LuaValue, NO_RESULTS } from './values.ts';
import { kept } from './budget.ts';

export const NEXT = new LuaFunction((args) => {
  const table = tableArgument(args, 0);
  const key = args[1];
  const previous = key === undefined ? -1 : table.positionOf(key);
  if (previous < 0 && key !== undefined) throw new LuaError("invalid key to 'next'");
  const position = table.seek(previous + 1);
  return position < 0 ? undefined : [table.keyAt(position), table.valueAt(position)];
});

export const NEXT_ELEMENT = new LuaFunction((args) => {
  const key = integerArgument(args, 1) + 1;
  const value = tableArgument(args, 0).get(key);
  return value === undefined ? NO_RESULTS : [key, value];
});

export class Iteration {
  key: LuaValue;
  value: LuaValue = undefined;
  /** For a loop with more than two variables. */
  results: readonly LuaValue[] = NO_RESULTS;
  readonly #iterator: LuaValue;
  readonly #state: LuaValue;
  readonly #site: Site;
  readonly #walked: LuaTable | undefined;
  #position = -1;

  constructor(iterator: LuaValue, state: LuaValue, key: LuaValue, site: Site) {
    this.#iterator = iterator;
    this.#state = state;
    this.#site = site;
    this.key = key;
    const isWalk = (iterator === NEXT && key === undefined) || (iterator === NEXT_ELEMENT && key === 0);
    this.#walked = isWalk && state instanceof LuaTable ? state : undefined;
  }

  /** The values that the loop keeps alive. */
  get held(): LuaValue[] {
    return [this.#iterator, this.#state, this.key, this.value, ...this.results];
  }

  advance(): boolean {
    const table = this.#walked;
    if (table === undefined) {
      this.results = allResults(callHandler(this.#iterator, [this.#state, this.key], this.#site));
      this.key = kept(this.results[0]);
      this.value = this.results[1];
      return this.key !== undefined;
    }
    if (this.#iterator === NEXT_ELEMENT) {
      this.value = table.elements[++this.#position];
      this.key = this.#position + 1;
      return this.value !== undefined;
    }
    this.#position = table.seek(this.#position + 1);
    if (this.#position < 0) return false;
    this.key = table.keyAt(this.#position);
    this.value = table.valueAt(this.#position);
    return true;
  }
}
