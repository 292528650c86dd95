/**
 * Options that can also be set by environment variables. Earlier releases reject an option that they do not
 * know but ignore its variable, which can therefore stay set in a rollback.
 */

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
