/**
 * Options that can also be set by environment variables. Earlier releases reject an option that they do not
 * know but ignore its variable, which can therefore stay set in a rollback.
 */
import { InvalidInput } from '../errors.ts';

/** `variables` maps each option to its variable. The command line takes precedence. */
export function withVariables(
  argv: readonly string[],
  variables: Readonly<Record<string, string>>,
  env: Readonly<Record<string, string | undefined>>,
): string[] {
  const added = Object.entries(variables).flatMap(([option, variable]) => {
    const value = env[variable] ?? '';
    return value === '' || argv.some((word) => word.split('=')[0] === option) ? [] : [`${option}=${value}`];
  });
  return [...added, ...argv];
}

/** Like `withVariables`, for options without a value. Throws `InvalidInput`. */
export function withSwitches(
  argv: readonly string[],
  variables: Readonly<Record<string, string>>,
  env: Readonly<Record<string, string | undefined>>,
): string[] {
  const added = Object.entries(variables).flatMap(([option, variable]) =>
    isSwitchedOn(env, variable) && !argv.includes(option) ? [option] : [],
  );
  return [...added, ...argv];
}

/** Throws `InvalidInput`. */
export function isSwitchedOn(env: Readonly<Record<string, string | undefined>>, variable: string): boolean {
  const value = env[variable] ?? '';
  if (/^(?:true|1)$/i.test(value)) return true;
  if (/^(?:false|0|)$/i.test(value)) return false;
  throw new InvalidInput(`$${variable}`, value, 'must be true or false');
}
