/** Runs a script in the sandbox, for tests. */
import { LuaError } from '../call-stack.ts';
import { call } from '../calls.ts';
import { compile } from '../compiler/compiler.ts';
import { runLua, type RunSettings } from '../run.ts';
import { createGlobals } from '../sandbox.ts';
import { allResults, type LuaValue, typeName } from '../values.ts';

export const SETTINGS: RunSettings = {
  steps: 100_000_000,
  bytes: 256 * 1024 * 1024,
  seed: 0,
  globals: createGlobals({}),
};

/** An error of the script becomes an `Error` with its message. */
export function evaluate(source: string, changes: Partial<RunSettings> = {}): readonly LuaValue[] {
  const settings = { ...SETTINGS, ...changes };
  try {
    const chunk = compile(source, '@user_script');
    return runLua(settings, () => allResults(call(chunk(settings.globals), [])));
  } catch (error) {
    if (!(error instanceof LuaError)) throw error;
    throw new Error(typeof error.value === 'string' ? error.value : typeName(error.value), { cause: error });
  }
}
