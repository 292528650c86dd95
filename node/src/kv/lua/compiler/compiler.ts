/** Compiles source code into a callable function. */
import { noteProgress } from '../../../../lib/progress-counter.ts';
import { spendBytes, spendSteps } from '../budget.ts';
import { type CompilingCosts, COSTS_BY_TOKEN } from './compiling-costs.ts';
import type { Constant, Unit } from './function-code.ts';
import { parse } from './parser.ts';
import { RUNTIME } from '../runtime.ts';
import { closureCode } from './statement-compiler.ts';
import type { LuaFunction, LuaTable } from '../values.ts';

/** Creates the main function of a chunk. It keeps no state between runs. */
export type Chunk = (globals: LuaTable) => LuaFunction;

const CHUNK_STEPS = 20_000;
/** The approximate memory that V8 uses for the code of an empty chunk. */
const CHUNK_BYTES = 4096;
const STEPS_PER_SOURCE_BYTE = 100;
const BYTES_PER_SOURCE_BYTE = 100;
/** With `const`, each use in an inner function would check that the variable has been initialized. */
const PROLOGUE = `'use strict';var {${Object.keys(RUNTIME).join()}}=runtime;`;

/**
 * Throws a `LuaError` for bad syntax. Success costs no budget, so a cache of chunks changes no result.
 * Resumable functions are slower, so a chunk gets them only if it names coroutines or `isResumable` says so.
 * `onMemory` is told in small steps how much memory compiling will take, and may throw to prevent it.
 */
export function compile(
  source: string,
  chunkName: string,
  isResumable: boolean = false,
  onMemory?: (bytes: number) => void,
  costs: CompilingCosts = COSTS_BY_TOKEN,
): Chunk {
  const { main, constants } = generate(source, chunkName, isResumable, onMemory, costs);
  // oxlint-disable-next-line typescript/no-implied-eval -- the code holds no text of the script
  const link = new Function(
    'runtime',
    'K',
    `${PROLOGUE}return environment=>{const self={environment};return ${main}}`,
  );
  return link(RUNTIME, constants) as Chunk;
}

/** Does the first half of `compile`. It returns the JavaScript of the main function, and the array `K`. */
export function generate(
  source: string,
  chunkName: string,
  isResumable: boolean,
  onMemory: ((bytes: number) => void) | undefined,
  costs: CompilingCosts,
): { readonly main: string; readonly constants: readonly Constant[] } {
  const charge = (bytes: number): void => {
    noteProgress();
    if (bytes > 0) onMemory?.(bytes);
  };
  let largest = 0;
  const unit: Unit = {
    chunkName,
    isResumable: isResumable || source.includes('coroutine'),
    constants: [],
    listedVariables: 0,
    onOperations: (added, inFunction) => {
      const growth = Math.max(0, inFunction - largest);
      largest += growth;
      charge(added * costs.operation + growth * costs.operationOfLargest);
    },
  };
  charge(source.length * costs.sourceByte);
  const tree = parse(source, chunkName, () => charge(costs.token));
  return { main: closureCode(tree, unit), constants: unit.constants };
}

export function spendOnCompiling(source: string): void {
  spendSteps(CHUNK_STEPS + STEPS_PER_SOURCE_BYTE * source.length);
  spendBytes(CHUNK_BYTES + BYTES_PER_SOURCE_BYTE * source.length);
}
