/** Compiles source code into a callable function. */
import { spendBytes, spendSteps } from '../budget.ts';
import type { Unit } from './function-code.ts';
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
/**
 * The peak for the syntax tree, the JavaScript and V8's compilation of it, measured with the densest code.
 */
const COMPILING_BYTES_PER_TOKEN = 2048;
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
): Chunk {
  const unit: Unit = {
    chunkName,
    isResumable: isResumable || source.includes('coroutine'),
    constants: [],
    listedVariables: 0,
  };
  const tree = parse(source, chunkName, () => onMemory?.(COMPILING_BYTES_PER_TOKEN));
  const main = closureCode(tree, unit);
  // oxlint-disable-next-line typescript/no-implied-eval -- the code holds no text of the script
  const link = new Function(
    'runtime',
    'K',
    `${PROLOGUE}return environment=>{const self={environment};return ${main}}`,
  );
  return link(RUNTIME, unit.constants) as Chunk;
}

export function spendOnCompiling(source: string): void {
  spendSteps(CHUNK_STEPS + STEPS_PER_SOURCE_BYTE * source.length);
  spendBytes(CHUNK_BYTES + BYTES_PER_SOURCE_BYTE * source.length);
}
