/**
 * Some programs embed values in the text of a script, and so send thousands of scripts that differ only in
 * their strings and numbers. Such scripts share one template, which holds nearly all of their memory.
 */
import { hash } from 'node:crypto';
import { type Chunk, generate } from '../lua/compiler/compiler.ts';
import type { CompilingCosts } from '../lua/compiler/compiling-costs.ts';
import type { Constant } from '../lua/compiler/function-code.ts';
import { RUNTIME } from '../lua/runtime.ts';

const PROLOGUE = `'use strict';var {${Object.keys(RUNTIME).join()}}=runtime;`;

/**
 * Matches a number in compiled code, which contains no text of the script. The indexes of constants and
 * arguments, and the counts of steps, never come from the script, so they stay in the code.
 */
const NUMBER = /(?<![\w.]|K\[|args\[|spendSteps\()\d+(?:\.\d+)?(?:e[+-]\d+)?/g;

/** The JavaScript of a script, which reads all strings and numbers from `constants`. */
export interface Translation {
  /** It is equal for scripts that can share a template. */
  readonly templateId: string;
  readonly code: string;
  readonly constants: readonly (Constant | number)[];
}

/** Makes the chunk of a script from its constants. */
export type Template = (constants: Translation['constants']) => Chunk;

/** Throws a `LuaError` for bad syntax, and calls `onMemory`, exactly as `compile` does. */
export function translate(
  source: string,
  chunkName: string,
  onMemory: (bytes: number) => void,
  costs: CompilingCosts,
): Translation {
  const { main, constants: own } = generate(source, chunkName, false, onMemory, costs);
  const constants: (Constant | number)[] = [...own];
  const code = main.replaceAll(NUMBER, (number) => `K[${constants.push(Number(number)) - 1}]`);
  const sites = JSON.stringify(constants.map((constant) => (isSite(constant) ? constant : 0)));
  return { templateId: hash('sha256', sites + code, 'base64'), code, constants };
}

export function templateOf({ code, constants: first }: Translation): Template {
  // oxlint-disable-next-line typescript/no-implied-eval -- the code holds no text of the script
  const link = new Function(
    'runtime',
    `${PROLOGUE}return K=>environment=>{const self={environment};return ${code}}`,
  );
  const chunkOf = link(RUNTIME) as Template;
  const sites = first.map((constant) => (isSite(constant) ? constant : undefined));
  return (constants) => chunkOf(constants.map((constant, index) => sites[index] ?? constant));
}

function isSite(constant: Constant | number): boolean {
  return typeof constant === 'object';
}
