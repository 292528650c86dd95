/** The environment variables that configure access to S3. */
import type { FileName } from '../../client/access-files.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

/** Returns the first of these variables that is set. */
export function variable(environment: Environment, ...names: readonly string[]): FileName | undefined {
  for (const name of names) {
    const value = environment[name];
    if (value !== undefined) return { field: `$${name}`, value };
  }
  return undefined;
}

/**
 * Removes credentials from a URL. Other tools accept `KEY:SECRET@` there, and error messages end up in logs.
 */
export function withoutKeys(url: string): string {
  return url.replace(/^(\w+:\/\/)?.*@/s, '$1***@');
}
