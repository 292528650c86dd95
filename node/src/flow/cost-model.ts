/**
 * Predicts the cost of a request before it is executed. The size of a request says little: a short script may
 * run for seconds. So the model remembers, for each command and each script, how much work recent requests
 * did in proportion to their size. Predictions affect only when a request is admitted, never its result.
 */
import { runsScript } from '../kv/wrappers/internal-codes.ts';
import { leadingNumber } from '../kv/wrappers/wrapped-arguments.ts';
import { clientArgumentsStart } from '../kv/wrappers/wrapped-commands.ts';
import { COST_BYTES, KNOWN_SCRIPTS_MAX, WINDOW_COST } from './limits.ts';

/**
 * A longer script is identified by its length and its last bytes, so that the model does not keep its text.
 */
const SCRIPT_NAME_BYTES_MAX = 64;

/** However cheap new scripts have been so far, only this many are in flight at a time. */
const NEW_SCRIPTS_MAX = 16;

/** Receives the amount of work that a request has done. */
export type WorkListener = (code: number, args: readonly string[], work: number) => void;

/** The work that requests of one kind have recently done for each unit of their size. */
class Ratio {
  value = 1;

  constructor(value: number) {
    this.value = value;
  }

  learn(sample: number): void {
    this.value = Math.max(1, (this.value + sample) / 2);
  }
}

export class CostModel {
  /** By code. */
  readonly #commands: (Ratio | undefined)[] = [];
  readonly #scripts = new Map<string, Ratio>();

  /** The work that a request is expected to do, without the cost of its bytes. */
  expectedWork(sentCode: number, args: readonly string[]): number {
    const start = clientArgumentsStart(sentCode, args);
    const code = start === 0 ? sentCode : leadingNumber(args[start - 1]);
    const size = sizeOf(args) - start / 2;
    if (runsScript(code)) return this.#expectedOfScript(code, args[start], size);
    return size * (this.#commands[code]?.value ?? 1);
  }

  #expectedOfScript(code: number, script: string | undefined, size: number): number {
    const known = this.#scripts.get(scriptName(script));
    if (known !== undefined) return size * known.value;
    return Math.max(WINDOW_COST / NEW_SCRIPTS_MAX, size * (this.#commands[code]?.value ?? WINDOW_COST));
  }

  /** The expected work of a request, plus the cost of its bytes. */
  expectedCost(code: number, args: readonly string[]): number {
    return this.expectedWork(code, args) + costOfBytes(args);
  }

  /** Records the work that a request has done. */
  learn(sentCode: number, args: readonly string[], work: number): void {
    const start = clientArgumentsStart(sentCode, args);
    const code = start === 0 ? sentCode : leadingNumber(args[start - 1]);
    const sample = work / (sizeOf(args) - start / 2);
    if (runsScript(code)) {
      const name = scriptName(args[start]);
      const known = this.#scripts.get(name);
      if (known !== undefined) return known.learn(sample);
      this.#addScript(name, sample);
    }
    // For scripts, this is the prediction for those that have not run yet.
    const ratio = this.#commands[code];
    if (ratio === undefined) this.#commands[code] = new Ratio(Math.max(1, sample));
    else ratio.learn(sample);
  }

  #addScript(name: string, sample: number): void {
    const [oldest] = this.#scripts.keys();
    if (this.#scripts.size >= KNOWN_SCRIPTS_MAX) this.#scripts.delete(oldest as string);
    // Copy the name, because a substring keeps the whole original string in memory.
    this.#scripts.set(Array.from(name).join(''), new Ratio(Math.max(1, sample)));
  }
}

/** The least work that a request with these arguments does. */
export function sizeOf(args: readonly string[]): number {
  return 1 + args.length / 2;
}

/** The cost of carrying these arguments. */
export function costOfBytes(args: readonly string[]): number {
  let bytes = 0;
  for (let index = 0; index < args.length; index += 1) bytes += (args[index] as string).length;
  return bytes / COST_BYTES;
}

/** The first argument is the text of a script, its SHA-1 hash, or the name of a function. */
function scriptName(script = ''): string {
  if (script.length <= SCRIPT_NAME_BYTES_MAX) return script;
  return `${script.length} ${script.slice(-SCRIPT_NAME_BYTES_MAX)}`;
}
