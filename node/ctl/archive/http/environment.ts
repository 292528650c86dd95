/** Reads the options, environment variables and files that configure access to an object store. */
import { existsSync, readFileSync } from 'node:fs';
import type { CommandLine } from '../../../lib/cli/command-line.ts';
import { decodeText } from '../../../lib/config-files/decode-text.ts';
import { InvalidInput } from '../../../lib/errors.ts';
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

export function given(line: CommandLine, option: string): FileName | undefined {
  const value = line.text(option);
  return value === undefined ? undefined : { field: `--${option}`, value };
}

/** Empty if the file does not exist. */
export function textIn(file: string): string {
  return existsSync(file) ? decodeText(readFileSync(file)) : '';
}

/** Throws `InvalidInput`. */
export function serverUrl({ field, value }: FileName): URL {
  const url = URL.parse(value);
  if (url !== null && /^https?:$/.test(url.protocol)) return url;
  throw new InvalidInput(field, withoutKeys(value), 'must be a URL that begins with https:// or http://');
}

/**
 * Removes credentials from a URL. Other tools accept `KEY:SECRET@` or a shared access signature there, and
 * error messages end up in logs.
 */
export function withoutKeys(url: string): string {
  return url.replace(/^(\w+:\/\/)?.*@/s, '$1***@').replace(/\bsig=[^&]*/, 'sig=***');
}
