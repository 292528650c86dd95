/**
 * Counts the pattern subscriptions that match the messages of one script or transaction. Other clients
 * choose the patterns, so matching must neither stall the script nor exhaust its budget. Its steps are
 * therefore limited, and each pattern that could not be compared within the limit counts as one receiver.
 */
import { Glob } from '../../../lib/redis/glob.ts';
import type { ReadonlyDefinitions } from './definitions.ts';

/** The limit for all messages together, which takes a few milliseconds. */
const STEPS_MAX = 2 * 1024 * 1024;
/** A matching step costs a script about 3 of its own steps, so matching takes at most 5 % of a budget. */
const BUDGET_STEPS_PER_STEP = 64;

/** Longer channels are compared each time, because V8 hashes very long strings by their length alone. */
const REMEMBERED_BYTES_MAX = 4096;

const PATTERN_STEPS = 8;
const COMPILE_STEPS = 64;
const COMPILE_STEPS_PER_BYTE = 4;
const SPECIAL_CHARACTERS = '*?[\\';

export class PatternReceivers {
  /** The steps so far. They depend only on the logged patterns and the channels, never on a cache. */
  steps = 0;
  readonly #definitions: ReadonlyDefinitions;
  /** The logged counts cannot change during a script or a transaction. */
  readonly #byChannel = new Map<string, number>();
  /** The patterns whose compilation has been counted in `steps`. */
  readonly #globs = new Map<string, Glob>();

  constructor(definitions: ReadonlyDefinitions) {
    this.#definitions = definitions;
  }

  /** `budgetSteps` is what the script has left of its budget. */
  count(channel: string, budgetSteps: number): number {
    const known = this.#byChannel.get(channel);
    if (known !== undefined) return known;
    const stepsMax = Math.min(STEPS_MAX, budgetSteps / BUDGET_STEPS_PER_STEP);
    const patterns = this.#definitions.all('pattern');
    let receivers = 0;
    let compared = 0;
    for (const [pattern, count] of patterns) {
      const isMatch = this.#matches(pattern, channel, stepsMax);
      if (isMatch === undefined) return receivers + patterns.size - compared;
      if (isMatch) receivers += Number(count);
      compared += 1;
    }
    if (channel.length <= REMEMBERED_BYTES_MAX) this.#byChannel.set(channel, receivers);
    return receivers;
  }

  /** Returns undefined if the comparison does not end within the limit. */
  #matches(pattern: string, channel: string, stepsMax: number): boolean | undefined {
    if (this.steps >= stepsMax) return undefined;
    // Most patterns differ from the channel before their first wildcard, and need not be compiled.
    const common = commonLiteralLength(pattern, channel);
    this.steps += PATTERN_STEPS + common;
    if (common < pattern.length && !SPECIAL_CHARACTERS.includes(pattern.charAt(common))) return false;
    const glob = this.#globs.get(pattern) ?? this.#compile(pattern);
    glob.steps = 0;
    glob.stepsMax = Math.max(0, stepsMax - this.steps);
    const isMatch = glob.matches(channel);
    this.steps += glob.steps;
    return glob.isSpent ? undefined : isMatch;
  }

  #compile(pattern: string): Glob {
    this.steps += COMPILE_STEPS + COMPILE_STEPS_PER_BYTE * pattern.length;
    const cache = this.#definitions.derived('pattern', emptyGlobCache);
    const glob = cache.get(pattern) ?? new Glob(pattern);
    cache.set(pattern, glob);
    this.#globs.set(pattern, glob);
    return glob;
  }
}

/** It is filled on demand, because compiling all patterns would not be bounded. */
function emptyGlobCache(): Map<string, Glob> {
  return new Map();
}

function commonLiteralLength(pattern: string, channel: string): number {
  let length = 0;
  for (; length < pattern.length; length += 1) {
    const character = pattern.charAt(length);
    if (character !== channel.charAt(length) || SPECIAL_CHARACTERS.includes(character)) break;
  }
  return length;
}
