/**
 * Measures the values that a script still holds, so that it is not charged for its garbage. It frees nothing:
 * V8 does that, at other times on each replica.
 *
 * The variables of a JavaScript frame are visible only to that frame. A function therefore measures, at the end
 * of a loop iteration, what is left of all that was allocated since it was entered. Those values are reachable
 * from its own variables, or from an older table or a captured variable that has changed since. A string counts
 * once for each reference, and a captured variable as if it lived for ever, so the result is an upper bound.
 */
import { footprintBytes, luaBytes, roomBytes, settleLuaBytes, spendSteps } from './budget.ts';
import { Coroutine, ResumableFunction } from './coroutines.ts';
import { generations } from './generations.ts';
import { Iteration } from './iteration.ts';
import { flattened } from './shared-strings.ts';
import { HostClosure, LuaFunction, LuaOpaque, LuaTable, type LuaValue } from './values.ts';

/** A collection is due when the run has doubled since the last one, or has taken half of the room that it had. */
const GROWTH_BYTES_MIN = 4 * 1024 * 1024;
/** Near the limit, collections are at least this share of the present memory apart. */
const GROWTH_SHARE_MIN = 1 / 64;
const VALUE_STEPS = 4;
const STRING_BYTES = 32;
/** A function or a proxy. */
const OBJECT_BYTES = 128;

/** One call of a function that has loops. */
export class Generation {
  readonly clock = generations.clock === 0 ? 0 : (generations.clock += 1);
  readonly olderBytes = luaBytes();
  #dueBytes = dueAfter(GROWTH_BYTES_MIN);

  get isDue(): boolean {
    return footprintBytes() > this.#dueBytes;
  }

  /** `variables` are all that the function can reach directly. `staleBytes` is as in `reclaimGarbage`. */
  collect(variables: readonly (LuaValue | Iteration)[], staleBytes: number): void {
    const olderBytes = Math.max(this.olderBytes, generations.pinnedBytes);
    if (generations.clock > 0) {
      const youngBytes = new Marking(Math.max(this.clock, generations.pinnedClock)).measure(variables);
      settleLuaBytes(olderBytes + youngBytes + generations.contextBytes + staleBytes);
    }
    this.#dueBytes = dueAfter(Math.max(GROWTH_BYTES_MIN, luaBytes() - olderBytes));
  }
}

function dueAfter(growthBytes: number): number {
  const bytes = footprintBytes();
  return bytes + Math.max(Math.min(growthBytes, roomBytes() / 2), bytes * GROWTH_SHARE_MIN);
}

let lastMark = 0;

class Marking {
  readonly #youngFrom: number;
  readonly #mark = (lastMark = (lastMark + 1) | 0);
  readonly #seen = new Set<LuaFunction | LuaOpaque>();
  readonly #pending: (LuaTable | LuaFunction | LuaOpaque)[] = [];
  #bytes = 0;

  constructor(youngFrom: number) {
    this.#youngFrom = youngFrom;
  }

  /** The result is infinite if a coroutine hides its variables. */
  measure(variables: readonly (LuaValue | Iteration)[]): number {
    const { changed } = generations;
    for (const variable of variables) {
      if (variable instanceof Iteration) variable.held.forEach(this.#visit);
      else this.#visit(variable);
    }
    spendSteps(VALUE_STEPS * changed.size);
    for (const each of changed) {
      if (!(each instanceof LuaTable)) this.#visitCaptured(each as () => LuaValue);
      else if (!this.#isYoung(each)) this.#pending.push(each);
    }
    for (let next = this.#pending.pop(); next !== undefined; next = this.#pending.pop()) this.#enter(next);
    // The set must not keep garbage alive for which the script no longer pays.
    if (this.#bytes < Infinity)
      for (const each of changed)
        if (each instanceof LuaTable && this.#isYoung(each) && each.mark !== this.#mark) changed.delete(each);
    return this.#bytes;
  }

  /** A string counts twice, because V8 copies one that was appended to when it is next read. */
  #visitCaptured(read: () => LuaValue): void {
    const value = read();
    this.#bytes += OBJECT_BYTES + (typeof value === 'string' ? value.length : 0);
    this.#visit(value);
  }

  #isYoung(table: LuaTable): boolean {
    return table.birth >= this.#youngFrom;
  }

  readonly #visit = (value: LuaValue): void => {
    spendSteps(VALUE_STEPS);
    // The parts of a concatenation would take more than its length.
    if (typeof value === 'string') this.#bytes += STRING_BYTES + flattened(value).length;
    else if (value instanceof LuaTable) {
      if (!this.#isYoung(value) || value.mark === this.#mark) return;
      value.mark = this.#mark;
      this.#pending.push(value);
    } else if (typeof value === 'object' && !this.#seen.has(value)) {
      this.#seen.add(value);
      this.#pending.push(value);
    }
  };

  #enter(value: LuaTable | LuaFunction | LuaOpaque): void {
    if (value instanceof Coroutine || value instanceof ResumableFunction) {
      this.#bytes = Infinity;
    } else if (value instanceof HostClosure) {
      this.#bytes += OBJECT_BYTES + value.stateBytes;
      value.captures.forEach(this.#visit);
    } else if (value instanceof LuaFunction) {
      this.#bytes += OBJECT_BYTES;
      this.#visit(value.environment);
    } else {
      if (value instanceof LuaTable) value.visitContents(this.#visit);
      this.#bytes += value instanceof LuaTable ? value.ownBytes : OBJECT_BYTES;
      this.#visit(value.metatable);
    }
  }
}
